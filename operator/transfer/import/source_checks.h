// Finds a source that was named by mistake, or that has data which a scan cannot see.
#pragma once

#include "operator/transfer/attempt.h"
#include "operator/transfer/keys/modules.h"
#include "operator/transfer/shard.h"

namespace guccho::transfer {

// Gives up if the server with this node ID and replication ID is a primary of the target, or a replica of one.
Status check_apart(const std::string& node, const std::string& history, const Cluster& target,
                   const std::vector<Shard>& shards, Attempt& attempt);

// The search module keeps its index definitions outside of keys. Fails if the server has some, unless `skips`.
Result<SkippedModules> check_search_indexes(Connection& server, bool skips);

}  // namespace guccho::transfer
