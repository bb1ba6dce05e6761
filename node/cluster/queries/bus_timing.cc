// Timeouts and periods of the bus. They grow while a large cluster forms or is overloaded (docs/internals/flat-bus.md).
#include "node/cluster/queries/bus_timing.h"

#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/quorum/voter_choice.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/bus_state.h"

namespace guccho::cluster {

bool BusTiming::is_near(const Node& n) const {
  return voters_.is_voter(*self_) || voters_.is_voter(n) || are_of_one_shard(*self_, n);
}

bool BusTiming::is_very_large() const {
  return bus_.is_flat && nodes_->size() > kMostClassicVoters;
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
  const Millis half = failures_->timeout_for(n) / 2;
  const bool shares_exchange = bus_.is_flat && bus_.is_quiet && !n.has(bus::kFlagPfail | bus::kFlagFail) &&
                               voters_.is_voter(*self_) != voters_.is_voter(n) && !are_of_one_shard(*self_, n);
  if (!shares_exchange) return answered + half;
  // The voter waits longer, so that the two PINGs do not cross.
  const Millis silence = voters_.is_voter(n) ? half * 4 / 5 : half;
  return std::min(std::max(answered, failures_->heard_at(n)) + silence, answered + 2 * failures_->timeout());
}

}  // namespace guccho::cluster
