// NodeAdmin over gRPC: the client of proto/guccho/admin/v1/admin.proto. Its targets are Unix sockets in the nodes' data
// directories, or pods, with mutual TLS.
#pragma once

#include <memory>

#include "operator/backend/node_admin.h"

namespace guccho::ops {

// How long a channel stays after its last call. gRPC dials a dead address for as long as its channel exists.
struct ChannelLifetimes {
  Millis connected{60'000};
  Millis unconnected{3'000};
  // A connection ends when the node's machine has not acknowledged its bytes for this long.
  Millis unacknowledged{5'000};
};

// Connections are made when first needed, and never through a proxy. One that broke is made again by the next call.
std::unique_ptr<NodeAdmin> make_grpc_node_admin(ChannelLifetimes lifetimes = {});

}  // namespace guccho::ops
