// Which nodes belong to one shard, and whether this node is alone.
#pragma once

#include <vector>

#include "node/cluster/config.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"

namespace guccho::cluster {

struct ShardsUses {
  const Config& config_;
  const Membership& nodes_;
  Node* const self_;
  const SlotOwners& slots_;
  const ServiceState& service_;
  const Acceptor& acceptor_;
};

class Shards : private ShardsUses {
 public:
  explicit Shards(const ShardsUses& uses) : ShardsUses(uses) {}

  bool knows_members() const;
  bool is_lone() const;
  // The other nodes of the shard of `primary`: its replicas, and former primaries that do not follow it yet.
  std::vector<const Node*> shard_peers(const Node& primary) const;
  bool is_shard_peer(const Node& node) const;
  // The node that took the place of a primary. It may have gained or given away slots since.
  Node* successor_of(const Node& primary) const;
};

}  // namespace guccho::cluster
