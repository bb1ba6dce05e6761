// Heartbeats on their way out: what a message says about us, and when one is sent.
#include "node/cluster/messages/heartbeat.h"

#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/links/links.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/messages/digests.h"
#include "node/cluster/messages/gossip_choice.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/queries/copy.h"
#include "node/cluster/state/bus_state.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {
namespace {

using bus::MessageType;

// Redis' numbers: the oldest of 5 random peers each second.
constexpr int kRandomPeers = 5;
constexpr Millis kRandomPingPeriod{1000};

bus::ClientAddress own_client_address(const Announce& a) {
  return {.ipv4 = a.client_ipv4, .ipv6 = a.client_ipv6, .port = a.client_port, .tls_port = a.client_tls_port};
}

// The failure of a zone makes hundreds of suspicions at once.
constexpr Millis kNewsPause{10};

}  // namespace

// A receiver gets only the extensions that it understands: redis-server 7.0 logs a warning for each other.
bus::Extensions Heartbeats::extensions_for(const Node* to) {
  bus::Extensions x;
  if (to == nullptr) return x;
  // A peer with a host name has sent an extension, also if that was before this node's restart.
  if ((to->takes_extensions || to->is_guccho() || !to->hostname.empty()) && !config_.announce.hostname.empty()) {
    x.hostname = config_.announce.hostname;
  }
  if (to->takes_shard_id || to->is_guccho() || to->version.is_valkey()) {
    if (!data_.shard_made_up) x.shard_id = self_->shard_id;
    for (const auto& [id, until] : membership_->bans()) {
      if (until <= now() || id == to->id) continue;
      const auto left = std::chrono::ceil<std::chrono::seconds>(until - now());
      x.forgotten.push_back({.id = id, .ttl_s = static_cast<uint64_t>(left.count())});
    }
  }
  if (!to->is_guccho() && !to->version.is_valkey()) return x;
  if (!config_.announce.zone.empty()) x.zone = config_.announce.zone;
  if (const auto client = own_client_address(config_.announce); client != bus::ClientAddress()) {
    (to->is_guccho() ? x.client_address : x.valkey_client_address) = client;
  }
  if (!to->is_guccho()) return x;
  // Before loading ended we cannot say what we hold.
  if (data_.loaded) x.generation = copies_.own_generation_info();
  if (x.generation && !to->version.knows_claims()) x.generation->boot = 0;
  if (electorate_.list().version != 0 && can_read(*to, electorate_.list())) x.voters = electorate_.list();
  if (self_->placement != bus::Placement()) x.placement = self_->placement;
  if (to->version.knows_healing()) x.digests = bus_.digests;
  if (to->version.knows_histories()) x.history = copies_.history_info_for(*to);
  return x;
}

void Heartbeats::send_heartbeat(LinkId link, MessageType type, const Node* to, bus::PingBody body) {
  bus::Message m{.header = links_->make_header(type, to), .body = std::move(body)};
  m.header.message_flags |= bus::kMessageExtensions;  // we can take extensions, whether or not this one carries any
  links_->send(link, std::move(m));
  if (to == nullptr || link != links_->link_of(*to) || type == MessageType::kPong) return;
  ++to->pings_sent;
  if (type == MessageType::kPing) failures_->note_ping(*to);
}

void Heartbeats::send_heartbeat(LinkId link, MessageType type, const Node* to) {
  std::vector<bus::Gossip> gossip = gossip_choice_.choose(to);
  if (type == MessageType::kMeet) gossip_choice_.add_slot_owners(gossip);
  send_heartbeat(link, type, to, {.gossip = std::move(gossip), .extensions = extensions_for(to)});
}

void Heartbeats::send_pong(LinkId link, const Node* to, const bus::PingBody& ping) {
  std::vector<bus::Gossip> gossip = gossip_choice_.choose(to);
  if (to != nullptr && (bus_.is_flat || to->is_guccho())) gossip_choice_.add_answers(ping, gossip);
  send_heartbeat(link, MessageType::kPong, to, {.gossip = std::move(gossip), .extensions = extensions_for(to)});
}

void Heartbeats::send_greeting(LinkId link, MessageType type, const Node* to) {
  send_heartbeat(link, type, to, bus::PingBody());
}

// Its subscribers get no more messages from here, and it has no other way to learn that.
void Heartbeats::send_farewell(const Node& node) {
  if (!node.is_guccho() || !links_->is_open(node) || node.in_handshake()) return;
  bus::Extensions x = extensions_for(&node);
  x.forgotten = {{.id = node.id, .ttl_s = static_cast<uint64_t>(kForgetBan.count())}};
  send_heartbeat(links_->link_of(node), MessageType::kPong, &node, {.gossip = {}, .extensions = std::move(x)});
  links_->close_after_sending(node);
}

void Heartbeats::send_ping(const Node& node) {
  if (links_->is_open(node)) send_heartbeat(links_->link_of(node), MessageType::kPing, &node);
}

void Heartbeats::broadcast_pong() {
  digests_.note_announced();
  for (const Node* n : *nodes_) {
    if (n == self_ || n->in_handshake() || !links_->is_open(*n)) continue;
    send_heartbeat(links_->link_of(*n), MessageType::kPong, n);
  }
}

void Heartbeats::ping_if_due(const Node& n) {
  if (n.in_handshake() || !links_->is_open(n)) return;
  const Millis half = failures_->timeout() / 2;
  // An unanswered PING is repeated: its answer may have been lost with an earlier connection.
  const bool is_stale = !failures_->answered_at(n) || now() > timing_.ping_due_after(n, *failures_->answered_at(n));
  const bool due = failures_->awaited_since(n) ? now() - failures_->last_ping_at(n) > half : n.is_watched && is_stale;
  if (due) send_ping(n);
}

void Heartbeats::ping_at_random() {
  if (last_random_ping_ && now() - *last_random_ping_ < kRandomPingPeriod) return;
  last_random_ping_ = now();
  const Node* oldest = nullptr;
  for (int i = 0; i < kRandomPeers; ++i) {
    const Node* n = (*nodes_)[step_->rng.below(nodes_->size())];
    if (n == self_ || n->in_handshake() || !links_->is_open(*n) || failures_->awaited_since(*n)) continue;
    if (oldest == nullptr || failures_->answered_at(*n) < failures_->answered_at(*oldest)) oldest = n;
  }
  if (oldest == nullptr) return;
  std::vector<bus::Gossip> gossip = gossip_choice_.choose(oldest);
  gossip_choice_.add_questions(gossip);
  send_heartbeat(links_->link_of(*oldest), MessageType::kPing, oldest,
                 {.gossip = std::move(gossip), .extensions = extensions_for(oldest)});
}

void Heartbeats::push_news(const Node& n) {
  bus_.is_flat ? void(news_for_.insert(n.id)) : send_ping(n);
}

void Heartbeats::send_news() {
  if (news_for_.empty()) return;
  if (now() < next_news_) return step_->wake_at(next_news_);
  next_news_ = now() + kNewsPause;
  for (const NodeId& id : std::exchange(news_for_, {})) {
    if (const Node* n = nodes_->find(id)) send_ping(*n);
  }
}

}  // namespace guccho::cluster
