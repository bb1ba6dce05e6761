// The inner loop of searches and inserts.
#include "node/search/vectors/walk.h"

#include "node/base/prefetch.h"

namespace guccho::search::vectors {

void Walk::start(const void* query, size_t width, size_t wide_levels) {
  query_ = query;
  width_ = width;
  wide_levels_ = wide_levels;
  lost_ = false;
  beam_.reserve(width);
  frontier_.reserve(4 * width);
  enter(store_.vertex(graph_.entry()).joined_levels - 1, store_.handle(graph_.entry()));
}

void Walk::descend() {
  enter(level_ - 1, std::min_element(beam_.begin(), beam_.end())->vertex);
}

void Walk::enter(size_t level, Handle seed) {
  level_ = level;
  seed_ = seed;
  visited_.clear();
  measured_ = 0;
  frontier_.clear();
  beam_.clear();
}

size_t Walk::advance(const Filter& filter) {
  const bool resumes = measured_ < visited();
  if (!resumes) expand();
  const Space& space = store_.space();
  const auto batch = visited_.members().subspan(measured_, std::min(visited() - measured_, Space::kBatch));
  if (resumes) {
    lost_ = std::ranges::any_of(batch, [&](VertexId id) { return !store_.is_on_level(id, level_); });
    if (lost_) return batch.size();
  }
  measured_ += batch.size();
  for (const VertexId id : batch) prefetch(store_.vector(id));
  for (size_t i = 0; i < batch.size(); ++i) {
    const VertexId next = batch[std::min(i + 1, batch.size() - 1)];
    prefetch(&store_.vertex(batch[i]));
    const double distance = space.distance(query_, store_.vector(batch[i]), store_.vector(next));
    if (!beam_is_full() || distance < radius()) consider(batch[i], distance, filter);
  }
  return space.options().m + batch.size() * space.cost();
}

// Adds the seed to the visited vertices, or else the targets of the nearest vertex of the frontier.
void Walk::expand() {
  const Handle vertex = seed_.id != kNoVertex ? seed_ : frontier_.front().vertex;
  lost_ = !store_.exists(vertex) || !store_.is_on_level(vertex.id, level_);
  if (lost_) return;
  visited_.cover(store_.id_limit());
  if (seed_.id != kNoVertex) {
    visited_.insert(std::exchange(seed_, {}).id);
    return;
  }
  std::pop_heap(frontier_.begin(), frontier_.end(), std::greater());
  frontier_.pop_back();
  const Layer& layer = store_.layer(vertex.id, level_);
  for (const VertexId target : layer.targets()) visited_.insert(target);
  visited_.insert(layer.ring.next);
}

void Walk::consider(VertexId id, double distance, const Filter& filter) {
  const Candidate candidate{distance, store_.handle(id)};
  prefetch(store_.layer(id, level_).targets().data() + store_.space().options().m / 2);
  frontier_.push_back(candidate);
  std::push_heap(frontier_.begin(), frontier_.end(), std::greater());
  if (level_ == 0 && filter && !filter(id)) return;
  if (beam_is_full()) {
    std::pop_heap(beam_.begin(), beam_.end());
    beam_.pop_back();
  }
  beam_.push_back(candidate);
  std::push_heap(beam_.begin(), beam_.end());
}

}  // namespace guccho::search::vectors
