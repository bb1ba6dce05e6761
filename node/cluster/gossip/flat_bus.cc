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

// Hashes the node's role and related facts, which all peers should agree on. For a FAIL node, hashes only the ID. That
// node is down, so a peer that has missed its facts could not ask for them, and the digests would keep differing.
Digest digest_of_state(const Node& node, ReplOffset offset) {
  Digest digest(node);
  if (node.failed()) return digest;
  if (node.is_primary()) return digest.add(node.config_epoch.value).add(node.slot_count);
  // Include whether the offset is zero, because CLUSTER SLOTS omits replicas with a zero offset.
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
  // Watch a peer that is unreachable, or that might not know this node yet. A peer that has sent us no digests might
  // not know us, since a node sends digests to each peer that it knows.
  if (!peers_[peer].digests || membership_->may_not_know_us(peer) || peer.has(kUnreachable)) return true;
  return peer.is_primary() && self_->is_primary() && peer.config_epoch == self_->config_epoch;
}

void Gossip::update_watch(const Node& peer) {
  if (!std::exchange(peers_[peer].is_watched, must_watch(peer)) && is_watched(peer)) failures_->note_watched(peer);
}

// Returns when the next PING to the peer is due: normally half a timeout after its last answer. On the flat bus, a
// voter and a non-voter of different shards exchange fewer PINGs. Any message from the peer carries its news, and so
// postpones our PING. Each side still pings at least every two timeouts, to test its own link.
Instant Gossip::ping_due_after(const Node& peer, Instant answered_at) const {
  const Millis half = failures_->timeout_for(peer) / 2;
  const bool shares_exchange = is_flat_ && is_quiet_ && !peer.has(kUnreachable) &&
                               voters_->is_voter(*self_) != voters_->is_voter(peer) && !are_of_one_shard(*self_, peer);
  if (!shares_exchange) return answered_at + half;
  // The non-voter pings a little earlier than the voter would, so that the two do not ping each other at once.
  const Millis silence = voters_->is_voter(peer) ? half * 4 / 5 : half;
  return std::min(std::max(answered_at, failures_->heard_at(peer)) + silence, answered_at + 2 * failures_->timeout());
}

uint64_t Gossip::hash_of_own_facts() const {
  const Node& self = *self_;
  Digest digest = digest_of_state(self, copy_->replication().offset);
  digest.add(self.flags & bus::kFlagNoFailover).add(self.shard_id.view()).add(self.hostname).add(self.zone);
  return digest.add(self.client.ipv4).add(self.client.ipv6).add(self.client.port).add(self.client.tls_port).value();
}

// Each digest is a sum over the nodes, so their order does not matter.
void Gossip::update_digests() {
  digests_ = {.state = voters_->list_digest() + static_cast<uint32_t>(voters_->list().version)};
  bool has_older = false;
  for (const Node* n : *nodes_) {
    if (n->in_handshake()) continue;
    digests_.members += static_cast<uint32_t>(Digest(*n).value());
    digests_.state +=
        static_cast<uint32_t>(digest_of_state(*n, n == self_ ? copy_->replication().offset : n->offset).value());
    has_older |= n->version.lacks_healing();
  }
  const bool was_flat = std::exchange(is_flat_, !has_older && nodes_->size() > config_.most_meshed_nodes);
  // A change of the voters or of the shards may change whom this node must watch.
  if (was_flat && (!is_flat_ || step_->changes.urgency() > Urgency::kRefresh)) nodes_->touch_all();
}

// True if this node is busy with a task that may depend on any peer, such as a slot move. It must then watch all peers,
// and not only the voters and its own shard.
bool Gossip::has_unusual_work() const {
  const bool lacks_voters = slots_->assigned() == kSlotCount && voters_->no_automatic_failover();
  const bool doubts_voters =
      voters_->is_unsure() || lacks_voters || voters_->yields_to_rival() || !acceptor_->votes().empty();
  // Look for a slot that its owner has stopped announcing. That happens briefly in every slot move, so a slot counts
  // only if it has stayed unannounced for a whole timeout.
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

// Compares our digest of the cluster state with the voter's. If they have differed for too long, we may have missed
// news, so we ping all unwatched nodes. A short difference is normal: news needs time to reach both nodes and to enter
// their next views.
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

// Decides whether a very large cluster is still forming. It gets longer timeouts during that time, because forming
// overloads it: each node connects to all others and tells them of each change, and all primaries still vote.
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
  // Ping an unwatched peer back when it pings us, unless we have pinged it recently. The peer might be pinging because
  // it suspects that its link to us is broken. In that case our link to the peer could be broken too.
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
