// Says which subscribers of this node may have missed a message. They lose their connections.
#pragma once

#include <cstdint>
#include <string>

#include "node/base/types.h"
#include "node/pubsub/receipts.h"

namespace guccho::pubsub {

struct Gap {
  enum class Scope : uint8_t {
    kAll,
    // The others concern router ports alone. A cluster port does not promise more than Redis Cluster does.
    kRouterPorts,
    kChannel,
    kEvents,  // keyspace events of the source's shard
    kShard,   // those, and the messages of its shard channels
  };
  Scope scope = Scope::kAll;
  NodeId source = {};
  std::string channel = {};
  // A client is spared if its last subscription has a smaller ticket.
  Ticket from_change = 0;
};

}  // namespace guccho::pubsub
