// A node alone answers as a server without cluster support, until CONFIG SET enables the cluster.
#pragma once

#include "node/cluster/view.h"
#include "node/commands/context.h"
#include "node/commands/host.h"

namespace guccho::commands {

inline bool is_plain_server(const Context& c) {
  return !c.config.cluster_enabled && c.host.cluster.view()->lone;
}

// Runs the handler, unless the node is a plain server. The AOF and an attached transfer may still send the command,
// since they clear slots.
template <Handler kHandler>
void needs_cluster(Context& c) {
  if (!c.caller.from_primary && is_plain_server(c)) return c.reply.error(kNoClusterSupport);
  kHandler(c);
}

}  // namespace guccho::commands
