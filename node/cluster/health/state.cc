// Is the cluster served, as seen from this node? Coverage, majority, and the waits after a start or a partition.
#include "node/cluster/health/state.h"

#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/incarnations/incarnations.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

// After a start as a primary, the cluster has this long to tell it that it was replaced (Redis' number). One that was
// elected since knows better: a majority has just agreed to it.
constexpr Millis kWritableDelay{2000};
// After a partition: T, within these bounds (Redis' numbers).
constexpr Millis kMinRejoin{500};
constexpr Millis kMaxRejoin{5000};

}  // namespace

DownReason Availability::judge() {
  // Without slot owners at all there is nothing to serve, as in Redis. Looked at first: the wait after a partition is
  // due whatever else was wrong meanwhile.
  const bool minority = !voters_->census().meets_every_majority;
  // While nobody owned slots there was nothing to be replaced in: a cluster that is just formed serves at once.
  if (minority && voters_->census().has_voters) service_.minority_since = now();
  if (!copy_->is_loaded()) return DownReason::kLoading;
  if (incarnations_->is_duplicate()) return DownReason::kDuplicate;
  if (recovery_->is_awaiting_takeover()) return DownReason::kAwaitingTakeover;
  if (recovery_->is_asking_replicas()) return DownReason::kAskingReplicas;
  if (config_.require_full_coverage && (slots_->assigned() < kSlotCount || voters_->census().slots_fail > 0))
    return DownReason::kUncovered;
  return minority ? DownReason::kMinority : DownReason::kNone;
}

// A primary that was away waits before it serves: the others may have replaced it and their news is on its way.
bool Availability::must_wait() {
  if (!self_->is_primary() || service_.state_ok) return false;
  if (nodes_->size() == 1) service_.started_as_primary = false;  // there are no others
  if (const Instant until = *step_->started + kWritableDelay; service_.started_as_primary && now() < until) {
    step_->wake_at(until);
    return true;
  }
  if (!service_.minority_since) return false;
  const Instant until = *service_.minority_since + std::clamp(config_.node_timeout, kMinRejoin, kMaxRejoin);
  if (now() < until) {
    step_->wake_at(until);
    return true;
  }
  return false;
}

void Availability::update() {
  if (step_->changes.urgency() == Urgency::kNow || !voters_->census().counted_at ||
      now() - *voters_->census().counted_at >= nodes_->pace())
    voters_->update_census();
  DownReason reason = judge();
  if (reason == DownReason::kNone && must_wait()) reason = DownReason::kRejoining;
  if (reason != service_.down_reason) {
    service_.down_reason = reason;
    step_->changed(Urgency::kNow);
  }
  const bool ok = reason == DownReason::kNone;
  if (ok && is_slot_owner(*self_) && !service_.absence.active && !failures_->has_just_resumed())
    service_.served_until = now();
  if (ok == service_.state_ok) return;
  service_.state_ok = ok;
  step_->changed(Urgency::kNow);
  step_->notice(fmt::format("Cluster state changed: {}", ok ? "ok" : "fail"));
}

}  // namespace guccho::cluster
