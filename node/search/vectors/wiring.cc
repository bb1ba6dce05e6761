// Adds edges, and prunes the vertices that have no room for them.
#include "node/search/vectors/wiring.h"

namespace guccho::search::vectors {

void Wiring::plan_extension(VertexId vertex, size_t level, std::vector<Candidate> candidates, size_t limit) {
  extensions_.push_back({vertex, level, std::move(candidates), limit});
}

void Wiring::cancel() {
  state_ = State::kBetweenPlans;
  extensions_.clear();
  edges_.clear();
}

size_t Wiring::advance() {
  const size_t list_cost = 8 + store_.space().options().m / 2;  // of finding one edge
  if (state_ != State::kBetweenPlans) {
    if (!selection_.done()) return selection_.advance();
    if (std::exchange(state_, State::kBetweenPlans) == State::kExtending) {
      finish_extension();
      return list_cost * (1 + selection_.chosen().size());
    }
    finish_pruning();
    return list_cost * (selection_.chosen().size() + selection_.rejected().size());
  }
  if (!edges_.empty()) {
    add_edge();
    return list_cost;
  }
  start_extension();
  return list_cost * (1 + extensions_.back().candidates.size() / 8);
}

void Wiring::start_extension() {
  const Extension& plan = extensions_.back();
  const Layer& layer = store_.layer(plan.vertex, plan.level);
  state_ = State::kExtending;
  level_ = plan.level;
  selection_.start(plan.vertex, plan.limit);
  for (const VertexId target : layer.targets()) selection_.add_fixed(target);
  for (const auto& [distance, other] : plan.candidates) {
    if (other.id != plan.vertex && !layer.leads_to(other.id)) selection_.add_candidate(other.id, distance);
  }
}

void Wiring::finish_extension() {
  const VertexId vertex = extensions_.back().vertex;
  extensions_.pop_back();
  const std::span chosen = selection_.chosen();
  if (!store_.is_on_level(vertex, level_)) graph_.join_level(vertex, chosen.empty() ? kNoVertex : chosen.front());
  const Layer& layer = store_.layer(vertex, level_);
  for (const VertexId other : chosen) {
    if (layer.leads_to(other) && !store_.vertex(vertex).is_pending()) continue;
    edges_.push_back({other, vertex});
    if (layer.leads_to(other)) continue;
    // A walk may reach a new vertex from now on, so its own edges must not wait for a later step.
    if (layer.is_full()) {
      edges_.push_back({vertex, other});
    } else {
      graph_.connect(vertex, other, level_);
    }
  }
}

void Wiring::add_edge() {
  const auto [source, target] = edges_.back();
  const Layer& layer = store_.layer(source, level_);
  if (!layer.leads_to(target) && !layer.is_full()) graph_.connect(source, target, level_);
  if (layer.leads_to(target)) {
    edges_.pop_back();
    return;
  }
  state_ = State::kPruning;
  selection_.start(source, layer.capacity);
  selection_.add_candidate(target, NAN);
  for (const VertexId old : layer.targets()) selection_.add_candidate(old, NAN);
}

void Wiring::finish_pruning() {
  const auto [source, target] = edges_.back();
  edges_.pop_back();
  const Layer& layer = store_.layer(source, level_);
  std::vector<VertexId> kept(selection_.chosen().begin(), selection_.chosen().end());
  // The only edge to a vertex stays. Some room must remain, or each further edge would cause another pruning.
  for (const VertexId other : selection_.rejected()) {
    if (kept.size() < layer.capacity * 7U / 8 && !graph_.has_other_source(other, source, level_)) kept.push_back(other);
  }
  const auto is_kept = [&](VertexId id) { return std::ranges::find(kept, id) != kept.end(); };
  for (size_t i = layer.degree; i-- > 0;) {
    if (!is_kept(layer.targets()[i])) graph_.disconnect(source, layer.targets()[i], level_);
  }
  if (is_kept(target)) graph_.connect(source, target, level_);
}

}  // namespace guccho::search::vectors
