// Decides which peers this node watches, and compares digests to notice missed news.
#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/leftovers/leftovers.h"
#include "node/cluster/links/links.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/voters/voter_choice.h"
#include "node/cluster/voters/voter_list.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

constexpr Millis kTimePerSweptNode{20};
constexpr Millis kMaxFormingTime{120'000};

// This is FNV-1a.
class Digest {
 public:
  explicit Digest(const Node& node) { add(node.id.view().substr(0, 16)); }
  Digest& add(uint64_t number) {
    value_ = (value_ ^ number) * 0x100000001b3ULL;
    return *this;
  }
  Digest& add(std::string_view text) {
    for (const char letter : text) add(static_cast<uint8_t>(letter));
    return add(text.size());
  }
  uint64_t value() const { return value_ ^ (value_ >> 32); }

 private:
  uint64_t value_ = 0xcbf29ce484222325ULL;
};

// Hashes the node's role and related facts, which all peers should agree on.
Digest digest_of_state(const Node& node, ReplOffset offset) {
  Digest digest(node);
  // A peer that has missed news of a FAIL node cannot catch up by pinging that node. If the hash covered such news, the
  // peer's digest would keep differing. So the hash covers only the ID.
  if (node.failed()) return digest;
  if (node.is_primary()) return digest.add(node.config_epoch.value).add(node.slot_count);
  // CLUSTER SLOTS omits a replica whose offset is zero, so all nodes must learn when the offset stops being zero.
  return digest.add(node.primary != nullptr ? node.primary->id.view() : "").add(offset.value != 0 ? 1 : 0);
}

}  // namespace

bool Gossip::is_very_large() const {
  return is_flat_ && nodes_->size() > kMaxClassicVoters;
}

bool Gossip::is_near(const Node& peer) const {
  return voters_->is_voter(*self_) || voters_->is_voter(peer) || are_of_one_shard(*self_, peer);
}

bool Gossip::must_watch(const Node& peer) const {
  if (!is_flat_ || !is_quiet_ || is_near(peer)) return true;
  // Watch a peer that is unreachable, or that might not know this node yet. A node sends digests to every peer that it
  // knows, so missing digests suggest that the peer does not know us.
  if (!peers_[peer].digests || membership_->may_not_know_us(peer) || peer.has(kUnreachable)) return true;
  return peer.is_primary() && self_->is_primary() && peer.config_epoch == self_->config_epoch;
}

void Gossip::update_watch(const Node& peer) {
  if (!std::exchange(peers_[peer].is_watched, must_watch(peer)) && is_watched(peer)) failures_->note_watched(peer);
}

// Returns the time of the next PING to the peer: normally half a timeout after the peer's last answer.
Instant Gossip::ping_due_after(const Node& peer, Instant answered_at) const {
  const Millis half = failures_->timeout_for(peer) / 2;
  // On the flat bus, a voter and a non-voter of different shards do not both need to ping. A single PING and its PONG
  // show each side that its counterpart is alive.
  const bool shares_exchange = is_flat_ && is_quiet_ && !peer.has(kUnreachable) &&
                               voters_->is_voter(*self_) != voters_->is_voter(peer) && !are_of_one_shard(*self_, peer);
  if (!shares_exchange) return answered_at + half;
  // The non-voter pings a little earlier than the voter would, so that their PINGs do not cross.
  const Millis silence = voters_->is_voter(peer) ? half * 4 / 5 : half;
  // Any message from the peer postpones this node's PING. But only a PING tests this node's outbound link, so the PING
  // is due at the latest two timeouts after the last answer.
  return std::min(std::max(answered_at, failures_->heard_at(peer)) + silence, answered_at + 2 * failures_->timeout());
}

uint64_t Gossip::hash_of_own_facts() const {
  const Node& self = *self_;
  Digest digest = digest_of_state(self, copy_->replication().offset);
  digest.add(self.flags & bus::kFlagNoFailover).add(self.shard_id.view()).add(self.hostname).add(self.zone);
  return digest.add(self.client.ipv4).add(self.client.ipv6).add(self.client.port).add(self.client.tls_port).value();
}

// Each digest is a sum of per-node hashes, so two peers get the same digest even if they order the nodes differently.
void Gossip::update_digests() {
  digests_ = {.state = voters_->list_digest() + static_cast<uint32_t>(voters_->list().version)};
  bool has_other_server = false;
  for (const Node* n : *nodes_) {
    if (n->in_handshake()) continue;
    digests_.members += static_cast<uint32_t>(Digest(*n).value());
    digests_.state +=
        static_cast<uint32_t>(digest_of_state(*n, n == self_ ? copy_->replication().offset : n->offset).value());
    has_other_server |= n->is_other_server();
  }
  const bool was_flat = std::exchange(is_flat_, !has_other_server && nodes_->size() > config_.most_meshed_nodes);
  // A change of the voters or of the shards may change whom this node must watch.
  if (was_flat && (!is_flat_ || step_->changes.urgency() > Urgency::kRefresh)) nodes_->touch_all();
}

// True if this node is busy with a task that might depend on any peer, such as a slot move. This node then watches all
// peers, and not only the voters and its own shard.
bool Gossip::has_unusual_work() const {
  const bool lacks_voters = slots_->assigned() == kSlotCount && voters_->no_automatic_failover();
  const bool doubts_voters =
      voters_->is_unsure() || lacks_voters || voters_->yields_to_rival() || !acceptor_->votes().empty();
  // Look for a slot whose owner has stopped announcing it: we might have missed the news of the next owner. Every slot
  // move causes a brief gap of this kind, so only a gap of a whole timeout counts.
  const bool misses_owner = slots_->has_unclaimed_for(failures_->timeout());
  return moves_->is_busy() || doubts_voters || !copy_->is_loaded() || recovery_->is_awaiting_takeover() ||
         misses_owner || !leftovers_->spare().empty();
}

// Pings all unwatched nodes. Called when this node might have missed news, and cannot tell from which node.
void Gossip::sweep() {
  if (now() < next_sweep_) return;
  next_sweep_ =
      now() + std::max({2 * config_.node_timeout, failures_->timeout() / 2, kTimePerSweptNode * std::ssize(*nodes_)});
  step_->log(LogLevel::kVerbose, "This node may have missed news: asking all nodes.");
  for (const Node* n : *nodes_) {
    if (!is_watched(*n) && !failures_->awaited_since(*n)) send_ping(*n);
  }
}

// Compares our digest of the cluster state with the voter's. If the two have differed for too long, we might have
// missed news, so we ping all unwatched nodes. A brief difference is normal: news takes time to reach both nodes, and
// each node updates its digest only when it builds its next view.
void Gossip::compare_state(const Node& voter) {
  Peer& peer = peers_[voter];
  if (!peer.digests || peer.digests->state == digests_.state) return peer.differs_since.reset();
  if (!peer.differs_since) peer.differs_since = now();
  if (now() - *peer.differs_since > failures_->timeout() + config_.view_refresh + nodes_->pace()) sweep();
}

bool Gossip::has_formed() const {
  const auto has_role = [](const Node* n) { return !n->is_primary() || n->owns_slots(); };
  const bool will_choose = has_place(*self_) && !config_.classic_voters && voters_->voter_count() > kMaxClassicVoters;
  return slots_->assigned() == kSlotCount && !will_choose && !voters_->list().joint &&
         std::ranges::all_of(*nodes_, has_role);
}

// Decides whether a very large cluster is still forming. While it forms, each node connects to all others and tells
// them of each change, and all primaries still vote. That load delays answers, so a forming cluster uses longer
// timeouts to avoid false suspicions.
void Gossip::review_forming() {
  if (is_very_large() && slots_->assigned() == 0) {
    forming_until_ = now() + kMaxFormingTime;
  } else if (forming_until_ && (now() >= *forming_until_ || !is_very_large() || has_formed())) {
    forming_until_.reset();
    nodes_->touch_all();
  }
}

void Gossip::tick() {
  review_forming();
  if (!is_flat_) return;
  if (std::exchange(is_quiet_, !has_unusual_work()) && !is_quiet_) nodes_->touch_all();
  if (announced_facts_ != hash_of_own_facts()) broadcast_pong();
  if (slots_->assigned() < kSlotCount) sweep();
}

void Gossip::on_heartbeat(const Node& sender, const bus::Message& m) {
  const std::optional<bus::Digests>& told = std::get<bus::PingBody>(m.body).extensions.digests;
  if (std::exchange(peers_[sender].digests, told) && !told) nodes_->touch(sender);
  if (!is_flat_) return;
  if (told) membership_->on_digests(sender);
  links_->end_pause(sender);
  // This node sends no regular PINGs to an unwatched peer, so its outbound link to that peer can break unnoticed. A
  // PING from such a peer may mean that the peer suspects a network fault, which could have broken both directions. So
  // this node tests its own link by pinging back, unless it has pinged the peer recently or still awaits an answer.
  const bool is_untested =
      !failures_->awaited_since(sender) && now() - failures_->last_ping_at(sender) > failures_->timeout();
  if (m.header.type == bus::MessageType::kPing && !is_watched(sender) && is_untested) send_ping(sender);
  voters_->is_voter(sender) ? compare_state(sender) : peers_[sender].differs_since.reset();
}

void Gossip::on_event(const LightMessages& e) {
  constexpr auto kPlain = static_cast<size_t>(bus::MessageType::kPublish);
  constexpr auto kShard = static_cast<size_t>(bus::MessageType::kPublishShard);
  step_->stats.sent[kPlain] += e.sent;
  step_->stats.received[kPlain] += e.received;
  step_->stats.sent[kShard] += e.shard_sent;
  step_->stats.received[kShard] += e.shard_received;
  step_->changed(Urgency::kRefresh);
  for (const NodeId& id : e.silent) {
    if (const Node* n = nodes_->find(id); n != nullptr && !is_watched(*n) && !failures_->awaited_since(*n))
      send_ping(*n);
  }
}

}  // namespace guccho::cluster
