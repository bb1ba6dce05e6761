// The phases of an approximate search, and the decision to scan instead.
#include "node/search/vectors/graph_search.h"

namespace guccho::search::vectors {
namespace {

constexpr size_t kTwinsFilteredInWalk = 8;
constexpr size_t kMostDocumentsWithSeveralVectors = 4 * Walk::kWidestBeam;
constexpr size_t kMostWidening = 8;

// k and ef count documents, but the beam holds vertices.
size_t first_width(const Graph& graph, const NearestOptions& options) {
  const Store& store = graph.store();
  const size_t documents = std::max(options.k, options.ef > 0 ? options.ef : store.space().options().ef_runtime);
  if (documents > Walk::kWidestBeam || store.documents() == 0) return documents;
  return documents * std::min((store.vertices() - graph.retired()) / store.documents(), kMostWidening);
}

}  // namespace

GraphSearch::GraphSearch(const Graph& graph, const PreparedVector& query, const NearestOptions& options)
    : graph_(graph),
      store_(graph.store()),
      query_(query.data()),
      k_(options.k),
      width_(first_width(graph, options)),
      matches_(std::min(options.matches, store_.documents())),
      filter_cost_(options.filter_cost),
      pending_left_(graph.pending().size()),
      next_write_(store_.writes()),
      walk_(graph),
      shortlist_(store_, std::min(width_, Walk::kWidestBeam)) {
  if (k_ == 0) {
    phase_ = Phase::kDone;
  } else if (scan_is_cheaper()) {
    phase_ = Phase::kScan;
  }
}

size_t GraphSearch::vectors_of_scan() const {
  return matches_ * store_.vertices() / std::max<size_t>(store_.documents(), 1);
}

// A walk computes about eight distances for each vertex of its beam, and more as the filter rejects more.
bool GraphSearch::scan_is_cheaper() const {
  if (graph_.entry() == kNoVertex || matches_ <= kAlwaysScanned || width_ > Walk::kWidestBeam) return true;
  return 8 * width_ * store_.documents() / matches_ > vectors_of_scan();
}

NearestSearch::Outcome GraphSearch::step(size_t& budget, const DocumentFilter& filter) {
  filter_ = &filter;
  const size_t cost_limit = 2 * vectors_of_scan() * (store_.space().cost() + filter_cost_);
  const size_t cost_before = cost_;
  while (phase_ < Phase::kDone && cost_ - cost_before < budget) {
    if (++cost_ > cost_limit || shortlist_.has_too_many_ties() || walk_.visited() > kMostVisits ||
        with_several_vectors_.size() > kMostDocumentsWithSeveralVectors ||
        store_.writes() - next_write_ > Store::kRememberedWrites) {
      phase_ = Phase::kScan;
    } else if (!unmeasured_.empty()) {
      offer_document(unmeasured_.back());
      unmeasured_.pop_back();
    } else if (phase_ == Phase::kPending) {
      scan_one_pending();
    } else if (phase_ == Phase::kWalk) {
      advance_walk();
    } else {
      collect_one();
    }
  }
  spend(budget, cost_ - cost_before);
  if (phase_ == Phase::kScan) return Outcome::kScan;
  return phase_ == Phase::kDone ? Outcome::kDone : Outcome::kMore;
}

void GraphSearch::scan_one_pending() {
  pending_left_ = std::min(pending_left_, graph_.pending().size());
  if (pending_left_ == 0) {
    start_walk();
  } else {
    offer_twins(graph_.pending()[--pending_left_], std::nullopt);
  }
}

void GraphSearch::start_walk() {
  phase_ = scan_is_cheaper() ? Phase::kScan : Phase::kWalk;
  collected_ = 0;
  if (phase_ == Phase::kWalk) walk_.start(query_, width_, 1);
}

void GraphSearch::advance_walk() {
  if (!walk_.level_done()) {
    cost_ += walk_.advance([this](VertexId id) { return may_accept_any_twin(id); });
    if (walk_.is_lost()) start_walk();
  } else if (walk_.level() > 0) {
    walk_.descend();
  } else {
    phase_ = walk_.beam_is_full() ? Phase::kCollect : Phase::kScan;
  }
}

void GraphSearch::collect_one() {
  if (collected_ < walk_.beam().size()) {
    const auto& [distance, vertex] = walk_.beam()[collected_++];
    if (store_.exists(vertex)) offer_twins(vertex.id, distance);
  } else if (next_write_ < store_.writes()) {
    offer_document(store_.document_of_write(next_write_++));
  } else {
    finish();
  }
}

// The walk knows nothing beyond its radius. Fewer than k documents lie within it if some were removed meanwhile, or
// if several vertices of the beam belong to one document.
void GraphSearch::finish() {
  neighbors_ = shortlist_.nearest(k_, [this](DocumentId id) { return accepts(id); });
  if (neighbors_.size() >= k_ && neighbors_.back().distance <= walk_.radius()) {
    phase_ = Phase::kDone;
    return;
  }
  width_ *= 2;
  start_walk();
}

bool GraphSearch::accepts(DocumentId id) {
  constexpr size_t kVertexReadCost = 4;
  cost_ += kVertexReadCost + filter_cost_;
  return id != kNoOwner && (!*filter_ || (*filter_)(id));
}

bool GraphSearch::may_accept_any_twin(VertexId id) {
  VertexId at = id;
  for (size_t i = 0; i < kTwinsFilteredInWalk; ++i) {
    if (accepts(store_.vertex(at).owner)) return true;
    at = store_.vertex(at).twins.next;
    if (at == id) return false;
  }
  return true;
}

void GraphSearch::offer_twins(VertexId id, std::optional<double> distance) {
  VertexId at = id;
  for (size_t i = 0; i < Shortlist::kMostTies; ++i) {
    const Vertex& vertex = store_.vertex(at);
    if (accepts(vertex.owner)) {
      const bool is_only_vector = vertex.next_of_owner == kNoVertex && store_.first_vertex(vertex.owner) == at;
      if (is_only_vector) {
        if (!distance) distance = store_.least_distance(vertex.owner, query_, cost_);
        cost_ += shortlist_.add(vertex.owner, *distance);
      } else if (with_several_vectors_.insert(vertex.owner).second) {
        unmeasured_.push_back(vertex.owner);
      }
    }
    at = vertex.twins.next;
    if (at == id) return;
  }
  phase_ = Phase::kScan;
}

void GraphSearch::offer_document(DocumentId id) {
  if (store_.first_vertex(id) == kNoVertex || !accepts(id)) return;
  const double distance = store_.least_distance(id, query_, cost_);
  cost_ += shortlist_.add(id, distance);
}

}  // namespace guccho::search::vectors
