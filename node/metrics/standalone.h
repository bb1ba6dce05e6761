// INFO for clients that take the cluster for one server.
#pragma once

#include <span>
#include <string_view>

#include "node/metrics/snapshot.h"

namespace guccho::metrics {

// Makes the snapshot that of a primary without cluster support, which is never loading.
void show_as_standalone(Snapshot& snapshot);

// Replaces keyspace and memory by their sums over these texts of INFO. Without any, nothing changes.
void sum_primaries(Snapshot& snapshot, std::span<const std::string_view> infos);

}  // namespace guccho::metrics
