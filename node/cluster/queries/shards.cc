// A node's shard shows in whom it follows, and otherwise in its shard ID.
#include "node/cluster/queries/shards.h"

#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"

namespace guccho::cluster {

bool Shards::knows_members() const {
  return std::ranges::any_of(nodes_, [&](const Node* n) { return n != self_ && !n->in_handshake(); });
}

// An epoch above 0 is the sign on disk that this node had to do with a cluster.
bool Shards::is_lone() const {
  return config_.may_be_lone && !service_.was_member && nodes_.size() == 1 && slots_.assigned() == 0 &&
         acceptor_.current_epoch().value == 0;
}

std::vector<const Node*> Shards::shard_peers(const Node& primary) const {
  std::vector<const Node*> peers;
  for (const Node* n : nodes_) {
    // A former primary that has not heard of its successor keeps its replicas.
    const Node& head = n->primary != nullptr ? *n->primary : *n;
    const bool same_shard = !head.shard_id.is_null() && head.shard_id == primary.shard_id && !n->owns_slots();
    if (n != &primary && (&head == &primary || same_shard)) peers.push_back(n);
  }
  return peers;
}

bool Shards::is_shard_peer(const Node& node) const {
  const auto shard = [](const Node& n) { return n.is_replica() ? static_cast<const Node*>(n.primary) : &n; };
  return shard(node) == shard(*self_) && shard(node) != nullptr;
}

Node* Shards::successor_of(const Node& primary) const {
  const auto found = std::ranges::find_if(nodes_, [&](const Node* n) {
    return n->owns_slots() && !n->shard_id.is_null() && n->shard_id == primary.shard_id &&
           n->config_epoch > primary.config_epoch;
  });
  return found != nodes_.end() ? *found : nullptr;
}

}  // namespace guccho::cluster
