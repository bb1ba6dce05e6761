// Decides when a replica begins a planned failover because its primary cannot serve.
#include "node/cluster/step_down/step_down.h"

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/in_sync/in_sync_replicas.h"

namespace guccho::cluster {
namespace {

constexpr Millis kStepDownPause{30'000};
// To replace a stalling primary, a replica must itself have run without a stall for this many node timeouts.
constexpr int kSteadyTime = 4;

}  // namespace

// Schedules this replica's takeover, two node timeouts later for each sibling that ranks before it. If the primary
// cannot write its data files, adds another node timeout, so that a brief disk failure causes no failover.
void StepDown::plan(Cause cause) {
  if (plan_ || self_->primary == nullptr) return;
  const uint32_t timeouts = (cause == Cause::kFilesFail ? 1 : 0) + 2 * election_->own_rank();
  plan_ = {cause, self_->primary->id, now() + config_.node_timeout * timeouts};
}

void StepDown::on_stalls(const Node& sender) {
  if (&sender == self_->primary) plan(Cause::kStalls);
}

bool StepDown::is_fit_to_take_over(Cause cause) const {
  if (copy_->fitness() != Fitness() || !files_->can_save() || config_.replica_no_failover || in_sync_->is_left_out())
    return false;
  const ReplicationStatus& status = copy_->replication();
  switch (cause) {
    case Cause::kFilesFail:
      return status.link_up && self_->primary->generation.files_fail;
    case Cause::kStalls:
      // Take over only if this replica has no slow disk and no recent stall. Otherwise two nodes on an overloaded
      // machine or disk would pass the role back and forth.
      return status.link_up && files_->disk_delay() == Millis(0) &&
             now() >= failures_->resumed_at() + kSteadyTime * config_.node_timeout;
    case Cause::kPortClosed:
      return copy_->is_loaded() && !status.diverged && !status.full_sync && election_->has_fresh_copy();
  }
  return false;
}

void StepDown::take_over(Cause cause) {
  constexpr const char* kByCause[] = {
      "PrimaryCannotWrite: the primary cannot write its data files, so this replica takes over.",
      "PrimaryStalls: the primary cannot serve for most of the time, so this replica takes over.",
      "PrimaryPortClosed: a majority cannot connect to the primary's port, so this replica takes over."};
  last_asked_ = self_->primary->id;
  pause_until_ = now() + kStepDownPause;
  if (cause == Cause::kStalls) step_->mark(Mark::kStallsRelieved);
  step_->log(LogLevel::kWarning, kByCause[std::to_underlying(cause)]);
  // If the port is closed, wait only briefly for the primary's last writes. Replication uses that port too, so the
  // writes may never arrive.
  if (manual_failover_->handle(request::Failover()) && cause == Cause::kPortClosed)
    manual_failover_->limit_catch_up(now() + config_.node_timeout / 4);
}

void StepDown::review() {
  const Node* primary = self_->primary;
  if (primary == nullptr || !primary->owns_slots() || primary->failed()) return plan_.reset();
  if (primary->generation.files_fail) plan(Cause::kFilesFail);
  if (!plan_) return;
  if (plan_->primary != primary->id || !is_fit_to_take_over(plan_->cause)) return plan_.reset();
  if (now() < plan_->due) return;
  const Cause cause = std::exchange(plan_, std::nullopt)->cause;
  if (!manual_failover_->is_running() && (last_asked_ != primary->id || now() >= pause_until_)) take_over(cause);
}

}  // namespace guccho::cluster
