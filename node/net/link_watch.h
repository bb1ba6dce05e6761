// Finds connections between nodes whose packets vanish without a reset, as when a firewall has forgotten them. Only the
// peer's kernel has to answer, so a peer that is busy, or reads nothing, keeps its connections.
#pragma once

#include "node/base/time.h"

namespace guccho::net {

// Makes the kernel probe the connection while it is idle. is_dropped() needs that.
void watch_link(int fd, Millis node_timeout);
// The peer's kernel has left packets unanswered, and has acknowledged nothing for two node timeouts, at least 2 s.
bool is_dropped(int fd, Millis node_timeout);

}  // namespace guccho::net
