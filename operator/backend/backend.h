// The world that runs the nodes: the one interface behind which Kubernetes, local processes and the fake live. It only
// observes and acts; every decision is the planner's. One contract test (tests/unit/operator_backend/contract.h) runs
// over all implementations.
#pragma once

#include <map>
#include <string>

#include "node/base/result.h"
#include "operator/backend/answer.h"
#include "operator/model/instance.h"
#include "operator/model/redis_cluster.h"
#include "operator/settings/sources.h"

namespace guccho::ops {

// Something that happened to a cluster, for people. The engine has removed repetitions.
struct Event {
  enum class Severity { kNormal, kWarning };
  Severity severity = Severity::kNormal;
  std::string reason;  // CamelCase
  std::string message;
  UnixMillis at{};
  bool is_detail = false;  // it belongs in the log, and not among the events that a person reads first
};

// Implementations are called from one thread per object; calls for different objects may come at the same time. All
// acts are idempotent: the same act again is Accepted and changes nothing.
class Backend {
 public:
  virtual ~Backend() = default;

  // Fills in what spec.persistence leaves out, and records it in the status. Each round, before all other calls.
  virtual Status choose_persistence(RedisCluster& /*cluster*/) { return {}; }

  // All places of this cluster, those beyond the desired size included. An error, like complete=false, means unknown.
  // The status names the runs whose end is asked for. Later acts are based on this look: what changed since in a way that
  // matters to them is a Conflict.
  virtual Result<World> observe(const RedisCluster& cluster, const CallContext& call) = 0;

  // Follows each look that finds a release which the operator works with. A world begins no work of its own on a cluster
  // before this call, such as Jobs, or the start of missing processes.
  virtual void take_charge(const RedisCluster& /*cluster*/, const CallContext& /*call*/) {}
  // For a cluster that gets no maintain(): gives its objects their owner back after spec.deletionProtection is switched off.
  virtual Answer restore_owners(const RedisCluster& /*cluster*/, const CallContext& /*call*/) { return Answer::accepted(); }

  // Marks the world as led by this term, so that whoever led before it gets a Conflict or Fenced from then on. Before the
  // first act of a leadership.
  virtual Answer accept_term(const RedisCluster& cluster, FencingTerm term, const CallContext& call) = 0;

  // Makes what belongs to the cluster as a whole (addresses, secrets, budgets) as the resource says. Each round, and before
  // any place is made. What keeps it from that is a trouble of the next look.
  virtual Answer maintain(const RedisCluster& cluster, const CallContext& call) = 0;

  // The record of the live settings, as the last store_settings() of any operator left it. Nothing: there is none, or
  // it cannot be used.
  virtual Result<std::optional<SettingsRecord>> stored_settings(const RedisCluster& cluster, FencingTerm term,
                                                                const CallContext& call) = 0;
  // After stored_settings().
  virtual SettingsSources settings_sources(const RedisCluster& cluster, const CallContext& call) = 0;
  // Nodes that start from now on read it. maintain() shows its published parts to applications.
  virtual Answer store_settings(const RedisCluster& cluster, const SettingsRecord& record, const CallContext& call) = 0;
  // For the next maintain(). A user without a verdict keeps its status.
  virtual void report_users(const ObjectKey& /*cluster*/, const UserVerdicts& /*verdicts*/) {}
  // No resource has this name, so the users that name it are not ready.
  virtual Answer report_absent(const ObjectKey& /*cluster*/, const CallContext& /*call*/) { return Answer::accepted(); }

  // Makes the places (shard, 0) to (shard, size-1) exist, with their storage. What starts in this shard from now on runs
  // `revision`: the one that was given before keeps what was rendered for it, another one is rendered from the present spec.
  // Never removes a place (a smaller size than the present one is Refused) and never restarts a running process: one that
  // runs another revision goes on until restart().
  virtual Answer ensure_shard(const RedisCluster& cluster, int shard, int size, const std::string& revision,
                              const CallContext& call) = 0;

  // Makes the place after a shard's last one, with the shard's newest revision and the storage that new places get. The
  // rules that keep the shard's pods apart do not keep it from `replaced`. The place is gone when its pod is.
  virtual Answer start_successor(const RedisCluster& /*cluster*/, InstanceId /*place*/, InstanceId /*replaced*/,
                                 const CallContext& /*call*/) {
    return Answer::refused("this world has one machine");
  }

  // Ends this incarnation in an orderly way and starts the place again with the newest revision given for its shard.
  // Conflict if another incarnation runs by now.
  virtual Answer restart(const ObjectKey& cluster, InstanceId id, const Incarnation& incarnation,
                         const CallContext& call) = 0;

  // Returns the refusal that restart() would get for this place, and changes nothing.
  virtual Answer check_restart(const ObjectKey& /*cluster*/, InstanceId /*id*/, const CallContext& /*call*/) {
    return Answer::accepted();
  }

  // Asks for the spec's CPU and memory for this incarnation, whose Resizing is possible. If the world will not do that,
  // the answer is a Conflict, and the next look shows the obstacle.
  virtual Answer resize(const RedisCluster& /*cluster*/, InstanceId /*id*/, const Incarnation& /*incarnation*/,
                        const CallContext& /*call*/) {
    return Answer::refused("this world resizes no running node");
  }
  // From now on the instance counts as one of `revision`, whose resources it has got.
  virtual Answer confirm_resize(const ObjectKey& /*cluster*/, InstanceId /*id*/, const Incarnation& /*incarnation*/,
                                const std::string& /*revision*/, const CallContext& /*call*/) {
    return Answer::refused("this world resizes no running node");
  }

  // Ends and removes the place with the highest ordinal of a shard; its storage stays and is then listed under
  // left_storage. Conflict if the incarnation there is another one. The place is observed until its process is gone.
  virtual Answer remove_highest(const ObjectKey& cluster, InstanceId highest, const Incarnation& incarnation,
                                const CallContext& call) = 0;

  // As remove_highest for all places of a shard. Refused unless the shard is the highest one.
  virtual Answer remove_shard(const ObjectKey& cluster, int shard, const CallContext& call) = 0;

  // Deletes storage for ever. Refused while a place uses it. `evidence` says why it is not needed, for the log.
  virtual Answer release_storage(const ObjectKey& cluster, const std::string& storage_id, const std::string& evidence,
                                 const CallContext& call) = 0;

  // Deletes this volume for ever, and ends this incarnation in an orderly way. Its place starts again on a volume of the
  // spec's size and class.
  virtual Answer replace_volume(const RedisCluster& /*cluster*/, InstanceId /*id*/, const Incarnation& /*incarnation*/,
                                const std::string& /*volume*/, const CallContext& /*call*/) {
    return Answer::refused("this world has no volumes");
  }

  // Ends and removes all places of a shard, and keeps their storage. wake() brings the same places back.
  virtual Answer hibernate(const ObjectKey& /*cluster*/, int /*shard*/, const CallContext& /*call*/) {
    return Answer::refused("this world does not hibernate");
  }
  virtual Answer wake(const ObjectKey& /*cluster*/, int /*shard*/, const CallContext& /*call*/) {
    return Answer::refused("this world does not hibernate");
  }

  // Publishes who is primary and who replica (labels, a file): for others to read, never read back by the planner.
  // A place that is not listed is no primary any more if its shard has a listed one.
  virtual Answer set_roles(const ObjectKey& cluster, const std::map<InstanceId, Role>& roles,
                           const CallContext& call) = 0;

  virtual void emit(const ObjectKey& cluster, const Event& event) = 0;
};

}  // namespace guccho::ops
