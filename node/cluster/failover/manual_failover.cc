// Runs a planned failover: the primary pauses its writes, and the replica catches up before it asks for votes.
#include "node/cluster/failover/manual_failover.h"

#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/invariant.h"
#include "node/cluster/recovery/recovery.h"

namespace guccho::cluster {

void ManualFailover::enter(State state) {
  state_ = state;
  until_ = now() + config_.manual_failover_timeout;
  accepts_loss_ = false;
  catch_up_until_.reset();
}

void ManualFailover::begin(State state) {
  end();
  enter(state);
  step_->wake_at(until_);
}

void ManualFailover::end() {
  if (!is_running()) return;
  if (is_paused()) step_->emit(ResumeWrites{});
  enter(Idle{});
  step_->changed(Urgency::kNow);
}

// Pauses this primary's writes, so that the replica `sender` can catch up and take over.
void ManualFailover::on_pause_request(const Node& sender) {
  if (!self_->is_primary() || sender.primary != self_ || recovery_->is_awaiting_takeover() ||
      recovery_->is_asking_replicas())
    return;
  begin(Paused{sender.id});
  // If the failover times out, tick() resumes the writes. The worker threads, which run the clients' commands, also get
  // a limit of their own: after twice the timeout, they resume without being told.
  step_->emit(PauseWrites{now() + config_.manual_failover_timeout * 2});
  step_->changed(Urgency::kNow);
  step_->log(LogLevel::kWarning, fmt::format("Manual failover requested by replica {}.", sender.id.view()));
}

// Records the offset that this replica must reach. The offset can still grow, because a paused primary keeps sending
// PINGs in its replication stream.
void ManualFailover::on_paused_primary(ReplOffset offset) {
  if (auto* catching_up = std::get_if<CatchingUp>(&state_))
    catching_up->final_offset = std::max(catching_up->final_offset, offset);
  if (!std::holds_alternative<AwaitingPause>(state_)) return;
  state_ = CatchingUp{offset};
  step_->notice(fmt::format("Manual failover: the primary has paused its writes at offset {}", offset.value));
}

// True if this replica has applied its primary's stream up to `final_offset`. The data must come from this primary:
// until the first sync ends, the replica's offset belongs to another stream and cannot be compared.
bool ManualFailover::has_all_writes(ReplOffset final_offset) const {
  const ReplicationStatus& status = copy_->replication();
  return status.link_up && self_->primary != nullptr && copy_->held().source == self_->primary->id &&
         status.offset == final_offset && !status.diverged;
}

void ManualFailover::on_event(const ReplicationStatus& e) {
  if (is_paused() && e.writes_stopped) std::get<Paused>(state_).has_final_offset = true;
  tick();
}

void ManualFailover::tick() {
  if (!is_running()) return;
  if (now() >= until_) {
    step_->log(LogLevel::kWarning, "Manual failover timed out.");
    return end();
  }
  step_->wake_at(until_);
  if (has_final_offset()) {
    if (const Node* replica = nodes_->find(std::get<Paused>(state_).replica)) gossip_->send_ping(*replica);
  }
  const auto* catching_up = std::get_if<CatchingUp>(&state_);
  if (catching_up == nullptr) return;
  if (has_all_writes(catching_up->final_offset)) {
    state_ = Standing{};
    step_->notice("Manual failover: this replica has caught up with the paused primary.");
  } else if (catch_up_until_ && now() >= *catch_up_until_) {
    state_ = Standing{};
    step_->notice("The primary has paused, and the rest of its stream does not arrive. The failover can start.");
  }
}

void ManualFailover::audit() const {
  require(!is_running() || is_paused() == self_->is_primary(), "only a primary pauses, and only a replica takes over");
  require(step_->view->writes_paused == is_paused(), "the workers know of a pause");
}

}  // namespace guccho::cluster
