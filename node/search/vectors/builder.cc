// Decides which edges an insert or a removal needs.
#include "node/search/vectors/builder.h"

namespace guccho::search::vectors {
namespace {

constexpr size_t kBookkeepingCost = 30;
constexpr size_t kEdgesPerRepair = 2;

}  // namespace

bool Builder::work(size_t& budget) {
  // A write frees a vertex at once while it has not joined the graph.
  if (phase_ != Phase::kIdle && !store_.exists(vertex_)) {
    wiring_.cancel();
    phase_ = Phase::kIdle;
  }
  while (phase_ != Phase::kIdle || take_next_vertex()) {
    if (budget == 0) return false;
    spend(budget, advance());
  }
  return true;
}

// Removals come first. So retired vertices never outnumber the vectors that the index once had at one time.
bool Builder::take_next_vertex() {
  if (graph_.retired() > 0) {
    vertex_ = store_.handle(graph_.take_retired());
    phase_ = Phase::kUnlinking;
  } else if (!graph_.pending().empty()) {
    start_linking(graph_.pending().top());
  }
  return phase_ != Phase::kIdle;
}

size_t Builder::advance() {
  if (phase_ == Phase::kWalking) {
    if (!walk_.level_done()) return walk_.advance({});
    finish_level();
    return kBookkeepingCost;
  }
  if (!wiring_.idle()) return wiring_.advance();
  if (phase_ == Phase::kUnlinking) return unlink_one_edge();
  graph_.clear_pending(vertex_.id);
  phase_ = Phase::kIdle;
  return kBookkeepingCost;
}

// Levels are planned from the top, so the vertex joins them from the bottom.
void Builder::start_linking(VertexId id) {
  const VectorOptions& options = store_.space().options();
  const size_t levels = store_.vertex(id).levels;
  const size_t height = graph_.entry() == kNoVertex ? 0 : store_.vertex(graph_.entry()).joined_levels;
  for (size_t level = levels; level-- > height;) wiring_.plan_extension(id, level, {}, options.m);
  vertex_ = store_.handle(id);
  phase_ = height == 0 ? Phase::kLinking : Phase::kWalking;
  if (height > 0) walk_.start(store_.vector(id), std::max(options.ef_construction, options.m), levels);
}

void Builder::finish_level() {
  if (walk_.level() < store_.vertex(vertex_.id).levels) {
    wiring_.plan_extension(vertex_.id, walk_.level(), walk_.beam(), store_.space().options().m);
  }
  if (walk_.level() > 0) {
    walk_.descend();
    return;
  }
  phase_ = Phase::kLinking;
  if (const VertexId original = find_original(); original != kNoVertex) {
    wiring_.cancel();
    graph_.add_twin(vertex_.id, original);
  }
}

// Equal vectors share one place in the graph. They would otherwise fill the beam of every walk that comes near.
VertexId Builder::find_original() const {
  if (store_.is_on_level(vertex_.id, 0)) return kNoVertex;
  const void* vector = store_.vector(vertex_.id);
  const double own_distance = store_.space().distance(vector, vector);
  size_t compared = 0;
  for (const auto& [distance, other] : walk_.beam()) {
    if (distance != own_distance || store_.vertex(other.id).retired) continue;
    if (store_.space().equal(vector, store_.vector(other.id))) return other.id;
    if (++compared == Space::kBatch) break;
  }
  return kNoVertex;
}

size_t Builder::unlink_one_edge() {
  if (!store_.is_on_level(vertex_.id, 0)) {
    store_.free(vertex_.id);
    phase_ = Phase::kIdle;
    return kBookkeepingCost + store_.space().cost();
  }
  const size_t level = store_.vertex(vertex_.id).joined_levels - 1;
  const Layer& layer = store_.layer(vertex_.id, level);
  if (const VertexId source = layer.first_source; source != kNoVertex) {
    graph_.disconnect(source, vertex_.id, level);
    repair(source, level);
    return kBookkeepingCost + layer.capacity;
  }
  // Its own edges go in one step, so that no walk finds the vertex as a dead end.
  const size_t cost = (kBookkeepingCost + layer.capacity / 8) * (1 + layer.degree);
  while (layer.degree > 0) {
    const VertexId target = layer.targets().back();
    graph_.disconnect(vertex_.id, target, level);
    if (store_.layer(target, level).first_source == kNoVertex) graph_.mark_pending(target);
  }
  graph_.leave_level(vertex_.id);
  return cost;
}

// The vertex has lost its edge to the retired vertex, whose targets can take that place.
void Builder::repair(VertexId id, size_t level) {
  // When most of the graph is retired, it is cheaper to link the rest again.
  if (graph_.retired() > store_.vertices() - graph_.retired() - graph_.pending().size()) {
    graph_.mark_pending(id);
    return;
  }
  const std::span targets = store_.layer(vertex_.id, level).targets();
  std::vector<Candidate> candidates;
  candidates.reserve(targets.size());
  for (const VertexId target : targets) candidates.push_back({NAN, store_.handle(target)});
  wiring_.plan_extension(id, level, std::move(candidates), kEdgesPerRepair);
}

}  // namespace guccho::search::vectors
