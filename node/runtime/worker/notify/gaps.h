// Which subscriptions get keyspace events, and which clients a gap in the messages of other nodes concerns.
#pragma once

#include <string>
#include <string_view>

#include "node/cluster/view.h"
#include "node/commands/host.h"
#include "node/config/config.h"
#include "node/pubsub/gap.h"
#include "node/runtime/worker/connection/client_state.h"

namespace guccho::runtime {

// The shard of a node is named by its primary.
inline const NodeId& shard_of(const cluster::NodeView& node) {
  return node.is_replica() ? node.primary_id : node.id;
}

bool is_event_channel(std::string_view channel);
bool may_get_events(commands::SubscriptionKind kind, std::string_view name);

bool is_concerned(const ClientState& client, const pubsub::Gap& gap, const cluster::View& view,
                  const config::Config& config);
// For the log: what the subscribers may have missed.
std::string print_gap(const pubsub::Gap& gap);

}  // namespace guccho::runtime
