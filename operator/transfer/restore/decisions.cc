// What to do with a target, and when a guess is not enough.
#include "operator/transfer/restore/decisions.h"

namespace guccho::transfer {

RestoreStep next_restore_step(const RestoreOrder& order, const TargetFacts& target) {
  // A failover may have brought a shard back that lacks the last keys.
  if (target.is_partly_restored) return RestoreStep::kFill;
  if (target.has_all_of_origin) return RestoreStep::kOpen;
  return order.only_if_empty && target.keys != 0 ? RestoreStep::kLeave : RestoreStep::kFill;
}

Result<bool> check_room_to_replace(const Room& room, Need need, uint64_t growth, uint64_t keys_to_delete) {
  if (const Status fits = check_room(room, need); !fits) return error_of(fits);
  need.bytes += growth;
  const Status fits = check_room(room, need);
  if (fits || keys_to_delete == 0) return fits.has_value();
  return fail("if each command of the AOF adds data, " + fits.error().text +
              ". Rewrite the AOF, or restore it into an empty cluster");
}

std::optional<SlotRange> missing_slots(const SlotSet& with_keys) {
  // By chance, a range that should have 30 slots with keys has none in one of 10^13 cases.
  constexpr size_t kLeastExpected = 30;
  const auto length = [](SlotRange range) { return size_t{range.last.value} - range.first.value + 1; };
  std::optional<SlotRange> longest;
  for (const SlotRange range : (all_slots() -= with_keys).ranges()) {
    if (!longest || length(range) > length(*longest)) longest = range;
  }
  return longest && length(*longest) * with_keys.size() >= kLeastExpected * kSlotCount ? longest : std::nullopt;
}

}  // namespace guccho::transfer
