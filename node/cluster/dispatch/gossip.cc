// Gossip on its way in: what a known node says about others, and the extensions of its heartbeat.
#include "node/cluster/dispatch/gossip.h"

#include "node/cluster/decisions/list_adoption.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/peers/failure.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/roles/recovery.h"
#include "node/cluster/roles/roots.h"
#include "node/cluster/roles/roster.h"
#include "node/cluster/roles/twin_writes.h"

namespace guccho::cluster {
namespace {

// Gossip about the future is believed this far ahead of our clock (Redis' number).
constexpr Millis kClockSlack{500};

}  // namespace

// Another node heard from it later than we did: no need for us to ask as well.
void GossipIntake::learn_pong_time(const Node& node, const bus::Gossip& g) {
  if ((g.flags & kUnreachable) != 0 || node.ping_sent || node.is_reported()) return;
  const UnixMillis when{std::chrono::seconds(g.pong_received_s)};
  if (when > step_->wall + kClockSlack) return;
  const Instant at = now() - std::min(step_->wall - when, Millis{std::chrono::hours(24)});
  if (!node.pong_received || at > *node.pong_received) node.pong_received = std::min(at, now());
}

void GossipIntake::on_known(const Node& sender, const Node& node, const bus::Gossip& g) {
  // Only what judges say about others counts: reports are added up to a majority of them.
  if (voters_.is_judge(sender)) {
    if ((g.flags & kUnreachable) != 0) {
      suspicions_.add_failure_report(node, sender.id);
      suspicions_.mark_failed_if_agreed(node);
    } else {
      suspicions_.remove_failure_report(node, sender.id);
    }
  }
  learn_pong_time(node, g);
  membership_->learn_address(node, g);
}

void GossipIntake::on_gossip(const Node* sender, const bus::PingBody& body) {
  for (const bus::Gossip& g : body.gossip) {
    const Node* node = nodes_->find(g.id);
    if (node == self_) continue;
    if (node == nullptr) {
      membership_->learn_node(g);
    } else if (sender != nullptr && node != sender && !node->in_handshake()) {
      on_known(*sender, *node, g);
    }
  }
}

void GossipIntake::on_extensions(const Node& sender, const bus::Extensions& x) {
  membership_->on_names(sender, x);
  if (x.history) {
    membership_->on_history(sender, *x.history);
    roots_.on_history_info(sender, *x.history);
    twin_writes_.compare_with_former_process(sender);
  }
  if (x.generation) {
    rosters_.compare_rosters(sender, *x.generation);
    membership_->on_generation(sender, x);
    recovery_.on_generation(sender);
  }
  if (x.voters && list_adoption_.knows_history_of(sender, *x.voters)) list_adoption_.on_voter_list(sender, *x.voters);
  membership_->on_forgotten(sender, x.forgotten);
}

}  // namespace guccho::cluster
