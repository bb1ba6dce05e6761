// What a tick does for each peer: its link, its heartbeat, its failure. A tick comes ten times a second and nearly
// always finds nothing due, so each node has an instant before which nothing of it can be: in a cluster of a thousand a
// tick reads one short array.
#include "node/cluster/dispatch/peers.h"

#include <fmt/core.h>

#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/peers/admission.h"
#include "node/cluster/peers/answers.h"
#include "node/cluster/peers/failure.h"
#include "node/cluster/peers/handshake.h"
#include "node/cluster/peers/links.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/state/membership.h"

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
  if (n.in_handshake()) by(past(n.known_since, timing_.handshake_timeout()));
  if (n.link.value == 0) {
    // Without an address it waits to be found.
    if (n.bus_port != 0 && !n.ip.empty() && !n.has(bus::kFlagNoAddr)) by(n.connect_after);
    if (const auto due = links_.name_due(n)) by(std::max(*due, n.connect_after));
  } else if (!n.link_open) {
    by(past(n.link_since, timeout));
  } else if (n.ping_sent) {
    // stuck() is true half a timeout after both, or a whole one after the PING; not before the link is as old.
    by(past(std::max(n.link_since + timeout, std::min(*n.ping_sent + timeout, std::max(*n.ping_sent, n.heard) + half)),
            Micros(0)));
    by(past(n.last_ping, half));
  } else if (n.is_watched) {
    by(n.pong_received ? past(timing_.ping_due_after(n, *n.pong_received), Micros(0)) : now());
    if (n.met_at && !n.pinged_us) by(std::max(*n.met_at, n.met_again) + timing_.handshake_timeout());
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
  std::vector<Node*> expired;
  nodes_.visit_due([&](Node& n) {
    if (&n == self_) return Instant::max();
    if (handshakes_.handshake_expired(n)) {
      expired.push_back(&n);
      return Instant::max();
    }
    // A primary that was not watched may have served until now (copy_age.cc).
    if (!std::exchange(n.is_watched, timing_.is_watched(n)) && n.is_watched && n.heard_serving) n.heard_serving = now();
    links_.maintain_link(n);
    answers_.spread_late_answer(n);
    suspicions_.detect_failure(n);
    heartbeats_.repeat_meet(n);
    heartbeats_.ping_if_due(n);
    return next_look(n);
  });
  for (Node* n : expired) {
    if (n->disputed) admission_.report_rival_cluster(fmt::format("{}:{}", n->ip, n->port));
    links_.remove_node(*n);
  }
}

}  // namespace guccho::cluster
