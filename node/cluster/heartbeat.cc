// Heartbeats on their way out: what a message says about us, and when one is sent.
#include <algorithm>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {

namespace {

using bus::MessageType;

// Redis' numbers: the oldest of 5 random peers each second.
constexpr int kRandomPeers = 5;
constexpr Millis kRandomPingPeriod{1000};

bus::ClientAddress own_client_address(const Announce& a) {
  return {.ipv4 = a.client_ipv4, .ipv6 = a.client_ipv6, .port = a.client_port, .tls_port = a.client_tls_port};
}

// A receiver gets only the extensions that it understands: redis-server 7.0 logs a warning for each other.
bus::Extensions extensions_for(Core& c, const Node* to) {
  bus::Extensions x;
  if (to == nullptr) return x;
  if ((to->takes_extensions || to->is_guccho()) && !c.config.announce.hostname.empty()) {
    x.hostname = c.config.announce.hostname;
  }
  if (to->takes_shard_id || to->is_guccho() || to->version.is_valkey()) {
    if (!c.shard_made_up) x.shard_id = c.self->shard_id;
    for (const auto& [id, until] : c.nodes.bans()) {
      if (until <= c.now || id == to->id) continue;
      const auto left = std::chrono::ceil<std::chrono::seconds>(until - c.now);
      x.forgotten.push_back({.id = id, .ttl_s = static_cast<uint64_t>(left.count())});
    }
  }
  if (!to->is_guccho() && !to->version.is_valkey()) return x;
  if (!c.config.announce.zone.empty()) x.zone = c.config.announce.zone;
  if (const auto client = own_client_address(c.config.announce); client != bus::ClientAddress()) {
    (to->is_guccho() ? x.client_address : x.valkey_client_address) = client;
  }
  if (!to->is_guccho()) return x;
  // Before loading ended we cannot say what we hold.
  if (c.loaded) x.generation = own_generation_info(c);
  if (x.generation && !to->version.knows_claims()) x.generation->boot = 0;
  if (c.voters.list().version != 0 && can_read(*to, c.voters.list())) x.voters = c.voters.list();
  if (c.self->placement != bus::Placement()) x.placement = c.self->placement;
  if (to->version.knows_healing()) x.digests = c.flat.digests;
  if (to->version.knows_histories()) x.history = history_info_for(c, *to);
  return x;
}

}  // namespace

bus::Header make_header(Core& c, MessageType type, const Node* to) {
  Node& primary = c.shard_primary();
  bus::Header h{.type = type,
                .sender = c.self->id,
                .current_epoch = c.epochs.current(),
                .config_epoch = primary.config_epoch,
                .offset = c.replication.offset,
                .slots = c.slots.claimed_by(primary),
                .ip = c.config.announce.ip,
                .port = c.self->port,
                .plain_port = c.self->other_port,
                .bus_port = c.self->bus_port,
                .flags = static_cast<uint16_t>(
                    c.self->flags & (bus::kFlagMyself | bus::kFlagPrimary | bus::kFlagReplica | bus::kFlagNoFailover)),
                .cluster_ok = c.state_ok,
                .own = bus::OwnHeader{.release = c.self->version.release}};
  if (c.self->is_replica() && c.self->primary != nullptr) h.primary = c.self->primary->id;
  h.own->in_handshake = to != nullptr && to->in_handshake();
  h.own->has_data = c.slots.assigned() != 0 || !c.non_empty.empty();
  h.own->incarnation = c.incarnation;
  h.own->knows_all_owners = c.slots.assigned() == kSlotCount;
  h.own->disputes_slots = to != nullptr && to->in_handshake() && to->disputed;
  h.own->has_databases = c.other_databases;
  h.own->stands = awaits_votes(c) || c.reelection.round;
  // Release 0.1.0 does not read `stands`. If it reads this heartbeat after the news of the win, only an epoch from
  // before the election keeps it from taking the winner's slots away.
  const bool is_heartbeat = type == MessageType::kPing || type == MessageType::kPong;
  if (awaits_votes(c) && is_heartbeat && to != nullptr && to->is_guccho() && to->version.lacks_claims()) {
    h.current_epoch = CurrentEpoch(c.election.epoch().value - 1);
  }
  if (to != nullptr && to->is_guccho()) {
    h.own->electorate_tag = electorate_tag(c.voters.list());
    if (c.voters.list().version != 0) {
      h.own->electorate_digest = electorate_digest(c.voters.list());
      h.own->list_accepted = may_have_accepted(c);
      h.own->unsure = c.voters.unsure();
    }
    h.own->by_list = votes_by_list(c);
    h.own->meant = true;
  }
  if (c.self->is_primary() && c.manual.until && c.manual.writes_stopped) h.message_flags |= bus::kMessagePaused;
  return h;
}

void send_message(Core& c, LinkId link, bus::Message message) {
  const auto type = static_cast<size_t>(message.header.type);
  if (type < c.stats.sent.size()) ++c.stats.sent[type];
  c.emit(SendMessage{.link = link, .message = std::make_shared<const bus::Message>(std::move(message))});
}

void send_to(Core& c, Node& node, bus::Message message) {
  if (node.link_open) send_message(c, node.link, std::move(message));
}

namespace {

void send_heartbeat(Core& c, LinkId link, MessageType type, Node* to, bus::PingBody body) {
  bus::Message m{.header = make_header(c, type, to), .body = std::move(body)};
  m.header.message_flags |= bus::kMessageExtensions;  // we can take extensions, whether or not this one carries any
  send_message(c, link, std::move(m));
  if (to == nullptr || link != to->link || type == MessageType::kPong) return;
  ++to->pings_sent;
  if (type != MessageType::kPing) return;
  to->last_ping = c.now;
  if (to->ping_sent) return;
  to->ping_sent = c.now;
  c.nodes.touch(*to);
}

}  // namespace

void send_heartbeat(Core& c, LinkId link, MessageType type, Node* to) {
  std::vector<bus::Gossip> gossip = choose_gossip(c, to);
  if (type == MessageType::kMeet) add_slot_owners(c, gossip);
  send_heartbeat(c, link, type, to, {.gossip = std::move(gossip), .extensions = extensions_for(c, to)});
}

void send_pong(Core& c, LinkId link, Node* to, const bus::PingBody& ping) {
  std::vector<bus::Gossip> gossip = choose_gossip(c, to);
  if (to != nullptr && (c.flat.is_on || to->is_guccho())) add_answers(c, ping, gossip);
  send_heartbeat(c, link, MessageType::kPong, to, {.gossip = std::move(gossip), .extensions = extensions_for(c, to)});
}

void send_greeting(Core& c, LinkId link, MessageType type, Node* to) {
  send_heartbeat(c, link, type, to, bus::PingBody());
}

// Its subscribers get no more messages from here, and it has no other way to learn that.
void send_farewell(Core& c, Node& node) {
  if (!node.is_guccho() || !node.link_open || node.in_handshake()) return;
  bus::Extensions x = extensions_for(c, &node);
  x.forgotten = {{.id = node.id, .ttl_s = static_cast<uint64_t>(kForgetBan.count())}};
  send_heartbeat(c, node.link, MessageType::kPong, &node, {.gossip = {}, .extensions = std::move(x)});
  c.emit(CloseLink{.link = node.link});
  c.nodes.detach_link(node);
}

void send_ping(Core& c, Node& node) {
  if (node.link_open) send_heartbeat(c, node.link, MessageType::kPing, &node);
}

void send_note(Core& c, Node& to, const HealthNote& note) {
  if (to.link_open && !to.in_handshake()) send_note(c, to.link, to, note);
}

void send_note(Core& c, LinkId link, const Node& to, const HealthNote& note) {
  if (!to.version.knows_health_notes()) return;
  send_message(c, link, {.header = make_header(c, MessageType::kModule, &to), .body = print_health_note(note)});
}

void broadcast(Core& c, MessageType type, const bus::Body& body) {
  for (Node* n : c.nodes) {
    if (n == c.self || n->in_handshake() || !n->link_open) continue;
    send_message(c, n->link, bus::Message{.header = make_header(c, type, n), .body = body});
  }
}

void broadcast_pong(Core& c) {
  note_announced(c);
  for (Node* n : c.nodes) {
    if (n == c.self || n->in_handshake() || !n->link_open) continue;
    send_heartbeat(c, n->link, MessageType::kPong, n);
  }
}

// A node that completed its handshake with us but has not sent us a PING since may have given up its own side: then it
// answers us as a stranger, for ever. Until it shows that it knows us, it is asked again to meet us.
void repeat_meet(Core& c, Node& n) {
  if (!n.met_at || n.pinged_us || !n.link_open || n.ping_sent) return;
  if (n.forgot_us_until > c.now) return;  // a MEET would undo its FORGET
  if (c.now - std::max(*n.met_at, n.met_again) < handshake_timeout(c)) return;
  n.met_again = c.now;
  send_heartbeat(c, n.link, MessageType::kMeet, &n);
}

void ping_if_due(Core& c, Node& n) {
  if (n.in_handshake() || !n.link_open) return;
  const Millis half = peer_timeout(c) / 2;
  // An unanswered PING is repeated: its answer may have been lost with an earlier connection.
  const bool is_stale = !n.pong_received || c.now > ping_due_after(c, n, *n.pong_received);
  const bool due = n.ping_sent ? c.now - n.last_ping > half : n.is_watched && is_stale;
  if (due) send_ping(c, n);
}

void ping_at_random(Core& c) {
  if (c.last_random_ping && c.now - *c.last_random_ping < kRandomPingPeriod) return;
  c.last_random_ping = c.now;
  Node* oldest = nullptr;
  for (int i = 0; i < kRandomPeers; ++i) {
    Node* n = c.nodes[c.rng.below(c.nodes.size())];
    if (n == c.self || n->in_handshake() || !n->link_open || n->ping_sent) continue;
    if (oldest == nullptr || n->pong_received < oldest->pong_received) oldest = n;
  }
  if (oldest == nullptr) return;
  std::vector<bus::Gossip> gossip = choose_gossip(c, oldest);
  add_questions(c, gossip);
  send_heartbeat(c, oldest->link, MessageType::kPing, oldest,
                 {.gossip = std::move(gossip), .extensions = extensions_for(c, oldest)});
}

}  // namespace guccho::cluster
