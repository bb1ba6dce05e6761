// The phases of a cluster's first restore, and of its import. Pure. The world runs the programs that a phase asks for.
#pragma once

#include "operator/plan/plan.h"

namespace guccho::ops {

// Call it before the settings of a round are made: a new cluster's first node must already wait for its data.
// Returns an event for a restore or a cutover that has just ended.
std::vector<News> advance_transfers(RedisCluster& cluster, Observed& observed);

// The time that names the cluster's last loss in its backups. The nodes know it when the status was lost.
std::optional<UnixMillis> last_loss_of(const RedisClusterStatus& status);

// Why clients get no keys although every slot has its owner.
std::optional<Hold> awaited_data(const RedisCluster& cluster, const Observed& observed);
// A restore, a first copy or a takeover is under way, and nothing is known to stop it.
std::optional<Hold> running_transfer(const RedisCluster& cluster, const Observed& observed);

}  // namespace guccho::ops
