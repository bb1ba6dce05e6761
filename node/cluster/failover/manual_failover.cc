// Runs a planned failover: the primary pauses its writes, and the replica catches up before it asks for votes.
#include "node/cluster/failover/manual_failover.h"

#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/election/election.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/invariant.h"
#include "node/cluster/links/links.h"
#include "node/cluster/recovery/recovery.h"

namespace guccho::cluster {
namespace {

bool tells_pause(const bus::Header& h) {
  return (h.message_flags & bus::kMessagePaused) != 0;
}

uint32_t incarnation_in(const bus::Header& h) {
  return h.own ? h.own->incarnation : 0;
}

}  // namespace

void ManualFailover::enter(State state) {
  state_ = std::move(state);
  until_ = now() + config_.manual_failover_timeout;
  accepts_loss_ = false;
  catch_up_until_.reset();
  paused_process_.reset();
}

void ManualFailover::begin(State state) {
  end();
  enter(std::move(state));
  step_->wake_at(until_);
}

void ManualFailover::end() {
  if (!is_running()) return;
  if (is_paused()) step_->emit(ResumeWrites{});
  enter(Idle{});
  step_->changed(Urgency::kNow);
}

void ManualFailover::end_if_overdue() {
  if (!is_running() || now() < until_) return;
  step_->log(LogLevel::kWarning, "Manual failover timed out.");
  end();
}

// Pauses this primary's writes, so that the replica `sender` can catch up and take over. A request during a pause
// extends that pause, since an earlier replica may be standing with the offset that it was told is final.
void ManualFailover::on_pause_request(const Node& sender, const bus::Header& h) {
  if (!self_->is_primary() || sender.primary != self_ || recovery_->is_awaiting_takeover() ||
      recovery_->is_asking_replicas())
    return;
  end_if_overdue();
  if (!is_paused()) {
    enter(Paused{});
    until_ = now();
  }
  std::get<Paused>(state_).replicas.insert(sender.id);
  // The pause lasts a tenth longer than the replica may stand. That covers the drift of their clocks, and leaves time
  // for the news of a late win.
  const Millis asked = h.own && h.own->pause_ms != 0 ? Millis(h.own->pause_ms) : config_.manual_failover_timeout;
  until_ = std::max<Instant>(until_, now() + asked + asked / 10);
  step_->wake_at(until_);
  // If the failover times out, tick() resumes the writes. The worker threads, which run the clients' commands, also get
  // a limit of their own: after twice that time, they resume without being told.
  step_->emit(PauseWrites{until_ + (until_ - now())});
  step_->changed(Urgency::kNow);
  step_->log(LogLevel::kWarning, fmt::format("Manual failover requested by replica {}.", sender.id.view()));
}

bool ManualFailover::is_paused_for(const Node& replica) const {
  const auto* paused = std::get_if<Paused>(&state_);
  return paused != nullptr && paused->has_final_offset && paused->replicas.contains(replica.id);
}

// The primary reads the messages of one link in order. So its answer to a later PING shows that it has read the
// request.
void ManualFailover::ask_for_pause() {
  const Node& primary = *self_->primary;
  bus::Message request{links_->make_header(bus::MessageType::kManualFailoverStart, &primary), bus::EmptyBody()};
  request.header.own->pause_ms = static_cast<uint32_t>(std::chrono::ceil<Millis>(until_ - now()).count());
  links_->send_message(primary, std::move(request));
  pings_[primary].ask_anew();
}

void ManualFailover::on_link_open(const Node& peer) {
  pings_[peer].note_new_link();
  // The request may have been lost with the old link.
  if (&peer == self_->primary && std::holds_alternative<AwaitingPause>(state_) && now() < until_) ask_for_pause();
}

void ManualFailover::on_header(const Node& sender, const bus::Header& h) {
  if (&sender != self_->primary) return;
  if (paused_process_ && *paused_process_ != incarnation_in(h)) {
    step_->log(LogLevel::kWarning, "Manual failover: the primary has restarted, which has ended its pause.");
    election_->cancel();
    end();
  }
  const auto [known, process] = std::exchange(primary_process_, {sender.id, incarnation_in(h)});
  if (known == sender.id && process != incarnation_in(h) && !h.cluster_ok && !h.primary) on_primary_restart();
  if (!tells_pause(h)) return;
  // The offset can still grow, because a paused primary keeps sending PINGs in its replication stream.
  if (auto* catching_up = std::get_if<CatchingUp>(&state_))
    catching_up->final_offset = std::max(catching_up->final_offset, h.offset);
  // This message may be about an earlier pause, which can end at any time. So ask again.
  if (std::holds_alternative<AwaitingPause>(state_) && h.type == bus::MessageType::kPing) gossip_->send_ping(sender);
}

// Records the offset that this replica must reach.
void ManualFailover::on_pong(const Node& sender, const bus::Header& h) {
  pings_[sender].note_pong();
  if (&sender != self_->primary || !std::holds_alternative<AwaitingPause>(state_)) return;
  if (!tells_pause(h) || !pings_[sender].has_answered()) return;
  state_ = CatchingUp{h.offset};
  paused_process_ = incarnation_in(h);
  step_->notice(fmt::format("Manual failover: the primary has paused its writes at offset {}", h.offset.value));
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
  end_if_overdue();
  if (!is_running()) return;
  step_->wake_at(until_);
  for (const Node* replica : self_->replicas) {
    if (is_paused_for(*replica)) gossip_->send_ping(*replica);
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
