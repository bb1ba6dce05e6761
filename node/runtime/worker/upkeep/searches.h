// The indexes of a partition, and its part of each running query. Both get a bounded share of each turn of its keeper.
#pragma once

#include <list>
#include <mutex>

#include "node/indexer/index_set.h"
#include "node/indexer/scans.h"
#include "node/runtime/state/shard_query.h"
#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/upkeep/index_memory.h"

namespace guccho::runtime {

class Searches final : private store::KeyObserver {
 public:
  struct Uses {
    ConnectionTable& connections;
    Eviction& eviction;
  };
  Searches(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}
  ~Searches() override;

  // ---- on the keeper's thread ----
  void add(std::shared_ptr<ShardQuery> query);
  // For a question that waits for the memory to be parsed. Each turn calls `start`, until that returns true.
  void add_waiting(std::function<bool()> start);
  // Whether turn() has work. A change of an indexed key sets Partition::needs_keeper instead.
  bool wants_turn() const { return has_work_ || generation_ != node_.search.generation(); }
  Millis longest_sleep() const { return has_work_ ? longest_sleep_ : Millis::max(); }

  // ---- with the partition too ----
  // It does nothing while no index and no query has work, however many indexes there are.
  // The log has the turn's writes by then, so the output gate holds an answer until the writes that it shows are safe.
  void turn();
  void periodic();
  // The keys of a slot that has moved away stay while a query reads them. They also stay while the indexing is behind,
  // since each deletion would add a note.
  bool delays_purge_of(Slot slot) const;

  // ---- any thread ----
  // Later turns free this memory, so eviction need not.
  size_t retired_bytes() const { return retired_bytes_.get(); }
  // Indexes that are built again will take this memory, so keys must not.
  size_t claimed_bytes() const { return claimed_bytes_.get(); }
  indexer::IndexState state() const;

 private:
  struct Part {
    std::shared_ptr<ShardQuery> query;
    indexer::IndexSet::IndexPtr index;  // null until the part has begun
    std::unique_ptr<indexer::Scan> scan;
    std::string result;
    uint64_t last_note = 0;  // the query must see the writes up to this note
    Instant scan_began = Instant::max();
    bool has_lost_keys = false;
    bool replies = false;  // it was the last part to end
    MemoryReservation memory{MemoryUse::kScan};
  };

  // ---- searches.cc ----
  void before_change(const store::KeyRef& key) override;
  void before_flush(Slot slot) override;
  bool is_active() const;
  void adopt_catalog();
  void find_tentative_slots();
  void note_unapplied_writes();
  void hold_writers(bool holds);
  void work_on_indexes();
  void publish_state();
  void ask_for_turn(search::Progress progress);

  // ---- search_parts.cc ----
  void run_parts();
  search::Progress advance(Part& part);
  Result<search::Progress> step(Part& part);
  Result<search::Progress> begin(Part& part);
  Result<search::Progress> scan(Part& part);
  Instant last_transaction(const search::Definition& definition) const;
  bool has_all_keys_of(Slot slot) const;
  void note_lost_keys(Slot slot);

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
  uint64_t generation_ = 0;
  search::CatalogStamp catalog_;
  store::Keyspace* keyspace_ = nullptr;
  indexer::IndexSet indexes_;
  IndexMemory memory_{worker_, uses_.eviction};
  std::list<std::function<bool()>> waiting_;
  std::list<Part> arrived_;
  std::list<Part> parts_;  // in the order of their next steps; the partition's holder reads them
  bool has_work_ = false;
  bool is_behind_ = false;  // with the notes
  bool holds_writers_ = false;
  SlotSet tentative_;
  Millis longest_sleep_ = Millis::max();

  Relaxed<size_t> retired_bytes_;
  Relaxed<size_t> claimed_bytes_;
  mutable std::mutex state_mutex_;  // the worker reads these two without it
  indexer::IndexState state_;
  uint64_t generation_of_state_ = 0;
};

}  // namespace guccho::runtime
