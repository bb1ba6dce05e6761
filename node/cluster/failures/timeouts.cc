// The timeouts of the bus. They grow while a large cluster forms or is overloaded (docs/internals/flat-bus.md).
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

constexpr Millis kMaxTimeout{15'000};  // the default node timeout of Redis
constexpr int kRoundTripsAwaited = 16;
constexpr int kRoundTripsPerRepeat = 8;
constexpr Millis kMinProbeTimeout{1200};  // long enough for the kernel to resend a lost SYN, after 1 s
constexpr Millis kMinSuspension{200};     // a shorter gap between steps is normal: ticks are 100 ms apart

}  // namespace

// In a very large cluster, the timeout grows with the mean round trip. Slow answers from all peers mean overloaded
// machines. A fixed timeout would then make nodes suspect live peers and reopen links, which adds to the load.
Millis FailureDetector::timeout() const {
  if (!gossip_->is_very_large() || config_.node_timeout >= kMaxTimeout) return config_.node_timeout;
  if (gossip_->is_forming()) return kMaxTimeout;
  return std::clamp(std::chrono::ceil<Millis>(kRoundTripsAwaited * round_trip_), config_.node_timeout, kMaxTimeout);
}

// A slot owner waits only the configured node timeout for a voter, even under overload. The slot owner might be cut
// off, and must then stop serving before the voters can replace it.
Millis FailureDetector::timeout_for(const Node& peer) const {
  const bool guards_writes = !gossip_->is_forming() && is_slot_owner(*self_) && voters_->is_voter(peer);
  return guards_writes ? config_.node_timeout : timeout();
}

Millis FailureDetector::probe_timeout() const {
  return std::max(config_.node_timeout, kMinProbeTimeout);
}

// On the flat bus, the period grows with the mean round trip. Slow answers mean that the voters are overloaded, and
// repeating a request before its answer can arrive would add to their load.
Micros FailureDetector::repeat_period(Millis shortest) const {
  if (!gossip_->is_flat()) return shortest;
  return std::max<Micros>(shortest, std::min<Micros>(kRoundTripsPerRepeat * round_trip_, timeout()));
}

// A long gap between two steps means that this process was suspended. The gap does not count as silence of the peers,
// since their messages waited in this node's sockets.
void FailureDetector::begin_step() {
  const Micros gap = now() - std::exchange(last_step_, now()).value_or(now());
  if (gap <= std::max(kMinSuspension, config_.node_timeout / 2)) return;
  suspended_at_ = now() - gap;
  resumed_at_ = now();
  for (const Node* n : *nodes_) {
    Peer& peer = peers_[*n];
    // Suppose that this node suspected the peer before the gap, and that the peer has recovered since. Old failure
    // reports about the peer may still wait in this node's sockets. Together with this node's old suspicion, the
    // reports could make a majority, and flag a healthy peer as FAIL. So the suspicion becomes private: it is neither
    // gossiped nor counted towards FAIL.
    if (n->pfail()) set_state(*n, Suspected{.is_private = true});
    if (peer.heard_at != Instant{}) peer.heard_at = std::min(now(), peer.heard_at + gap);
    if (peer.awaited_since) peer.awaited_since = n->pfail() ? now() : std::min(now(), *peer.awaited_since + gap);
    peer.only_sends_since.reset();
    nodes_->touch(*n);
  }
}

}  // namespace guccho::cluster
