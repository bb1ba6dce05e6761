// A shard's mark follows the slots that are missing there.
#include "operator/transfer/import/copy.h"

#include <fmt/format.h>

#include <algorithm>

namespace guccho::transfer {

Copy::Copy(Target target, ImportMemory& memory)
    : shards_(target.shards()), target_(std::move(target)), memory_(memory) {
  for (const Shard& shard : shards_) {
    if (shard.mark.is_partial()) missing_ |= shard.slots;
  }
}

Status Copy::admit(const SlotSet& slots, uint64_t held, const Offer& offer) {
  constexpr uint64_t kFew = 100;  // a small data set changes by more than half in ordinary use
  const std::lock_guard lock(mutex_);
  SlotSet guarded = slots;
  guarded -= memory_.replaceable;
  const bool is_known =
      std::ranges::any_of(offer.histories, [&](const std::string& id) { return memory_.histories.contains(id); });
  if (guarded.empty() || is_known || held == 0 || (!offer.is_empty && held <= 2 * offer.keys + kFew)) return {};
  return fail(
      fmt::format("the source has {} keys in slots where the copy has {}. It may have lost its data, so the copy "
                  "stays. --replace copies it all the same",
                  offer.keys, held));
}

void Copy::remember(const std::string& history) {
  const std::lock_guard lock(mutex_);
  memory_.histories.insert(history);
}

Status Copy::update_marks(const SlotSet& changed) {
  return target_.set_states([&](const Shard& shard) {
    if (shard.slots.intersects(missing_)) return IntakeMark::State::kCopying;
    return shard.slots.empty() || shard.slots.intersects(changed) ? IntakeMark::State::kFollowing : shard.mark.state;
  });
}

Status Copy::begin_filling(const SlotSet& slots) {
  const std::lock_guard lock(mutex_);
  missing_ |= slots;
  return update_marks(slots);
}

Status Copy::end_filling(const SlotSet& slots) {
  const std::lock_guard lock(mutex_);
  missing_ -= slots;
  memory_.replaceable -= slots;
  return update_marks(slots);
}

bool Copy::is_whole() const {
  const std::lock_guard lock(mutex_);
  return missing_.empty();
}

Result<bool> Copy::report(Millis lag) {
  const std::lock_guard lock(mutex_);
  const std::vector<Shard> before = target_.shards();
  if (const Status asked = target_.ask_all({"CLUSTER", "INTAKE", "LAG", std::to_string(lag.count())}); !asked)
    return error_of(asked);
  if (!std::ranges::equal(before, target_.shards(), {}, &Shard::mark, &Shard::mark))
    return fail("a shard's mark has changed");
  return std::ranges::all_of(target_.shards(), [](const Shard& shard) { return shard.number("ending") == 1; });
}

Status Copy::end_as(IntakeMark::State state) {
  const std::lock_guard lock(mutex_);
  return target_.set_states([&](const Shard& shard) { return shard.mark.is_partial() ? shard.mark.state : state; });
}

bool Copy::has(IntakeMark::State state) const {
  const std::lock_guard lock(mutex_);
  return target_.has(state);
}

uint64_t Copy::keys() const {
  const std::lock_guard lock(mutex_);
  return target_.keys();
}

}  // namespace guccho::transfer
