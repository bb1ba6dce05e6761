// Machines that the world has lost together with nodes of the cluster, and the command that proves their end.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "operator/plan/picture.h"

namespace guccho::ops {

// The machines that are not ready and have a node that does not answer. With `shard`, only the nodes of that shard
// count.
std::set<std::string> lost_machines(const Picture& picture, std::optional<int> shard = std::nullopt);

// The shell line by which a person says that these machines are powered off.
std::string out_of_service_command(const std::set<std::string>& machines);

// The condition MachineLost.
std::optional<Hold> describe_lost_machines(const Picture& picture);

}  // namespace guccho::ops
