// How an attempt that holds locks gets further ones.
#include <algorithm>

#include "node/runtime/router/commit/held_locks.h"

namespace guccho::runtime {

// Adds the owner if it has no lock. Returns nullopt after ending the attempt.
std::optional<size_t> HeldLocks::index_for_further(Slot slot) {
  const cluster::NodeView* node = Route(slot).next_node(job_.view());
  if (node != nullptr && !job_.worker.routes().has_other_server) {
    const auto found = std::ranges::find(owners, node->id, &Owner::node);
    if (found != owners.end()) return found - owners.begin();
    if (!holds_all()) {
      const Part::Need kept = std::min(owners.front().need, Part::Need::kKeep);
      owners.push_back({.slots = {}, .node = node->id, .shard = node->shard_id, .need = kept});
      return owners.size() - 1;
    }
  }
  ending_.repeat(Ending::Cause::kLockLost, Route(slot).failure(job_.view()));
  return std::nullopt;
}

// These locks are out of order, so a wait could be part of a cycle. It is short, and longer after each conflict.
Steps HeldLocks::lock_further(bool may_wait) {
  constexpr Millis kFirstWait{40};
  std::vector<Owner*> asked;
  std::vector<Call> calls;
  for (Owner& owner : owners) {
    if (owner.further.empty()) continue;
    asked.push_back(&owner);
    calls.push_back(call_about_lock(owner, Part::Step::kTryLock, owner.further));
  }
  const Millis patience = extensions_ == 0 ? locks::Acquisition::kFirstPatience : step_patience(false).for_silence;
  co_await job_.at_nodes(calls, std::min(patience, job_.worker.config().router_max_wait));
  for (size_t i = 0; i < calls.size(); ++i) {
    Owner& owner = *asked[i];
    Call& call = calls[i];
    const bool is_busy = call.fault == Fault::kLockBusy;
    if (is_busy && owner.slots.empty()) forget(owner);
    if (is_busy && may_wait && ending_.is_good()) {
      call = call_about_lock(owner, Part::Step::kFirstLock, owner.further);
      co_await job_.at_node(call, kFirstWait * (1 << std::min(span_.setbacks.conflicts, kMostConflicts)) +
                                      Millis(job_.jobs.random().below(kFirstWait.count())));
    }
    if (is_busy && !call.ok()) ending_.repeat(Ending::Cause::kConflict, commands::kLockBusy);
    call.ok() ? take_grant(owner, call) : note_failure(call);
    owner.slots.append_range(std::exchange(owner.further, {}));
    owner.to_copy.clear();
  }
}

Steps HeldLocks::extend(Words keys) {
  constexpr uint32_t kYoungExtensions = 8;
  if (!ending_.is_good()) co_return;
  const Part::Need kept = std::min(owners.front().need, Part::Need::kKeep);
  bool has_further = false;
  for (Owner& owner : owners) owner.to_copy.clear();
  for (const std::string_view key : keys) {
    const Slot slot = key_slot(key);
    if (holds(slot)) continue;
    if (!holds_all()) span_.need(slot, {.need = kept});
    const std::optional<size_t> at = index_for_further(slot);
    if (!at) co_return;
    index_of_[slot] = *at;
    if (holds_all()) continue;  // the owner locks the slot when a step uses it
    owners[*at].further.push_back(slot);
    if (copies) owners[*at].to_copy.emplace_back(key);
    has_further = true;
  }
  if (!has_further) co_return;
  // A young attempt rather begins again.
  co_await lock_further(++extensions_ > kYoungExtensions || span_.setbacks.conflicts > 1 ||
                        span_.kind == Span::Kind::kWatched);
  // If its keys differ each time, only the locks of all slots let it end.
  if (ending_.is_for(Ending::Cause::kConflict)) span_.needs.wants_all |= ++span_.setbacks.conflicts >= kMostConflicts;
}

bool HeldLocks::can_lock_all() const {
  const RouteTable& routes = job_.worker.routes();
  return !routes.has_other_server && job_.view().slots->assigned == kSlotCount &&
         std::ranges::all_of(routes.shard_slots, [&](Slot slot) { return is_reachable(*job_.view().owner_of(slot)); });
}

Steps HeldLocks::extend_to_all() {
  if (!ending_.is_good() || holds_all()) co_return;
  span_.needs.wants_all = true;
  ++extensions_;
  for (const Slot slot : job_.worker.routes().shard_slots) {
    const std::optional<size_t> at = index_for_further(slot);
    if (!at) co_return;
    if (!owners[*at].slots.empty()) continue;
    owners[*at].further = {slot};
    index_of_[slot] = *at;
  }
  for (Owner& owner : owners) {
    owner.to_copy.clear();
    if (owner.further.empty()) owner.further = {owner.slots.front()};
  }
  co_await lock_further(false);
  if (!covers_wanted_slots()) ending_.repeat(Ending::Cause::kLockLost, kSlotsUncovered);
}

}  // namespace guccho::runtime
