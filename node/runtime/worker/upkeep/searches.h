// A worker's indexes, and its part of each running query. Both get a bounded share of each turn.
#pragma once

#include <list>

#include "node/indexer/index_set.h"
#include "node/indexer/scans.h"
#include "node/runtime/state/shard_query.h"
#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/core/worker_state.h"

namespace guccho::runtime {

class Searches final : private store::KeyObserver {
 public:
  struct Uses {
    ConnectionTable& connections;
  };
  Searches(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}
  ~Searches() override;

  void add(std::shared_ptr<ShardQuery> query);
  // False for a node without indexes.
  bool is_active() const { return !indexes_.is_idle() || !parts_.empty() || generation_ != node_.search.generation(); }
  Millis longest_sleep() const { return longest_sleep_; }
  // After the log has the turn's writes. The output gate then holds an answer until the writes that it shows are safe.
  void turn();
  void count();
  // Later turns free this memory, so eviction need not. Any thread.
  size_t retired_bytes() const { return retired_bytes_.get(); }
  void add_sizes(search::IndexSizes& sizes) const { indexes_.add_sizes(sizes); }
  // The keys of a slot that has moved away stay while a query reads them. They also stay while the indexing is behind,
  // since each deletion would add a note.
  bool delays_purge_of(Slot slot) const;

 private:
  struct Part {
    std::shared_ptr<ShardQuery> query;
    indexer::IndexSet::IndexPtr index;  // null until the part has begun
    std::unique_ptr<indexer::Scan> scan;
    uint64_t last_note = 0;  // the query must see the writes up to this note
    bool has_lost_keys = false;
    size_t bytes = 0;
    size_t checked_bytes = 0;
    CountedMemory memory{MemoryUse::kRouter};
  };

  // ---- searches.cc ----
  void before_change(const store::KeyRef& key) override;
  void before_flush(Slot slot) override;
  void adopt_catalog();
  void find_tentative_slots();
  void note_unapplied_writes();
  bool is_full() const;
  void ask_for_turn(search::Progress progress);

  // ---- search_parts.cc ----
  void run_parts();
  Result<search::Progress> step(Part& part);
  Result<search::Progress> begin(Part& part);
  Result<search::Progress> scan(Part& part);
  bool waits_for_memory(const Part& part) const;
  void finish(Part& part, Result<std::string> partial);
  bool has_all_keys_of(Slot slot) const;
  void note_lost_keys(Slot slot);

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
  uint64_t generation_ = 0;
  search::CatalogStamp catalog_;
  store::Keyspace* keyspace_ = nullptr;
  indexer::IndexSet indexes_;
  std::list<Part> parts_;  // in the order of their next steps
  size_t bytes_of_parts_ = 0;
  bool is_behind_ = false;
  SlotSet tentative_;
  Relaxed<size_t> retired_bytes_;
  Millis longest_sleep_ = Millis::max();
};

}  // namespace guccho::runtime
