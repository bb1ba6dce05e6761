// What a place is started with next, from the spec and from what already runs.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/base/result.h"
#include "operator/backend/local/place.h"
#include "operator/backend/local/state_dir.h"
#include "operator/model/instance.h"
#include "operator/model/redis_cluster.h"

namespace guccho::ops::local {

struct Rendering {
  std::string config;    // text of node.conf
  std::string revision;  // name of what that is
  LocalSpec local;       // where it may listen
};

// Fails when the spec is not admissible, or the first live settings are not stored yet.
Result<Rendering> render(const StateDir& state, const RedisCluster& cluster, InstanceId id, const std::string& revision);

// A place of this shard that may run and was given `revision`; nothing: none was.
std::optional<InstanceId> who_was_given(const std::vector<PlaceFacts>& all, int shard, const std::string& revision);

// As render(), also for the revision of an earlier spec, which cannot be rendered any more: a place that exists stays
// as it is then, and a new one gets what `sibling` has, who was given it.
Result<Rendering> render_given(const StateDir& state, const std::vector<PlaceFacts>& all, const RedisCluster& cluster,
                               const PlaceFacts& place, const std::string& revision, std::optional<InstanceId> sibling);

}  // namespace guccho::ops::local
