// Which nodes belong to one shard, and whether this node is alone.
#pragma once

#include <vector>

#include "node/cluster/context.h"

namespace guccho::cluster {

class Shards : Context {
 public:
  using Context::Context;

  bool knows_members() const;
  bool is_lone() const;
  // The other nodes of the shard of `primary`: its replicas, and former primaries that do not follow it yet.
  std::vector<const Node*> shard_peers(const Node& primary) const;
  bool is_shard_peer(const Node& node) const;
  // The node that took the place of a primary. It may have gained or given away slots since.
  Node* successor_of(const Node& primary) const;
};

}  // namespace guccho::cluster
