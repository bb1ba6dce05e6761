// One index, and the work that makes it agree with its keyspace.
#pragma once

#include <map>
#include <set>

#include "node/indexer/extractor.h"
#include "node/indexer/key_scan.h"
#include "node/indexer/slab_resource.h"
#include "node/indexer/turn.h"
#include "node/search/index/index.h"
#include "node/search/request/request.h"
#include "node/search/schema/info.h"

namespace guccho::indexer {

class LiveIndex {
 public:
  // What update() has made of a key.
  struct Outcome {
    enum class Kind : uint8_t {
      kDone,
      kLarge,         // the index is unchanged, and needs update_in_steps()
      kBeyondLimits,  // the index cannot take the document, so it must answer no query
    };
    Kind kind = Kind::kDone;
    size_t cost = 0;
    uint64_t bytes = 0;  // the memory that the next step may take
    bool has_changed_index = false;
  };

  // The cost of looking at one key, in units of 10 ns.
  static constexpr size_t kLookupCost = 20;

  // The index is being built until `scan` has gone round once.
  LiveIndex(search::DefinitionPtr definition, store::Keyspace& keyspace, const KeyScan& scan);

  const search::DefinitionPtr& definition() const { return definition_; }
  store::Keyspace& keyspace() const { return keyspace_; }
  search::Index& index() { return index_; }
  size_t bytes() const { return memory_.used(); }
  search::IndexFigures figures() const;
  bool covers(std::string_view key) const { return definition_->covers(key); }
  void count_query() { ++queries_; }

  // Reads the key again. `is_in_steps`: update_in_steps() is at work on an older version of it.
  Outcome update(const store::KeyRef& key, UnixMillis now, bool is_in_steps);
  // Only its first step reads the key. No query may run until the last step.
  search::Stepwise update_in_steps(store::KeyRef key, UnixMillis now, Outcome& outcome);
  // Why the last document was kept out.
  const std::string& last_error() const { return last_error_; }
  // Returns a key of which an indexed field has expired, or nullopt.
  std::optional<std::string> take_outdated(UnixMillis now);

  // ---- building: queries wait until it is done ----
  bool is_building() const { return is_sweeping() || is_scanning() || lacks_memory_; }
  // Keys have gone without a note of their names.
  void begin_sweep() { next_id_ = 0; }
  bool is_sweeping() const { return next_id_.has_value(); }
  // Calls `remove` for those keys. Returns false if it has stopped at a tentative slot.
  bool sweep_step(size_t& budget, const Turn& turn, const KeyScan::Visit& remove);
  // Keys have changed without a note.
  void begin_scan() { scan_end_ = scan_.end_of_round(); }
  bool is_scanning() const { return scan_.place() < scan_end_; }
  KeyScan::Place scan_end() const { return scan_end_; }

  // ---- an index that misses a document must answer no query ----
  bool lacks_memory() const { return lacks_memory_; }
  void give_up() { lacks_memory_ = true; }

  // Returns true while more is left to free.
  bool free_step(size_t budget);

 private:
  // Returns nullopt if the index takes no such key.
  std::optional<Status> read(const store::KeyRef& key, UnixMillis now);
  void count_failure(std::string_view key, const Error& error);
  void set_field_expiry(std::string_view key, std::optional<UnixMillis> expiry);

  const search::DefinitionPtr definition_;
  store::Keyspace& keyspace_;
  const KeyScan& scan_;
  SlabResource memory_{keyspace_.allocator()};
  search::Index index_{definition_, &memory_};
  Extractor extractor_{*definition_};
  std::pmr::map<search::DocumentId, UnixMillis> field_expiries_{&memory_};
  std::pmr::set<std::pair<UnixMillis, search::DocumentId>> by_field_expiry_{&memory_};

  std::optional<search::DocumentId> next_id_;  // of the sweep
  KeyScan::Place scan_end_ = 0;
  bool lacks_memory_ = false;

  uint64_t queries_ = 0;
  uint64_t failures_ = 0;
  std::string last_error_;
  std::string last_error_key_;
};

}  // namespace guccho::indexer
