// Messages on their way in: who sent it, what its header says, and which rule its body goes to.
#include <fmt/core.h>

#include "node/cluster/rules.h"

namespace guccho::cluster {

namespace {

using bus::MessageType;

bool is_heartbeat(MessageType t) {
  return t == MessageType::kPing || t == MessageType::kPong || t == MessageType::kMeet;
}

// What every message of a known node says about it.
void learn_from_header(Core& c, Node& sender, const bus::Header& h) {
  if (h.cluster_ok && !h.primary) note_serving(c, sender);
  sender.heard = c.now;
  if ((h.message_flags & bus::kMessageExtensions) != 0) sender.takes_extensions = true;
  const PeerVersion version = sender_version(h);
  if (std::exchange(sender.version, version) != version) c.changed(Urgency::kTick);
  // After its restart a node may not know yet that we would understand it: what it said before holds.
  const bus::OwnHeader own = h.own.value_or(bus::OwnHeader());
  if (sender.own != own && (own.meant || !h.own)) {
    sender.own = own;
    c.changed(Urgency::kTick);  // whether its reach counts (state.cc)
  }
  observe_epochs(c, sender, h);
  if (sender.offset != h.offset) {
    sender.offset = h.offset;
    c.changed(Urgency::kRefresh);
  }
  if (((sender.flags ^ h.flags) & bus::kFlagNoFailover) != 0) {
    sender.flags ^= bus::kFlagNoFailover;
    c.changed(Urgency::kTick);
  }
  if (&sender == c.self->primary && (h.message_flags & bus::kMessagePaused) != 0) on_paused_primary(c, h.offset);
}

// Said by a replica before it was elected, which others told us of already: nobody has a config epoch above the current
// one that it knows, and a candidate's current epoch is the one that it may win. After an absence, messages of
// different links are read in any order, and this one would take the winner's slots away again.
bool is_from_before_its_election(const Node& sender, const bus::Header& h) {
  if (!h.primary || !sender.is_primary()) return false;
  const bool stands = h.own && h.own->stands;
  return h.current_epoch.value < sender.config_epoch.value + (stands ? 1 : 0);
}

// A slot owner whose volume has returned from a snapshot may call itself a replica of its predecessor. If we believed
// that, its slots would lose their owner, and its shard would have no primary.
bool has_forgotten_its_election(Core& c, Node& sender, const bus::Header& h) {
  if (!h.primary || !sender.owns_slots() || h.config_epoch > sender.config_epoch) return false;
  if (!sender_version(h).knows_histories()) return false;
  const Node* named = c.find(*h.primary);
  return (named != nullptr && named->primary == &sender) || (h.slots != nullptr && h.slots->intersects(*c.slots.of(sender)));
}

// The same volume may also be older than the primary's last slot move. A late heartbeat only causes a needless UPDATE.
bool has_forgotten_its_epoch(const Node& sender, const bus::Header& h) {
  return !h.primary && sender.owns_slots() && h.config_epoch < sender.config_epoch && sender_version(h).knows_histories();
}

// A primary that was replaced may be heard before its successor. Its header then has the successor's epoch and slots,
// and counts as an UPDATE. Otherwise the slots would have no owner in between, and clients would get CLUSTERDOWN.
void learn_successor(Core& c, const Node& sender, const bus::Header& h) {
  if (!h.primary || !sender.owns_slots() || h.slots == nullptr || h.config_epoch <= sender.config_epoch) return;
  on_update(c, {.config_epoch = h.config_epoch, .node = *h.primary, .slots = h.slots});
}

void measure_round_trip(Core& c, const Node& n) {
  if (!n.ping_sent || *n.ping_sent != n.last_ping) return;  // of a repeated PING we cannot tell which was answered
  const Micros sample = c.now - *n.ping_sent;
  c.round_trip = c.round_trip.count() == 0 ? sample : (c.round_trip * 7 + sample) / 8;
}

void on_pong(Core& c, Node& n) {
  measure_round_trip(c, n);
  n.pong_received = c.now;
  n.ping_sent.reset();
  n.answered_here = true;
  n.is_known_late = false;
  n.only_sends_since.reset();
  if (n.version.knows_healing() && !std::exchange(n.link_light, true)) c.act(UseLightFrames{n.link});
  if (n.met_at && !n.pinged_us) c.nodes.touch(n);
  c.changed(Urgency::kRefresh);
  on_reachable(c, n);
}

// Another node answers at the address we knew for this one. Without an address it is found again by gossip.
void on_stranger_at_address(Core& c, Node& n, const NodeId& stranger) {
  c.log(LogLevel::kDebug,
        fmt::format("PONG contains mismatching sender ID. About node {} having ID {}", n.id.view(), stranger.view()));
  if (n.link_by_name) return c.close_link(n);  // it says nothing about the address that we know
  n.set(bus::kFlagNoAddr);
  n.ip.clear();
  n.port = 0;
  n.other_port = 0;
  n.bus_port = 0;
  n.ports_confirmed = false;
  c.close_link(n);
  c.save_later = true;
  c.changed(Urgency::kTick);
  // Without the suspicion, peers would tell each other the old address again and again.
  on_evidence_of_death(c, n, "another node answers at its address");
}

// Returns false when the message must not be looked at any further.
bool on_link_answer(Core& c, const MessageReceived& e) {
  const bus::Header& h = e.message->header;
  Node* n = c.nodes.at_link(e.link);
  if (n == nullptr) return true;
  if (n->in_handshake()) {
    if (h.type != MessageType::kPong && h.type != MessageType::kMeet && h.type != MessageType::kPing) return false;
    if (!on_handshake_pong(c, *n, e)) return false;
  } else if (n->id != h.sender) {
    on_stranger_at_address(c, *n, h.sender);
    return false;
  }
  return true;
}

void on_heartbeat(Core& c, const MessageReceived& e) {
  const bus::Message& m = *e.message;
  const bus::Header& h = m.header;
  const auto& body = std::get<bus::PingBody>(m.body);
  // Without an answer the sender's handshake ends too.
  if (h.type == MessageType::kMeet && (refuses_meets(c) || !admits(c, h) || is_from_rival_cluster(c, m))) return;
  if (h.type != MessageType::kPong) {
    learn_own_address(c, e);
    if (h.type == MessageType::kMeet) on_meet(c, e);
  }
  if (!on_link_answer(c, e)) return;
  Node* sender = c.find(h.sender);
  if (sender != nullptr && (sender->in_handshake() || sender == c.self)) sender = nullptr;
  const bool is_first_answer = sender != nullptr && !sender->answered_here && h.type == MessageType::kPong;
  if (sender != nullptr) {
    const bool is_rolled_back = has_forgotten_its_election(c, *sender, h);
    if (is_rolled_back || has_forgotten_its_epoch(*sender, h)) send_update(c, *sender, *sender);
    const bool outdated = is_rolled_back || is_from_before_its_election(*sender, h);
    if (!outdated) learn_successor(c, *sender, h);
    learn_from_header(c, *sender, h);
    if (h.type == MessageType::kPing) {
      // The PING may be of its side of a handshake, which it may still give up. With Redis only the time tells.
      const bool late = sender->met_at && c.now - *sender->met_at >= handshake_timeout(c);
      sender->pinged_us |= late && (!h.own || h.own->meant);
      if (std::exchange(sender->forgot_us_until, Instant()) > c.now) c.changed(Urgency::kNow);
      update_address(c, *sender, e);
      on_ping_of_member(c, *sender, e.link);
    }
    if (h.type == MessageType::kPong && e.link == sender->link) {
      on_pong_of_link(*sender, h);
      on_pong(c, *sender);
    }
    if (!outdated) {
      on_role_claim(c, *sender, h);
      on_slot_claims(c, *sender, h);
      close_votes(c, *sender, h);
      resolve_collision(c, *sender, h.config_epoch);
    }
    on_extensions(c, *sender, body.extensions);
  }
  // A MEET is trusted even from a stranger: an administrator's order made it. After the extensions, so that what the
  // sender was told to forget is not learnt back from it.
  if (sender = c.find(h.sender); sender != nullptr && (sender->in_handshake() || sender == c.self)) sender = nullptr;
  if (sender != nullptr || h.type == MessageType::kMeet) on_gossip(c, sender, body);
  if (sender != nullptr) on_flat_heartbeat(c, *sender, m);
  // The first PING had no history. A restarted primary must hear that before this replica syncs.
  if (is_first_answer && sender != nullptr && sender == c.self->primary && sender->version.knows_histories()) {
    send_ping(c, *sender);
  }
  // Answered last, so that the answer says what we have just learnt.
  if (h.type == MessageType::kPong) return;
  // A stranger's PING only asks who is here.
  const bool stranger = sender == nullptr && h.type == MessageType::kPing;
  if (stranger) on_strangers_ping(c, h);
  stranger ? send_greeting(c, e.link, MessageType::kPong, nullptr) : send_pong(c, e.link, sender, body);
}

void on_health_note(Core& c, Node& sender, const HealthNote& note) {
  switch (note.kind) {
    case HealthNote::Kind::kLateAnswer:
      return on_late_answer(c, note);
    case HealthNote::Kind::kNoAnswer:
      return on_no_answer(c, sender);
    case HealthNote::Kind::kStalls:
      return &sender == c.self->primary ? offer_relief(c, ReliefCause::kStalls) : void();
    case HealthNote::Kind::kPortFails:
      return on_port_fails(c, note);
    case HealthNote::Kind::kProbePorts:
      return on_probe_request(c, sender, note);
    case HealthNote::Kind::kPortClosed:
      return on_port_closed(c, sender, note);
  }
}

void on_publish(Core& c, const bus::Message& m) {
  const auto& body = std::get<bus::PublishBody>(m.body);
  c.act(DeliverPublish{
      .sharded = m.header.type == MessageType::kPublishShard, .channel = body.channel, .message = body.message});
}

}  // namespace

void on_event(Core& c, const MessageReceived& e) {
  const bus::Header& h = e.message->header;
  const auto type = static_cast<size_t>(h.type);
  if (type < c.stats.received.size()) ++c.stats.received[type];
  c.changed(Urgency::kRefresh);
  Node* sender = c.find(h.sender);
  const bool is_member = sender != nullptr && sender != c.self && !sender->in_handshake();
  if (is_member && !admits_process(c, *sender, e)) return;
  if (is_member && e.link != sender->link) sender->heard_inbound = c.now;
  if (is_heartbeat(h.type)) {
    on_heartbeat(c, e);
    return;
  }
  if (!is_member) {
    c.count("guccho_cluster_bus_unknown_sender_total");
    return;
  }
  if (h.type == MessageType::kAlive) {
    if (sender->is_guccho()) sender->heard = c.now;
    sender->only_sends_since.reset();
    // The link is not to blame for a late answer. While it was replaced, this node could send no sign of life itself.
    if (sender->link_open) sender->link_since = c.now;
    return;
  }
  // An epoch without its slots would lend its weight to slots that the sender has given away. And a winner whose
  // announcement was lost would seem to have its new epoch as a replica, so that no news of its slots would count.
  const bool is_primary = sender->is_primary() || ((h.flags & bus::kFlagPrimary) != 0 && h.slots != nullptr);
  if (is_primary && !h.primary && sender_version(h).knows_claims()) {
    on_update(c, {.config_epoch = h.config_epoch, .node = sender->id, .slots = h.slots});
  }
  learn_from_header(c, *sender, h);
  switch (h.type) {
    case MessageType::kFail:
      on_fail_message(c, *sender, std::get<bus::FailBody>(e.message->body).failed);
      break;
    case MessageType::kFailoverAuthRequest:
      on_auth_request(c, *sender, *e.message);
      break;
    case MessageType::kFailoverAuthAck:
      on_auth_ack(c, *sender, *e.message);
      break;
    case MessageType::kManualFailoverStart:
      on_manual_start(c, *sender);
      break;
    case MessageType::kUpdate:
      on_update(c, std::get<bus::UpdateBody>(e.message->body));
      break;
    case MessageType::kPublish:
    case MessageType::kPublishShard:
      on_publish(c, *e.message);
      break;
    case MessageType::kElectorate:
      on_electorate_message(c, *sender, std::get<bus::ElectorateBody>(e.message->body));
      break;
    case MessageType::kClaim:
      on_claim_message(c, *sender, *e.message);
      break;
    case MessageType::kModule:
      on_module(c, *sender, std::get<bus::ModuleBody>(e.message->body));
      if (const auto note = parse_health_note(std::get<bus::ModuleBody>(e.message->body))) on_health_note(c, *sender, *note);
      break;
    case MessageType::kAlive:
    case MessageType::kPing:
    case MessageType::kPong:
    case MessageType::kMeet:
      break;
  }
}

}  // namespace guccho::cluster
