// Manual failover: the primary stops writes, its replica catches up to the last byte, and is elected with FORCEACK.
#include "node/cluster/roles/manual_failover.h"

#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/state/service_state.h"

namespace guccho::cluster {

// Offsets of two primaries cannot be compared: one that was just attached here has the offset of its former one's
// stream (or of its own, as a primary) until its sync has ended. As in Redis, more than the primary has is not it
// either.
bool ManualFailovers::has_all_of_primary(ReplOffset offset) const {
  return copy_->replication().link_up && self_->primary != nullptr && copy_->held().source == self_->primary->id &&
         copy_->replication().offset == offset && !copy_->replication().diverged;
}

void ManualFailovers::begin() {
  end();
  manual_.until = now() + config_.manual_failover_timeout;
  step_->wake_at(*manual_.until);
}

// As the primary. Writes are held back for twice the time, so that a winner's announcement finds none accepted.
void ManualFailovers::on_manual_start(const Node& sender) {
  if (!self_->is_primary() || sender.primary != self_ || recovery_->is_awaiting_takeover() ||
      recovery_->is_asking_replicas())
    return;
  begin();
  manual_.replica = sender.id;
  step_->emit(PauseWrites{.until = now() + config_.manual_failover_timeout * 2});
  step_->changed(Urgency::kNow);
  step_->log(LogLevel::kWarning, fmt::format("Manual failover requested by replica {}.", sender.id.view()));
}

// As the replica: the primary's offset is final, but for PINGs in its stream, which it tells of too.
void ManualFailovers::on_paused_primary(ReplOffset offset) {
  if (!manual_.until || manual_.may_start) return;
  if (manual_.primary_offset) {
    manual_.primary_offset = std::max(*manual_.primary_offset, offset);
    return;
  }
  manual_.primary_offset = offset;
  step_->notice(fmt::format("Manual failover: the primary has paused its writes at offset {}", offset.value));
}

void ManualFailovers::tick() {
  ManualFailover& m = manual_;
  if (!m.until) return;
  if (now() >= *m.until) {
    step_->log(LogLevel::kWarning, "Manual failover timed out.");
    end();
    return;
  }
  step_->wake_at(*m.until);
  if (self_->is_primary()) {
    // The replica waits for our final offset: tell it as soon as it is known, and again until it acts.
    const Node* replica = nodes_->find(m.replica);
    if (m.writes_stopped && replica != nullptr) gossip_->send_ping(*replica);
    return;
  }
  if (m.may_start || !m.primary_offset) return;
  if (has_all_of_primary(*m.primary_offset)) {
    m.may_start = true;
    step_->notice("Manual failover: this replica has caught up with the paused primary.");
  } else if (m.catches_up_until && now() >= *m.catches_up_until) {
    m.may_start = true;
    step_->notice("The primary has paused, and the rest of its stream does not arrive. The failover can start.");
  }
}

void ManualFailovers::end() {
  if (!manual_.until) return;
  const bool primary_side = !manual_.replica.is_null();
  manual_ = ManualFailover();
  if (primary_side) step_->emit(ResumeWrites{});
  step_->changed(Urgency::kNow);
}

}  // namespace guccho::cluster
