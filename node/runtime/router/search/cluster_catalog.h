// The catalog that all shards agree on, as one worker's router reads, repairs and changes it.
#pragma once

#include "node/runtime/router/forwarding/job.h"
#include "node/search/catalog/catalog.h"

namespace guccho::runtime {

// The coroutines leave an error in `status`, and do nothing if it has one already.
class ClusterCatalog {
 public:
  using Change = std::function<Result<search::CatalogPtr>(const search::Catalog&)>;

  // It may be outdated, which each shard notices by its stamp.
  const search::CatalogPtr& cached() const { return cached_; }
  // Caches the newest catalog of all shards, and gives it to those that lack it.
  Steps refresh(Job& job, Status& status);
  // Calls `change` again if another client's change comes first.
  Steps change(Job& job, Change change, Status& status);
  // After a transaction has flushed database 0.
  Steps drop_all(Job& job);
  // Refreshes after the primaries have changed, so that a new shard gets the definitions without a query.
  void watch_shards(WorkerState& worker, Jobs& jobs);

 private:
  Steps repair(Job& job, std::vector<NodeId> primaries);

  search::CatalogPtr cached_ = search::Catalog::empty();
  std::vector<NodeId> repaired_primaries_;
  uint64_t seen_generation_ = 0;
  Instant next_repair_{};
};

// The error of the first call that has failed.
Status status_of(const Job& job, std::span<const Call> calls);

}  // namespace guccho::runtime
