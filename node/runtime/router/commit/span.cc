// What a transaction needs, and the order of its attempts.
#include "node/runtime/router/commit/span.h"

#include <algorithm>

#include "node/commands/scripts/scripting.h"
#include "node/runtime/router/commit/attempt.h"

namespace guccho::runtime {

namespace {

using Cause = Ending::Cause;

// Each command of these depends on the reply to the last one.
bool gains_from_copies(const commands::CommandSpec& spec) {
  using enum commands::Spanning;
  return commands::is_script_call(spec) || spec.split_move != nullptr ||
         std::ranges::contains(std::array{kValue, kPop, kCombine, kIntersect, kSubtract}, spec.spanning);
}

Steps make_attempt(Span& span, Attempt::Way way, const Span::Body& body) {
  span.job.outlives_client |= way != Attempt::Way::kUnlocked;
  span.ending = {};
  Attempt attempt(span, way);
  co_await attempt.run(body);
}

}  // namespace

void Span::need(Slot slot, SlotNeed more) {
  SlotNeed& known = needs.slots[slot];
  known = {.need = std::max(known.need, more.need), .stored_bytes = known.stored_bytes + more.stored_bytes};
}

void Span::need(const commands::CommandSpec& spec, Words args) {
  std::vector<commands::KeyPosition> keys;
  const uint32_t flags = job.uses.script_inspector.effective_flags(spec, args);
  const bool stores = (flags & commands::kDenyOom) != 0 && !commands::is_script_call(spec);
  if (!spec.keys.empty()) commands::find_keys(spec, args, keys);
  for (size_t i = 0; i < keys.size(); ++i) {
    const bool only_read = (keys[i].flags & commands::kKeyRO) != 0 && spec.group != "stream" && has_effect(flags);
    SlotNeed one{.need = commands::need_of(only_read ? uint32_t{commands::kMayReplicate} : flags)};
    // A key's values follow it.
    const size_t end = i + 1 < keys.size() ? keys[i + 1].index : args.size();
    for (size_t at = keys[i].index; stores && at < end; ++at) one.stored_bytes += args[at].size();
    need(key_slot(args[keys[i].index]), one);
  }
  // Any lock serves for a message, but it must allow effects.
  if (keys.empty() && (has_effect(flags) || reads_all_keys(spec) || gains_from_copies(spec)))
    need(job.command().slot, {.need = commands::need_of(flags)});
  needs.wants_all |= clears_all_keys(spec) || (reads_all_keys(spec) && isolates_commands(job.worker));
  if (!gains_from_copies(spec)) return;
  needs.predicts = true;
  for (const commands::KeyPosition& key : keys) needs.copied_keys.emplace_back(args[key.index]);
}

void Span::note_writes() const {
  for (const uint32_t node : ending.wrote_at) job.note_write_at(node);
  if (ending.has_lost_finish && job.client != nullptr) job.client->routed.lost_writes = true;
}

Steps Span::run(const Body& body) {
  constexpr uint32_t kMostAttempts = 16;
  bool takes_locks = true;
  if (kind != Kind::kWatched && !end_turn && !needs.predicts && !needs.wants_all &&
      shared.owners.favours_at_once(needs.slots.size())) {
    co_await make_attempt(*this, Attempt::Way::kAtOnce, body);
    // Another try would meet the same conflict, if it may wait for no slot.
    takes_locks =
        ending.state == Ending::State::kRepeat && !(ending.is_for(Cause::kConflict) && awaited && awaited->empty());
  }
  for (uint32_t failures = 0; takes_locks;) {
    co_await make_attempt(*this, Attempt::Way::kLocked, body);
    if (ending.state != Ending::State::kRepeat || kind != Kind::kRepeatable) break;
    // Conflicts end by themselves, since a later attempt locks all slots.
    if (ending.cause != Cause::kConflict) ++failures;
    if (job.is_abandoned() || failures == kMostAttempts) {
      ending.fail(ending.cause,
                  "TRYAGAIN The transaction over several primaries was undone again and again, and nothing was "
                  "written. The last reason: " +
                      ending.error);
      break;
    }
    job.renew_deadline();
    if (ending.cause == Cause::kLockLost && failures > 1) co_await job.sleep();
  }
  job.outlives_client = false;
}

Steps Span::run_unlocked(const Body& body) {
  return make_attempt(*this, Attempt::Way::kUnlocked, body);
}

}  // namespace guccho::runtime
