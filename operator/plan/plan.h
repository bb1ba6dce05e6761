// The operator's heart: from what was observed and what is asked for to the next steps and the status. Pure: the same
// arguments give the same plan, whichever world runs the nodes, and nothing is remembered but the resource's own
// status.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "node/base/time.h"
#include "operator/model/instance.h"
#include "operator/model/node_status.h"
#include "operator/model/redis_cluster.h"
#include "operator/plan/step.h"

namespace guccho::ops {

// An order to move slots that its source refused, or did not answer.
struct RefusedMove {
  std::string id;
  std::string reason;
};

// How far the nodes are with their live settings.
struct SettingsProgress {
  std::optional<LiveStatus> status;
  std::string pending;  // why they are not as the spec says yet; empty: they are, or a trouble says why not
  bool awaits_silent_node = false;  // the cause of `pending`
  std::set<int> shards_without_address;
};

struct Observed {
  World world;
  // The answers of the nodes that were asked. One that is missing is silence: unknown, nothing else.
  std::map<InstanceId, NodeStatus> nodes;
  std::map<InstanceId, std::string> errors = {};  // why a node that was asked gave no answer
  std::map<NodeId, RefusedMove> refused_moves = {};  // by source, where that was the fate of its last order
  SettingsProgress settings = {};
};

// Something that would be done but must not be now, with its name and its reason.
struct Hold {
  std::string name;     // CamelCase, e.g. "NodeSilent"
  std::string message;  // "0-1 does not answer: nothing is forgotten before every node answered"
  friend bool operator==(const Hold&, const Hold&) = default;
};

// Something that happened to the cluster since the last round, for an event.
struct News {
  bool warning = false;
  std::string reason;  // CamelCase
  std::string message;
  bool is_of_step = false;  // a change may bring one for each node
};

struct Plan {
  // Carried out in order. None depends on the effect of another, so that a refused one does not hold up the rest.
  std::vector<Step> steps;
  std::vector<Hold> holds;
  std::vector<News> news;
  RedisClusterStatus status;
  std::map<InstanceId, Role> roles;  // of the nodes that answered
  std::map<InstanceId, LastEnd> last_ends;  // also of a restart that is under way
  std::optional<Millis> checkpoint_age;     // of the archive; it changes too often for the status
  std::string failing_backup;               // see TransferNews
  Millis wait{};                     // when to look again if nothing wakes us
};

// "Shard 0 at 2024-05-01T10:20:30.000Z: ... It had 200 keys at the last look, and went on with 0."
std::string describe(const ShardLoss& loss);

// Why the nodes must not get the spec's maxmemory while they run; nothing: their data fits it.
std::optional<Hold> lacks_room(const Observed& observed, const RedisCluster& desired);

// The resource's own status is the memory of earlier rounds (which node lived where, was it formed). `now` dates
// conditions, and tells their age. O(nodes^2), the size of all views.
Plan plan(const Observed& observed, const RedisCluster& desired, UnixMillis now);

}  // namespace guccho::ops
