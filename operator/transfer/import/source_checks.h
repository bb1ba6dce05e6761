// Finds a source that was named by mistake, or that has data which a scan cannot see.
#pragma once

#include "operator/transfer/attempt.h"
#include "operator/transfer/keys/modules.h"
#include "operator/transfer/shard.h"

namespace guccho::transfer {

// Gives up if the server with this node ID and replication ID is a primary of the target, or a replica of one.
Status check_apart(const std::string& node, const std::string& history, const Cluster& target,
                   const std::vector<Shard>& shards, Attempt& attempt);

// For a server that does not answer FT._LIST. Fails if it may have index definitions, unless `skips`.
Result<SkippedModules> check_hidden_indexes(Connection& server, bool skips);

}  // namespace guccho::transfer
