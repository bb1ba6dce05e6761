// What a heartbeat says about this node, and when one is sent.
#include "node/cluster/availability/availability.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/leases/leases.h"
#include "node/cluster/links/links.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

// As in Redis, each second a node picks five random peers and pings the one whose last PONG is the oldest.
constexpr int kRandomPeers = 5;
constexpr Millis kRandomPingPeriod{1000};
// The pause between batches of news. A zone failure causes hundreds of suspicions at once, and batching lets one PING
// carry many of them.
constexpr Millis kNewsPause{10};

}  // namespace

// Returns only the extensions that `to` understands, since redis-server 7.0 logs a warning for each unknown one.
bus::Extensions Gossip::extensions_for(const Node* to) const {
  bus::Extensions x;
  if (to == nullptr) return x;
  const Announce& a = config_.announce;
  const bool is_valkey = to->version.server == PeerVersion::Server::kValkey;
  // `takes_extensions` is not saved, so it is false after this node restarts, until `to` sends a message. But the host
  // name of `to` is saved in nodes.conf. A host name is announced in an extension, so a known host name also shows that
  // `to` understands extensions.
  if ((to->takes_extensions || to->is_guccho() || !to->hostname.empty()) && !a.hostname.empty())
    x.hostname = a.hostname;
  if (to->takes_shard_id || to->is_guccho() || is_valkey) {
    if (!copy_->has_made_up_shard_id()) x.shard_id = self_->shard_id;
    for (const auto& [id, until] : membership_->bans()) {
      if (until <= now() || id == to->id) continue;
      x.forgotten.push_back(
          {id, static_cast<uint64_t>(std::chrono::ceil<std::chrono::seconds>(until - now()).count())});
    }
  }
  if (!to->is_guccho() && !is_valkey) return x;
  if (!a.zone.empty()) x.zone = a.zone;
  if (self_->client != bus::ClientAddress())
    (to->is_guccho() ? x.client_address : x.valkey_client_address) = self_->client;
  if (!to->is_guccho()) return x;
  if (copy_->is_loaded()) x.generation = copy_->generation_info();
  if (x.generation && to == self_->primary) x.generation->kernel = config_.kernel;
  if (voters_->list().version != 0) x.voters = voters_->list();
  if (self_->placement != bus::Placement()) x.placement = self_->placement;
  x.digests = digests_;
  x.history = copy_->history_info_for(*to);
  return x;
}

void Gossip::send_heartbeat(LinkId link, bus::MessageType type, const Node* to, bus::PingBody body) {
  bus::Message m{links_->make_header(type, to), std::move(body)};
  m.header.message_flags |= bus::kMessageExtensions;  // The flag says that this node can read extensions.
  if (to != nullptr && to->is_guccho() && m.header.own) {
    if (type == bus::MessageType::kPing) m.header.own->lease_time = leases_->clock();
    // A PONG on a link that the peer has opened answers a PING.
    if (type == bus::MessageType::kPong && link != links_->link_of(*to)) m.header.own->lease_time = leases_->grant(*to);
  }
  links_->send_message(link, std::move(m));
  if (to == nullptr || link != links_->link_of(*to) || type == bus::MessageType::kPong) return;
  availability_->note_ping(*to);
  manual_failover_->note_ping(*to);
  if (type == bus::MessageType::kPing) failures_->note_ping(*to);
}

void Gossip::send_heartbeat(const Node& to, bus::MessageType type) {
  Entries entries = choose_entries(&to);
  if (type == bus::MessageType::kMeet) add_slot_owners(entries);
  send_heartbeat(links_->link_of(to), type, &to, {std::move(entries), extensions_for(&to)});
}

void Gossip::send_ping(const Node& to) {
  if (links_->is_open(to)) send_heartbeat(to, bus::MessageType::kPing);
}

// The view of the next tick has the answer.
void Gossip::on_event(const SignOfLifeWanted& e) {
  const Node* peer = nodes_->find(e.node);
  if (peer == nullptr || !peer->is_peer()) return;
  if (!failures_->awaited_since(*peer)) send_ping(*peer);
  step_->changed(Urgency::kTick);
}

void Gossip::ping_replicas() {
  for (const Node* replica : self_->replicas) send_ping(*replica);
}

void Gossip::send_pong(LinkId link, const Node* to, const bus::PingBody& ping) {
  Entries entries = choose_entries(to);
  if (to != nullptr && (is_flat_ || to->is_guccho())) add_answers(ping, entries);
  send_heartbeat(link, bus::MessageType::kPong, to, {std::move(entries), extensions_for(to)});
}

void Gossip::send_greeting(LinkId link, bus::MessageType type, const Node* to) {
  send_heartbeat(link, type, to, {});
}

// Tells `to` that this node is forgetting it. From now on, pub/sub messages no longer pass between the two nodes.
// Without this farewell, `to` could not know that its subscribers are missing messages.
void Gossip::send_farewell(const Node& to) {
  if (!to.is_guccho() || !links_->is_open(to) || to.in_handshake()) return;
  bus::Extensions x = extensions_for(&to);
  x.forgotten = {{to.id, static_cast<uint64_t>(kForgetBan.count())}};
  send_heartbeat(links_->link_of(to), bus::MessageType::kPong, &to, {.extensions = std::move(x)});
  links_->close_after_sending(to);
}

void Gossip::broadcast_pong() {
  announced_facts_ = hash_of_own_facts();
  for (const Node* n : *nodes_) {
    if (n->is_peer() && links_->is_open(*n)) send_heartbeat(*n, bus::MessageType::kPong);
  }
}

void Gossip::push_news(const Node& to) {
  if (!is_flat_) return send_ping(to);
  news_for_.insert(to.id);
}

void Gossip::send_news() {
  if (news_for_.empty()) return;
  if (now() < next_news_) return step_->wake_at(next_news_);
  next_news_ = now() + kNewsPause;
  for (const NodeId& id : std::exchange(news_for_, {})) {
    if (const Node* n = nodes_->find(id)) send_ping(*n);
  }
}

void Gossip::ping_at_random() {
  if (last_random_ping_ && now() - *last_random_ping_ < kRandomPingPeriod) return;
  last_random_ping_ = now();
  const Node* oldest = nullptr;
  for (int i = 0; i < kRandomPeers; ++i) {
    const Node* n = (*nodes_)[step_->rng.below(nodes_->size())];
    if (!n->is_peer() || !links_->is_open(*n) || failures_->awaited_since(*n)) continue;
    if (oldest == nullptr || failures_->answered_at(*n) < failures_->answered_at(*oldest)) oldest = n;
  }
  if (oldest == nullptr) return;
  Entries entries = choose_entries(oldest);
  add_questions(entries);
  send_heartbeat(links_->link_of(*oldest), bus::MessageType::kPing, oldest,
                 {std::move(entries), extensions_for(oldest)});
}

// Returns the time of the next PING to the peer. An unanswered PING is repeated, since it might have been lost when a
// link closed.
Instant Gossip::next_visit(const Node& peer) const {
  if (!links_->is_open(peer)) return Instant::max();
  if (failures_->awaited_since(peer)) return just_after(failures_->last_ping_at(peer) + failures_->timeout() / 2);
  if (!is_watched(peer)) return Instant::max();
  const std::optional<Instant> answered_at = failures_->answered_at(peer);
  return answered_at ? just_after(ping_due_after(peer, *answered_at)) : now();
}

void Gossip::ping_if_due(const Node& peer) {
  if (!peer.in_handshake() && now() >= next_visit(peer)) send_ping(peer);
}

}  // namespace guccho::cluster
