// Messages on their way in: who sent it, what its header says, and which rule its body goes to.
#include "node/cluster/dispatch/packet.h"

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/availability/availability.h"
#include "node/cluster/dispatch/claim_messages.h"
#include "node/cluster/dispatch/gossip.h"
#include "node/cluster/election/election.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/incarnations/incarnations.h"
#include "node/cluster/links/links.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/reelection/reelection.h"
#include "node/cluster/roles/roles.h"
#include "node/cluster/step_down/step_down.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

using bus::MessageType;

bool is_heartbeat(MessageType t) {
  return t == MessageType::kPing || t == MessageType::kPong || t == MessageType::kMeet;
}

}  // namespace

// What every message of a known node says about it.
void Packets::learn_from_header(const Node& sender, const bus::Header& h) {
  failures_->on_header(sender, h);
  membership_->on_header(sender, h);
  slots_->observe_epochs(sender, h);
  if (&sender == self_->primary && (h.message_flags & bus::kMessagePaused) != 0)
    manual_failover_->on_paused_primary(h.offset);
}

void Packets::on_heartbeat(const MessageReceived& e) {
  const bus::Message& m = *e.message;
  const bus::Header& h = m.header;
  const auto& body = std::get<bus::PingBody>(m.body);
  // Without an answer the sender's handshake ends too.
  if (!membership_->admits_heartbeat(e)) return;
  const Node* sender = nodes_->find(h.sender);
  if (sender != nullptr && (sender->in_handshake() || sender == self_)) sender = nullptr;
  const bool is_first_answer = sender != nullptr && !failures_->has_answered(*sender) && h.type == MessageType::kPong;
  if (sender != nullptr) {
    const bool outdated = !slots_->screen_heartbeat(*sender, h);
    learn_from_header(*sender, h);
    if (h.type == MessageType::kPing) {
      membership_->on_ping(*sender, e);
      failures_->on_ping(*sender, e.link);
    }
    if (h.type == MessageType::kPong && e.link == links_->link_of(*sender)) {
      availability_->on_pong(*sender, h);
      links_->offer_light_frames(*sender);
      if (membership_->may_not_know_us(*sender)) nodes_->touch(*sender);
      failures_->on_pong(*sender);
    }
    if (!outdated) {
      roles_->on_heartbeat(*sender, h);
      slots_->on_heartbeat(*sender, h);
      close_votes(*sender, h);
      slots_->resolve_collision(*sender, h.config_epoch);
    }
    intake_.on_extensions(*sender, body.extensions);
  }
  // A MEET is trusted even from a stranger: an administrator's order made it. After the extensions, so that what the
  // sender was told to forget is not learnt back from it.
  if (sender = nodes_->find(h.sender); sender != nullptr && (sender->in_handshake() || sender == self_))
    sender = nullptr;
  if (sender != nullptr || h.type == MessageType::kMeet) intake_.on_gossip(sender, body);
  if (sender != nullptr) gossip_->on_heartbeat(*sender, m);
  // The first PING had no history. A restarted primary must hear that before this replica syncs.
  if (is_first_answer && sender != nullptr && sender == self_->primary && sender->version.knows_histories()) {
    gossip_->send_ping(*sender);
  }
  // Answered last, so that the answer says what we have just learnt.
  if (h.type == MessageType::kPong) return;
  // A stranger's PING only asks who is here.
  const bool stranger = sender == nullptr && h.type == MessageType::kPing;
  if (stranger) membership_->on_strangers_ping(h);
  stranger ? gossip_->send_greeting(e.link, MessageType::kPong, nullptr) : gossip_->send_pong(e.link, sender, body);
}

void Packets::on_health_note(const Node& sender, const HealthNote& note) {
  switch (note.kind) {
    case HealthNote::Kind::kLateAnswer:
      return failures_->on_late_answer(note);
    case HealthNote::Kind::kNoAnswer:
      return failures_->on_no_answer(sender);
    case HealthNote::Kind::kStalls:
      return step_down_->on_stalls(sender);
    case HealthNote::Kind::kPortFails:
      return step_down_->on_port_fails(note);
    case HealthNote::Kind::kProbePorts:
      return step_down_->on_probe_request(sender, note);
    case HealthNote::Kind::kPortClosed:
      return step_down_->on_port_closed(sender, note);
    case HealthNote::Kind::kPortOpen:
      return in_sync_->on_port_open();
    case HealthNote::Kind::kDuplicateWrote:
      return incarnations_->on_duplicate_wrote(note);
  }
}

void Packets::on_event(const MessageReceived& e) {
  const bus::Header& h = e.message->header;
  const auto type = static_cast<size_t>(h.type);
  if (type < step_->stats.received.size()) ++step_->stats.received[type];
  step_->changed(Urgency::kRefresh);
  const Node* sender = nodes_->find(h.sender);
  const bool is_member = sender != nullptr && sender != self_ && !sender->in_handshake();
  if (is_member && !incarnations_->admits_process(*sender, e)) return;
  if (is_member && e.link != links_->link_of(*sender)) failures_->note_inbound(*sender);
  if (is_heartbeat(h.type)) {
    on_heartbeat(e);
    return;
  }
  if (!is_member) {
    step_->count("guccho_cluster_bus_unknown_sender_total");
    return;
  }
  if (h.type == MessageType::kAlive) {
    failures_->on_sign_of_life(*sender);
    links_->renew(*sender);
    return;
  }
  if (e.link != links_->link_of(*sender)) failures_->on_other_message(*sender, e.link);
  slots_->on_other_message(*sender, h);
  learn_from_header(*sender, h);
  switch (h.type) {
    case MessageType::kFail:
      failures_->on_fail_message(*sender, std::get<bus::FailBody>(e.message->body).failed);
      break;
    case MessageType::kFailoverAuthRequest:
      election_->on_vote_request(*sender, *e.message);
      break;
    case MessageType::kFailoverAuthAck:
      election_->on_vote(*sender, *e.message);
      break;
    case MessageType::kManualFailoverStart:
      manual_failover_->on_pause_request(*sender);
      break;
    case MessageType::kUpdate:
      slots_->on_update(std::get<bus::UpdateBody>(e.message->body));
      break;
    case MessageType::kPublish:
    case MessageType::kPublishShard:
      links_->on_publish(*e.message);
      break;
    case MessageType::kElectorate:
      voters_->on_ballot(*sender, std::get<bus::ElectorateBody>(e.message->body));
      break;
    case MessageType::kClaim:
      claim_messages_.on_claim_message(*sender, *e.message);
      break;
    case MessageType::kModule:
      moves_->on_news(*sender, std::get<bus::ModuleBody>(e.message->body));
      if (const auto note = parse_health_note(std::get<bus::ModuleBody>(e.message->body)))
        on_health_note(*sender, *note);
      break;
    case MessageType::kAlive:
    case MessageType::kPing:
    case MessageType::kPong:
    case MessageType::kMeet:
      break;
  }
}

// A heartbeat with the election's epoch left after the election began. If the sender won, its claims have told so.
void Packets::close_votes(const Node& sender, const bus::Header& h) {
  if (h.own && h.own->stands) return;
  acceptor_->close_votes(sender.id, h.current_epoch);
  moves_->close_votes(sender.id, h.current_epoch);
  reelection_->close_votes(sender.id, h.current_epoch);
  in_sync_->close_votes(sender.id, h.current_epoch);
}

}  // namespace guccho::cluster
