// The rules for older locks and decisions.
#include "node/locks/recovery.h"

#include "node/locks/commit.h"

namespace guccho::locks {

Remedy remedy_for(const Lock& lock, Use use, Instant now) {
  const bool is_silent = use == Use::kSilent && now - lock.confirmed >= kLongestSilence;
  const bool is_old = now - lock.since >= (lock.prepared ? kLongestPrepare : kLongestLock);
  if (use != Use::kUnused && use != Use::kFailed && !is_silent && !is_old) return Remedy::kWait;
  return lock.prepared ? Remedy::kAskDecider : Remedy::kEnd;
}

// A coordinator that has lost the reply would take a forgotten commit for an abort, and run the transaction again.
bool may_forget(const Participant::Committed& decision, bool all_finished, Use use, Instant now) {
  return all_finished && (use == Use::kUnused || now - decision.since >= 2 * kLongestQuestion);
}

}  // namespace guccho::locks
