// One index, and the work that makes it agree with its keyspace.
#pragma once

#include <map>
#include <set>

#include "node/indexer/extractor.h"
#include "node/indexer/slab_resource.h"
#include "node/search/index/index.h"
#include "node/search/request/request.h"
#include "node/search/schema/info.h"

namespace guccho::indexer {

// The state of the node during one turn of a worker.
struct Turn {
  UnixMillis now{};
  const SlotSet& tentative;  // these slots may hold writes that are still to be undone, so nobody reads their keys
  json::Budget::RoomCheck has_room = nullptr;
};

class LiveIndex {
 public:
  LiveIndex(search::DefinitionPtr definition, store::Keyspace& keyspace);

  const search::DefinitionPtr& definition() const { return definition_; }
  store::Keyspace& keyspace() const { return keyspace_; }
  search::Index& index() { return index_; }
  size_t bytes() const { return memory_.used(); }
  search::IndexFigures figures() const;
  bool covers(std::string_view key) const { return definition_->covers(key); }
  void count_query() { ++queries_; }

  // Reads the key again. Returns the cost, in units of 10 ns.
  size_t update(const store::KeyRef& key, const Turn& turn);
  // Returns a key of which an indexed field has expired, or nullopt.
  std::optional<std::string> take_outdated(UnixMillis now);

  // ---- building: queries wait until it is done ----
  bool is_building() const { return next_id_ || next_slot_ < kSlotCount; }
  // Keys have gone without a note of their names.
  void begin_sweep() { next_id_ = 0; }
  // Keys have changed without one.
  void begin_scan();
  // Returns false if it has stopped at a tentative slot.
  bool build_step(size_t budget, const Turn& turn);

  // ---- an index that misses a document must answer no query ----
  bool lacks_memory() const { return lacks_memory_; }
  void give_up() { lacks_memory_ = true; }

  // Returns true while more is left to free.
  bool free_step(size_t budget);

 private:
  void remove(std::string_view key);
  void set_field_expiry(std::string_view key, std::optional<UnixMillis> expiry);
  bool sweep_step(size_t budget, const Turn& turn);
  bool scan_step(size_t budget, const Turn& turn);

  const search::DefinitionPtr definition_;
  store::Keyspace& keyspace_;
  SlabResource memory_{keyspace_.allocator()};
  search::Index index_{definition_, &memory_};
  Extractor extractor_{*definition_};
  std::pmr::map<search::DocumentId, UnixMillis> field_expiries_{&memory_};
  std::pmr::set<std::pair<UnixMillis, search::DocumentId>> by_field_expiry_{&memory_};

  std::optional<search::DocumentId> next_id_;  // of the sweep
  uint32_t next_slot_ = 0;                     // of the scan
  uint64_t next_position_ = 0;
  bool lacks_memory_ = false;

  uint64_t queries_ = 0;
  uint64_t failures_ = 0;
  std::string last_error_;
  std::string last_error_key_;
};

}  // namespace guccho::indexer
