// One index, and the work that makes it agree with its keyspace.
#pragma once

#include <map>
#include <set>

#include "node/indexer/extractor.h"
#include "node/indexer/key_scan.h"
#include "node/indexer/large_documents.h"
#include "node/indexer/slab_resource.h"
#include "node/search/index/index.h"
#include "node/search/request/request.h"
#include "node/search/schema/info.h"

namespace guccho::indexer {

class LiveIndex {
 public:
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

  // Reads the key again, or leaves it to `large`. Returns the cost.
  size_t update(const store::KeyRef& key, const Turn& turn, LargeDocuments& large);
  // Returns a key of which an indexed field has expired, or nullopt.
  std::optional<std::string> take_outdated(UnixMillis now);

  // ---- building: queries wait until it is done ----
  bool is_building() const { return is_sweeping() || is_scanning() || lacks_memory_; }
  // Keys have gone without a note of their names.
  void begin_sweep() { next_id_ = 0; }
  bool is_sweeping() const { return next_id_.has_value(); }
  // Returns false if it has stopped at a tentative slot.
  bool sweep_step(size_t& budget, const Turn& turn);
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
  void remove(std::string_view key);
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
