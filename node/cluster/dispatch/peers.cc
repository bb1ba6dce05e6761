// What a tick does for each peer: its link, its heartbeat, its failure. A tick comes ten times a second and nearly
// always finds nothing due, so each node has an instant before which nothing of it can be: in a cluster of a thousand a
// tick reads one short array.
#include "node/cluster/dispatch/peers.h"

#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/links/links.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/queries/bus_timing.h"

namespace guccho::cluster {
namespace {

// The first instant after `t + d`: rules ask for more than a duration.
Instant past(Instant t, Micros d) {
  return t + d + Micros(1);
}

}  // namespace

// No rule below can act on the node earlier, unless something happens to it: then it is touched. Too early does no
// harm.
Instant PeerTicks::next_look(const Node& n) {
  const Micros half = failures_->timeout() / 2;
  Instant at = Instant::max();
  const auto by = [&at](Instant t) { at = std::min(at, t); };
  by(membership_->next_visit(n));
  by(links_->next_visit(n));
  if (links_->is_open(n) && failures_->awaited_since(n)) {
    by(past(failures_->last_ping_at(n), half));
  } else if (links_->is_open(n) && n.is_watched) {
    by(failures_->answered_at(n) ? past(timing_.ping_due_after(n, *failures_->answered_at(n)), Micros(0)) : now());
  }
  by(failures_->plan_next_visit(n));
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
    if (!std::exchange(n.is_watched, timing_.is_watched(n)) && n.is_watched) failures_->note_watched(n);
    links_->maintain(n);
    failures_->visit(n);
    membership_->repeat_meet(n);
    heartbeats_.ping_if_due(n);
    return next_look(n);
  });
  for (const Node* n : expired) {
    membership_->give_up_handshake(*n);
  }
}

}  // namespace guccho::cluster
