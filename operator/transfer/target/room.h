// Whether data fits the primaries of a target. docs/restore.md has the rules.
#pragma once

#include "operator/transfer/attempt.h"
#include "operator/transfer/keys/index_counter.h"
#include "operator/transfer/shard.h"

namespace guccho::transfer {

// One primary's limits, in bytes; 0: none.
struct Room {
  std::string name;
  SlotSet slots = {};
  uint64_t databases = 0;
  uint64_t maxmemory = 0;
  uint64_t within_memory_limit = 0;  // the data that leaves the node room to work
  uint64_t longest_argument = 0;
  // While it is filled. False without the right to INFO, since `maxmemory` may then be the memory limit.
  bool may_exceed_maxmemory = false;
  store::PackedLimits packing = {};
  uint64_t evicted_keys = 0;                    // so far
  std::optional<uint64_t> free = std::nullopt;  // beside its present data; nullopt: no limit
  bool evicts = false;
  // So the primary refuses the first such value of its shard.
  bool has_replica_without_json = false;
  bool has_replica_without_bloom = false;
  bool has_node_without_sketches = false;
  bool has_replica_without_field_expiry = false;
  uint16_t workers = 1;
  search::CatalogPtr catalog = search::Catalog::empty();
};

// In the order of the shards. Without the right to INFO or CONFIG GET, it goes by the shard's description.
Result<std::vector<Room>> ask_rooms(const Cluster& cluster, const std::vector<Shard>& shards,
                                    const std::stop_token& stop);
// For a Census. Nothing: no primary limits its memory.
std::optional<store::PackedLimits> packing_of(const std::vector<Room>& rooms);

// The source's indexes, and the target's own if they stay. Nullopt: there is no index.
std::optional<IndexPlan> plan_indexes(const std::vector<Room>& rooms, const search::Catalog& source, bool keeps_own);

Need need_of(const Room& room, const std::vector<const Census*>& counts);
// Both are pure. They fail when the keys would not fit an emptied primary.
Status check_room(const Room& room, const Need& need);
Status check_room(const std::vector<Room>& rooms, const std::vector<const Census*>& counts);
// Pure. Fails when the keys would not fit beside the primary's own, of which they replace `freed` bytes.
Status check_free_room(const Room& room, const Need& need, uint64_t freed);

// For a target that serves again. Waits while full primaries evict, and returns the evictions since `before`. It tells
// the user of a primary that stays above its limit, or that does not answer.
uint64_t count_evictions(const Cluster& cluster, const std::vector<Shard>& shards, const std::vector<Room>& before,
                         Attempt& attempt);

}  // namespace guccho::transfer
