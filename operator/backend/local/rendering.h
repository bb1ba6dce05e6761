// What a place is started with next, from the spec and from what already runs.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/result.h"
#include "operator/backend/local/place.h"
#include "operator/backend/local/state_dir.h"
#include "operator/model/instance.h"
#include "operator/model/redis_cluster.h"

namespace guccho::ops::local {

// A revision's name, without what says that a password waits.
std::string_view name_of_revision(std::string_view revision);

struct Rendering {
  std::string config;    // text of node.conf
  std::string revision;  // name of what that is
  LocalSpec local;       // where it may listen
};

// With live settings the password is among those. Otherwise:
// Nodes with a password and nodes without it, or with another one, do not replicate from each other, and one that is
// restarted alone would lose what it holds. So a change of the password waits: while any node of the cluster may run,
// all are started with the one that those have, under a revision that says so; the first that starts when none runs
// (`guccho down`, then `guccho up`) and all after it have the new one. Fails when the spec is not admissible.
Result<Rendering> render(const StateDir& state, const std::vector<PlaceFacts>& all, const RedisCluster& cluster,
                         InstanceId id, const std::string& revision);

// Of the nodes without live settings that may run. Nothing: none does, or that is not known.
std::optional<std::string> password_of_running_nodes(const StateDir& state);

// Whether the nodes that run have another password than the spec's file holds.
bool password_waits(const StateDir& state, const std::vector<PlaceFacts>& all, const RedisClusterSpec& spec);

// Whether `next` is what the place has already, but for a password that waits.
bool lacks_only_password(const StateDir& state, InstanceId id, const Rendering& next);

// A place of this shard that may run and was given `revision`; nothing: none was.
std::optional<InstanceId> who_was_given(const std::vector<PlaceFacts>& all, int shard, const std::string& revision);

// As render(), also for the revision of an earlier spec, which cannot be rendered any more: a place that exists stays
// as it is then, and a new one gets what `sibling` has, who was given it.
Result<Rendering> render_given(const StateDir& state, const std::vector<PlaceFacts>& all, const RedisCluster& cluster,
                               const PlaceFacts& place, const std::string& revision, std::optional<InstanceId> sibling);

// Corrects the names of revisions in `world`. Where places of a shard were given different ones, that of the present
// spec counts. And a node for which nothing but the password would change gains nothing by a restart while others run:
// it runs the new revision as far as it can.
void name_revisions(const StateDir& state, const std::vector<PlaceFacts>& all, const RedisCluster& cluster,
                    World& world);

// Whether a place may be started with the configuration that it had, when none can be rendered: an error unless its
// password is that of those that may run.
Status check_as_it_was(const StateDir& state, const std::vector<PlaceFacts>& all, InstanceId id);

}  // namespace guccho::ops::local
