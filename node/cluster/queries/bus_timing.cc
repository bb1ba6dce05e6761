// Timeouts and periods of the bus. They grow while a large cluster forms or is overloaded (docs/internals/flat-bus.md).
#include "node/cluster/queries/bus_timing.h"

#include "node/cluster/membership/membership.h"
#include "node/cluster/quorum/voter_choice.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/bus_state.h"
#include "node/cluster/state/service_state.h"

namespace guccho::cluster {
namespace {

constexpr Millis kLongestTimeout{15'000};  // the default node timeout of Redis
constexpr int kRoundTripsAwaited = 16;
constexpr int kRoundTripsPerRepeat = 8;

}  // namespace

bool BusTiming::has_just_resumed() const {
  return now() < service_.stand_still.until + config_.node_timeout / 2;
}

bool BusTiming::is_near(const Node& n) const {
  return voters_.is_voter(*self_) || voters_.is_voter(n) || are_of_one_shard(*self_, n);
}

bool BusTiming::is_very_large() const {
  return bus_.is_flat && nodes_->size() > kMostClassicVoters;
}

// When all answers are late, the machines are overloaded, and suspicions and new links would keep them so.
Millis BusTiming::peer_timeout() const {
  const Millis timeout = config_.node_timeout;
  if (!is_very_large() || timeout >= kLongestTimeout) return timeout;
  if (bus_.forming_until) return kLongestTimeout;
  return std::clamp(std::chrono::ceil<Millis>(kRoundTripsAwaited * bus_.round_trip), timeout, kLongestTimeout);
}

// Each request and each answer may carry a ledger. Repeats that overtake the answers would keep the voters overloaded.
Micros BusTiming::repeat_period(Millis shortest) const {
  if (!bus_.is_flat) return shortest;
  return std::max<Micros>(shortest, std::min<Micros>(kRoundTripsPerRepeat * bus_.round_trip, peer_timeout()));
}

// A primary that is cut off must stop serving by the time at which the voters may replace it.
Millis BusTiming::silence_timeout(const Node& n) const {
  const bool guards_writes = !bus_.forming_until && is_slot_owner(*self_) && voters_.is_voter(n);
  return guards_writes ? config_.node_timeout : peer_timeout();
}

bool BusTiming::is_watched(const Node& n) const {
  if (!bus_.is_flat || !bus_.is_quiet || is_near(n)) return true;
  // Only a node that knows this one sends digests, and it has then heard of this one too.
  if (!n.digests || membership_->may_not_know_us(n) || n.has(bus::kFlagPfail | bus::kFlagFail)) return true;
  return n.is_primary() && self_->is_primary() && n.config_epoch == self_->config_epoch;  // a collision
}

// Between a voter and a node that is none, one exchange serves both: each PING and each PONG has its sender's news, and
// any message ends a silence. A node's own PING then only has to test its own link.
Instant BusTiming::ping_due_after(const Node& n, Instant answered) const {
  const Millis half = silence_timeout(n) / 2;
  const bool shares_exchange = bus_.is_flat && bus_.is_quiet && !n.has(bus::kFlagPfail | bus::kFlagFail) &&
                               voters_.is_voter(*self_) != voters_.is_voter(n) && !are_of_one_shard(*self_, n);
  if (!shares_exchange) return answered + half;
  // The voter waits longer, so that the two PINGs do not cross.
  const Millis silence = voters_.is_voter(n) ? half * 4 / 5 : half;
  return std::min(std::max(answered, n.heard) + silence, answered + 2 * peer_timeout());
}

Millis BusTiming::probe_timeout() const {
  constexpr Millis kShortestProbe{1200};  // the kernel repeats a lost SYN after a second
  return std::max(config_.node_timeout, kShortestProbe);
}

}  // namespace guccho::cluster
