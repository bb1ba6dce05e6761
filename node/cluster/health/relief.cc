// A replica takes the role from a primary that answers on the bus but cannot serve. It uses a manual failover, so the
// primary stops its writes first. See docs/internals/health.md.
#include "node/cluster/health/relief.h"

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/decisions/failovers.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/queries/copy_age.h"
#include "node/cluster/queries/siblings.h"
#include "node/cluster/state/service_state.h"

namespace guccho::cluster {
namespace {

constexpr Millis kReliefPause{30'000};
// In node timeouts: for how long a replica must have run without a stall of its own.
constexpr int kSteadyTime = 4;

const char* describe(ReliefCause cause) {
  switch (cause) {
    case ReliefCause::kFilesFail:
      return "PrimaryCannotWrite: the primary cannot write its data files, so this replica takes over.";
    case ReliefCause::kStalls:
      return "PrimaryStalls: the primary cannot serve for most of the time, so this replica takes over.";
    case ReliefCause::kPortClosed:
      return "PrimaryPortClosed: a majority cannot connect to the primary's port, so this replica takes over.";
  }
  return "";
}

}  // namespace

// The siblings try in the order of their rank.
Micros Reliefs::turn_of_replica() const {
  return config_.node_timeout * 2 * siblings_.own_rank();
}

bool Reliefs::is_fit_to_relieve(ReliefCause cause) const {
  if (copy_->fitness() != Fitness() || !files_->can_save() || config_.replica_no_failover || in_sync_->is_left_out())
    return false;
  switch (cause) {
    case ReliefCause::kFilesFail:
      return copy_->replication().link_up;
    case ReliefCause::kStalls:
      // On an overloaded machine or disk the two nodes would pass the role back and forth.
      return copy_->replication().link_up && files_->disk_delay() == Millis(0) &&
             now() >= failures_->resumed_at() + kSteadyTime * config_.node_timeout;
    case ReliefCause::kPortClosed:
      return copy_->is_loaded() && !copy_->replication().diverged && !copy_->replication().full_sync &&
             copy_age_.data_too_old() == nullptr;
  }
  return false;
}

void Reliefs::offer(ReliefCause cause) {
  if (relief_ || self_->primary == nullptr) return;
  // A short failure of the files costs no failover.
  const Micros grace = cause == ReliefCause::kFilesFail ? config_.node_timeout : Millis(0);
  relief_ = {.cause = cause, .primary = self_->primary->id, .due = now() + grace + turn_of_replica()};
}

void Reliefs::review() {
  const Node* primary = self_->primary;
  if (primary == nullptr || !primary->owns_slots() || primary->failed()) return relief_.reset();
  if (primary->generation.files_fail) offer(ReliefCause::kFilesFail);
  if (!relief_) return;
  const ReliefCause cause = relief_->cause;
  const bool has_ended = cause == ReliefCause::kFilesFail && !primary->generation.files_fail;
  if (has_ended || relief_->primary != primary->id || !is_fit_to_relieve(cause)) return relief_.reset();
  if (now() < relief_->due) return;
  const Relief due = *std::exchange(relief_, std::nullopt);
  if (manual_.until || (last_relief_ && last_relief_->primary == due.primary && now() < last_relief_->due)) return;
  last_relief_ = {.cause = cause, .primary = due.primary, .due = now() + kReliefPause};
  if (cause == ReliefCause::kStalls) step_->mark(Mark::kStallsRelieved);
  step_->log(LogLevel::kWarning, describe(cause));
  // The replication link uses the closed port, so the primary's last writes may never arrive.
  if (failovers_.request_failover({}) && cause == ReliefCause::kPortClosed)
    manual_.catches_up_until = now() + config_.node_timeout / 4;
}

}  // namespace guccho::cluster
