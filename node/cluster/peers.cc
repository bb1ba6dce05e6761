// What a tick does for each peer: its link, its heartbeat, its failure. A tick comes ten times a second and nearly
// always finds nothing due, so each node has an instant before which nothing of it can be: in a cluster of a thousand a
// tick reads one short array.
#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "node/cluster/rules.h"

namespace guccho::cluster {

namespace {

constexpr Millis kTickPeriod{100};

// The first instant after `t + d`: rules ask for more than a duration.
Instant past(Instant t, Micros d) {
  return t + d + Micros(1);
}

// No rule below can act on the node earlier, unless something happens to it: then it is touched. Too early does no
// harm.
Instant next_look(Core& c, const Node& n) {
  const Micros timeout = peer_timeout(c);
  const Micros half = peer_timeout(c) / 2;
  Instant at = Instant::max();
  const auto by = [&at](Instant t) { at = std::min(at, t); };
  if (timeout != c.config.node_timeout) by(c.now + c.config.node_timeout / 2);  // the timeout may shrink again
  if (n.in_handshake()) by(past(n.known_since, handshake_timeout(c)));
  if (n.link.value == 0) {
    // Without an address it waits to be found.
    if (n.bus_port != 0 && !n.ip.empty() && !n.has(bus::kFlagNoAddr)) by(n.connect_after);
    if (const auto due = name_due(c, n)) by(std::max(*due, n.connect_after));
  } else if (!n.link_open) {
    by(past(n.link_since, timeout));
  } else if (n.ping_sent) {
    // stuck() is true half a timeout after both, or a whole one after the PING; not before the link is as old.
    by(past(std::max(n.link_since + timeout, std::min(*n.ping_sent + timeout, std::max(*n.ping_sent, n.heard) + half)),
            Micros(0)));
    by(past(n.last_ping, half));
  } else if (n.is_watched) {
    by(n.pong_received ? past(ping_due_after(c, n, *n.pong_received), Micros(0)) : c.now);
    if (n.met_at && !n.pinged_us) by(std::max(*n.met_at, n.met_again) + handshake_timeout(c));
  }
  if (n.ping_sent && !n.pfail_now() && !n.has(bus::kFlagFail | bus::kFlagHandshake)) {
    // The last tick before the timeout asks for a step at its very end.
    const Instant timeout_at = past(std::max(*n.ping_sent, n.heard), silence_timeout(c, n));
    const bool is_near = c.now >= timeout_at - kTickPeriod;
    if (is_near) c.wake_at(timeout_at);
    by(is_near ? timeout_at : timeout_at - kTickPeriod);
  }
  if (const std::optional<Instant> late_at = answer_late_at(c, n)) by(*late_at);
  return at;
}

}  // namespace

void peers_tick(Core& c) {
  ping_at_random(c);
  std::vector<Node*> expired;
  c.nodes.visit_due([&](Node& n) {
    if (&n == c.self) return Instant::max();
    if (handshake_expired(c, n)) {
      expired.push_back(&n);
      return Instant::max();
    }
    // A primary that was not watched may have served until now (copy_age.cc).
    if (!std::exchange(n.is_watched, is_watched(c, n)) && n.is_watched && n.heard_serving) n.heard_serving = c.now;
    maintain_link(c, n);
    spread_late_answer(c, n);
    detect_failure(c, n);
    repeat_meet(c, n);
    ping_if_due(c, n);
    return next_look(c, n);
  });
  for (Node* n : expired) {
    if (n->disputed) report_rival_cluster(c, fmt::format("{}:{}", n->ip, n->port));
    c.remove_node(*n);
  }
}

}  // namespace guccho::cluster
