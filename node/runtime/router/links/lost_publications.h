// A primary sends a command's messages on the bus, and its outcome to the replicas. If it fails in between, the
// successor knows the outcome of messages that never left, or runs the command again although they did.
#pragma once

#include <span>

#include "node/runtime/router/links/inquiries.h"
#include "node/runtime/worker/node_state.h"

namespace guccho::runtime {

// For requests whose outcomes a successor has told. All nodes close the subscribers that these requests may concern.
void report_lost_publications(NodeState& node, std::span<const Inquiries::Lost> requests);

}  // namespace guccho::runtime
