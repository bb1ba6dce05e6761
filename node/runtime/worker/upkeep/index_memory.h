// Decides when a worker's indexes may grow, and when they must make way for keys.
//
// Indexes count as data, so a cache evicts keys for them. Otherwise maxmemory does not stop an index, since its keys
// are there already. Only the memory limit does.
#pragma once

#include "node/base/memory_reservation.h"
#include "node/indexer/turn.h"
#include "node/runtime/worker/execution/eviction.h"

namespace guccho::runtime {

class IndexMemory final : public indexer::IndexRoom {
 public:
  IndexMemory(WorkerState& worker, Eviction& eviction) : worker_(worker), eviction_(eviction) {}

  Grant reserve_for_build(uint64_t bytes) override;
  Grant reserve_for_document(uint64_t bytes) override { return document_.reserve(bytes); }
  bool is_full() override { return is_memory_full(); }
  void end_turn();

  // The data is above its limit, and nothing can be evicted. So a new index is refused.
  bool is_above_data_limit() const;
  // The keys need the memory of an index.
  bool must_give_way() const;
  // Keys are arriving that the node cannot refuse, so no memory is kept for indexes.
  bool is_being_filled() const;

 private:
  class Growth {
   public:
    Grant reserve(uint64_t bytes);
    void end_turn();

   private:
    MemoryReservation memory_{MemoryUse::kIndexing};
    bool waits_ = false;
  };

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  Eviction& eviction_;
  Growth build_;
  Growth document_;
};

}  // namespace guccho::runtime
