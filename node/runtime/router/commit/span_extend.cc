// How a running span gets further locks.
#include <algorithm>

#include "node/resp/reply_reader.h"
#include "node/runtime/router/commit/span.h"

namespace guccho::runtime {

// Makes the group if the owner has none. Returns nullopt after ending the attempt.
std::optional<size_t> Span::group_at_owner(Slot slot) {
  const cluster::NodeView* owner = Route(slot).next_node(job.view());
  if (owner != nullptr && !job.worker.routes().has_other_server) {
    const auto found = std::ranges::find(groups_, owner->id, &Group::node);
    if (found != groups_.end()) return found - groups_.begin();
    if (!holds_all()) {
      const Part::Need kept = std::min(groups_.front().need, Part::Need::kKeep);
      groups_.push_back({.slots = {}, .node = owner->id, .shard = owner->shard_id, .need = kept});
      return groups_.size() - 1;
    }
  }
  repeat(Cause::kLockLost, Route(slot).failure(job.view()));
  return std::nullopt;
}

// These locks are out of order, so a wait could be part of a cycle. A young attempt begins again instead, and an older
// one waits for a limited time.
Steps Span::extend(Words keys) {
  constexpr uint32_t kYoungExtensions = 8;
  constexpr uint32_t kMostConflicts = 6;
  constexpr Millis kFirstWait{40};
  if (!is_good()) co_return;
  const Part::Need kept = std::min(groups_.front().need, Part::Need::kKeep);
  std::map<size_t, std::vector<Slot>> further;
  for (Group& group : groups_) group.to_copy.clear();
  for (const std::string_view key : keys) {
    const Slot slot = key_slot(key);
    if (holds(slot)) continue;
    if (!holds_all()) need(slot, commands::flags_of(kept));
    const std::optional<size_t> at = group_at_owner(slot);
    if (!at) co_return;
    group_of_[slot] = *at;
    if (holds_all()) continue;  // the owner locks the slot when a step uses it
    groups_[*at].slots.push_back(slot);
    if (copies_) groups_[*at].to_copy.emplace_back(key);
    further[*at].push_back(slot);
  }
  if (further.empty()) co_return;
  const bool waits = ++extensions_ > kYoungExtensions || conflicts_ > 1;
  std::vector<Call> calls;
  for (const auto& [at, slots] : further) calls.push_back(call_about_lock(groups_[at], Part::Step::kTryLock, slots));
  co_await job.at_nodes(calls, std::min(step_patience(), job.worker.config().router_max_wait));
  Call* call = calls.data();
  for (const auto& [at, slots] : further) {
    Group& group = groups_[at];
    const bool is_busy = resp::text_of(call->reply) == commands::kLockBusy;
    if (is_busy && waits && is_good()) {
      if (group.slots.size() == slots.size()) forget_lock(group);
      *call = call_about_lock(group, Part::Step::kFirstLock, slots);
      co_await job.at_node(*call, kFirstWait * (1 << std::min(conflicts_, kMostConflicts)) +
                                      Millis(job.jobs.random().below(kFirstWait.count())));
    }
    if (is_busy && !call->ok()) repeat(Cause::kConflict, commands::kLockBusy);
    call->ok() ? take_grant(group, *call) : note_failure(*call);
    group.to_copy.clear();
    ++call;
  }
  if (is_good() || cause_ != Cause::kConflict || ++conflicts_ < kMostConflicts) co_return;
  // Its keys differ each time, so only the locks of all slots let it end.
  wants_all_ = true;
}

bool Span::can_lock_all() const {
  const RouteTable& routes = job.worker.routes();
  return !routes.has_other_server && job.view().slots->assigned == kSlotCount &&
         std::ranges::all_of(routes.shard_slots, [&](Slot slot) { return is_reachable(*job.view().owner_of(slot)); });
}

// A wait would be out of order here, so the attempt only tries.
Steps Span::extend_to_all() {
  if (!is_good() || holds_all()) co_return;
  wants_all_ = true;
  ++extensions_;
  for (const Slot slot : job.worker.routes().shard_slots) {
    const std::optional<size_t> at = group_at_owner(slot);
    if (!at) co_return;
    if (!groups_[*at].slots.empty()) continue;
    groups_[*at].slots.push_back(slot);
    group_of_[slot] = *at;
  }
  std::vector<Call> calls;
  for (Group& group : groups_) {
    group.to_copy.clear();
    calls.push_back(call_about_lock(group, Part::Step::kTryLock, std::span(group.slots).first(1)));
  }
  co_await job.at_nodes(calls, std::min(step_patience(), job.worker.config().router_max_wait));
  for (size_t i = 0; i < calls.size(); ++i) {
    if (resp::text_of(calls[i].reply) == commands::kLockBusy) repeat(Cause::kConflict, commands::kLockBusy);
    calls[i].ok() ? take_grant(groups_[i], calls[i]) : note_failure(calls[i]);
  }
  if (!covers_wanted_slots()) repeat(Cause::kLockLost, kSlotsUncovered);
}

}  // namespace guccho::runtime
