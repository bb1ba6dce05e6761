// What a tick does for each peer: its link, its heartbeat, its failure. A tick comes ten times a second and nearly
// always finds nothing due, so each node has an instant before which nothing of it can be: in a cluster of a thousand a
// tick reads one short array.
#include "node/cluster/dispatch/peers.h"

#include "node/cluster/links/links.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/peers/answers.h"
#include "node/cluster/peers/failure.h"
#include "node/cluster/queries/bus_timing.h"

namespace guccho::cluster {
namespace {

constexpr Millis kTickPeriod{100};

// The first instant after `t + d`: rules ask for more than a duration.
Instant past(Instant t, Micros d) {
  return t + d + Micros(1);
}

}  // namespace

// No rule below can act on the node earlier, unless something happens to it: then it is touched. Too early does no
// harm.
Instant PeerTicks::next_look(const Node& n) {
  const Micros timeout = timing_.peer_timeout();
  const Micros half = timing_.peer_timeout() / 2;
  Instant at = Instant::max();
  const auto by = [&at](Instant t) { at = std::min(at, t); };
  if (timeout != config_.node_timeout) by(now() + config_.node_timeout / 2);  // the timeout may shrink again
  by(membership_->next_visit(n));
  by(links_->next_visit(n));
  if (links_->is_open(n) && n.ping_sent) {
    by(past(n.last_ping, half));
  } else if (links_->is_open(n) && n.is_watched) {
    by(n.pong_received ? past(timing_.ping_due_after(n, *n.pong_received), Micros(0)) : now());
  }
  if (n.ping_sent && !n.pfail_now() && !n.has(bus::kFlagFail | bus::kFlagHandshake)) {
    // The last tick before the timeout asks for a step at its very end.
    const Instant timeout_at = past(std::max(*n.ping_sent, n.heard), timing_.silence_timeout(n));
    const bool is_near = now() >= timeout_at - kTickPeriod;
    if (is_near) step_->wake_at(timeout_at);
    by(is_near ? timeout_at : timeout_at - kTickPeriod);
  }
  if (const std::optional<Instant> late_at = answers_.answer_late_at(n)) by(*late_at);
  return at;
}

void PeerTicks::tick() {
  heartbeats_.ping_at_random();
  std::vector<const Node*> expired;
  nodes_->visit_due([&](const Node& n) {
    if (&n == self_) return Instant::max();
    if (membership_->has_handshake_expired(n)) {
      expired.push_back(&n);
      return Instant::max();
    }
    // A primary that was not watched may have served until now (copy_age.cc).
    if (!std::exchange(n.is_watched, timing_.is_watched(n)) && n.is_watched && n.heard_serving) n.heard_serving = now();
    links_->maintain(n);
    answers_.spread_late_answer(n);
    suspicions_.detect_failure(n);
    membership_->repeat_meet(n);
    heartbeats_.ping_if_due(n);
    return next_look(n);
  });
  for (const Node* n : expired) {
    membership_->give_up_handshake(*n);
  }
}

}  // namespace guccho::cluster
