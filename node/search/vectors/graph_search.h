// Finds the nearest documents: among the pending vertices, in the graph, and among those written meanwhile.
#pragma once

#include <unordered_set>

#include "node/search/vectors/shortlist.h"
#include "node/search/vectors/walk.h"

namespace guccho::search::vectors {

class GraphSearch final : public NearestSearch {
 public:
  static constexpr size_t kAlwaysScanned = 500;  // documents
  static constexpr size_t kMostVisits = size_t{1} << 17;

  GraphSearch(const Graph& graph, const PreparedVector& query, const NearestOptions& options);

  Outcome step(size_t& budget, const DocumentFilter& filter) override;
  std::span<const Neighbor> neighbors() const override { return neighbors_; }

 private:
  // Pending vertices come before the walk, so a vertex that is linked meanwhile is seen by one of the two.
  enum class Phase : uint8_t { kPending, kWalk, kCollect, kDone, kScan };

  size_t vectors_of_scan() const;
  bool scan_is_cheaper() const;
  void scan_one_pending();
  void start_walk();
  void advance_walk();
  void collect_one();
  void finish();

  bool accepts(DocumentId id);
  bool may_accept_any_twin(VertexId id);
  void offer_twins(VertexId id, std::optional<double> distance);
  void offer_document(DocumentId id);

  const Graph& graph_;
  const Store& store_;
  const void* query_;
  size_t k_;
  size_t width_;
  size_t matches_;
  size_t filter_cost_;
  const DocumentFilter* filter_ = nullptr;  // that of the current step
  Phase phase_ = Phase::kPending;
  size_t cost_ = 0;
  size_t pending_left_;
  size_t collected_ = 0;
  uint64_t next_write_;
  Walk walk_;
  Shortlist shortlist_;
  std::unordered_set<DocumentId> with_several_vectors_;  // each is measured once
  std::vector<DocumentId> unmeasured_;
  std::vector<Neighbor> neighbors_;
};

}  // namespace guccho::search::vectors
