// Gossip on its way in: what a known node says about others, and the extensions of its heartbeat.
#include "node/cluster/dispatch/gossip.h"

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/incarnations/incarnations.h"
#include "node/cluster/membership/membership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {

void GossipIntake::on_gossip(const Node* sender, const bus::PingBody& body) {
  for (const bus::Gossip& g : body.gossip) {
    const Node* node = nodes_->find(g.id);
    if (node == self_) continue;
    if (node == nullptr) {
      membership_->learn_node(g);
    } else if (sender != nullptr && node != sender && !node->in_handshake()) {
      failures_->on_gossip(*sender, *node, g);
      membership_->learn_address(*node, g);
    }
  }
}

void GossipIntake::on_extensions(const Node& sender, const bus::Extensions& x) {
  membership_->on_names(sender, x);
  if (x.history) {
    membership_->on_history(sender, *x.history);
    copy_->on_history(sender, *x.history);
    incarnations_->compare_with_former_process(sender);
  }
  if (x.generation) {
    in_sync_->on_generation(sender, *x.generation);
    membership_->on_generation(sender, x);
    recovery_->on_generation(sender);
    copy_->on_generation(sender);
    if (&sender == self_->primary) recovery_->on_generation_of_primary();
  }
  if (x.voters) voters_->on_voter_list(sender, *x.voters);
  membership_->on_forgotten(sender, x.forgotten);
}

}  // namespace guccho::cluster
