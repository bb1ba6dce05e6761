// The condition MemoryFull: a primary has no room for more data, and no keys that it may evict.
//
// A primary at its limit takes and refuses writes in turns, as keys go and as its overhead changes. So the condition
// begins just below the limit, and ends only well below it.
#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "operator/plan/behaviours.h"

namespace guccho::ops {
namespace {

constexpr uint64_t kFullPercent = 99;
constexpr uint64_t kStillFullPercent = 95;
// The message names at most this many primaries.
constexpr size_t kMostNamedPrimaries = 5;

bool is_out_of_memory(const NodeStatus& node, bool was_full) {
  const NodeMemory& memory = node.memory;
  // A restore or an import may fill a shard beyond its limit, and clients cannot write to that shard anyway.
  if (memory.data_limit == 0 || memory.evicts_any_key || !node.intake.empty()) return false;
  // With a volatile policy, a few new keys with an expiry are evicted again at once.
  const bool can_evict = memory.evictable_keys > (was_full ? node.keys / 10 : 0);
  return !can_evict && memory.data_bytes >= memory.data_limit / 100 * (was_full ? kStillFullPercent : kFullPercent);
}

bool has_heard_all_owners(const Picture& picture) {
  return picture.unowned().empty() && std::ranges::all_of(picture.owned() | std::views::keys, [&](const NodeId& id) {
           const Member* owner = picture.by_id(id);
           return owner != nullptr && owner->has_loaded() && !owner->status->awaiting_data;
         });
}

}  // namespace

std::optional<Hold> full_memory(const Picture& picture) {
  const Condition* before = picture.memory.condition("MemoryFull");
  const bool was_full = before != nullptr && before->status == ConditionStatus::kTrue;
  std::vector<std::string> full;
  for (const Member& member : picture.members) {
    if (member.has_loaded() && picture.owns_slots(member.id) && is_out_of_memory(*member.status, was_full))
      full.push_back(fmt::format("shard {} ({})", member.place.shard, member.str()));
  }
  if (full.empty()) {
    // A primary that restarts or fails over is as full afterwards as before.
    const bool is_unknown = was_full && !has_heard_all_owners(picture);
    return is_unknown ? std::optional(Hold{before->reason, before->message}) : std::nullopt;
  }
  // The message has no number of bytes, since each new text costs a write of the status and an event.
  const std::string others =
      full.size() > kMostNamedPrimaries ? fmt::format(" and {} more", full.size() - kMostNamedPrimaries) : "";
  return Hold{"NoRoomForWrites",
              fmt::format("the memory for data is over {} % full in {}{}, and writes fail with OOM at its limit. Raise "
                          "{}, add primaries, or delete keys. For a cache, set maxmemory-policy to allkeys-lru in "
                          "spec.config",
                          kStillFullPercent, fmt::join(full | std::views::take(kMostNamedPrimaries), ", "), others,
                          picture.desired.spec.config.contains("maxmemory") ? "maxmemory in spec.config"
                                                                            : "spec.resources.limits.memory")};
}

}  // namespace guccho::ops
