// Whether the user may fill a target. The nodes judge the commands, and run none of them.
#pragma once

#include "operator/transfer/target/feed.h"

namespace guccho::transfer {

using Writes = std::function<Status(Feed&)>;

// Gives `write` a feed that changes nothing and needs no mark. Fails at the first command that the user may not run.
// That takes the right to MULTI. A user without it passes only if the target has no key to lose.
Status rehearse(const Cluster& cluster, const std::vector<Shard>& shards, Attempt& attempt, const Writes& write);

// Passes if the user may mark and empty the shards, and write any key of any type. A user with narrower rights passes
// if those cover `write`.
Status check_rights(const Cluster& cluster, const std::vector<Shard>& shards, Attempt& attempt,
                    const Writes& write = {});

}  // namespace guccho::transfer
