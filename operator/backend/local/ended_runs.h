// Which runs that a status remembers certainly ended, from the supervisors' records.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "operator/backend/local/place.h"
#include "operator/backend/local/state_dir.h"
#include "operator/model/instance.h"
#include "operator/model/redis_cluster.h"

namespace guccho::ops::local {

// The node that calls itself "myself" in the directory's nodes.conf. Nothing while that cannot be read.
std::optional<NodeId> owner_of(const std::string& data_directory);

// A supervisor starts a process only after it reaped the one before, and one that is put back looks first for a process
// that it may have left: whatever ran in a place before the present run has ended. The evidence is kStorageDeleted
// where the data directory is another node's by now.
std::vector<EndedRun> ended_runs(const StateDir& state, const std::vector<PlaceFacts>& places,
                                 const RedisClusterStatus& status);

}  // namespace guccho::ops::local
