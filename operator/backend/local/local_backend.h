// The world of processes on this machine: each node runs under a supervisor of its own (node/supervise), which keeps it
// running while no operator lives. This side only writes desired state beside the supervisors and reads their records.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "operator/backend/backend.h"
#include "operator/backend/local/addresses.h"
#include "operator/backend/local/rendering.h"
#include "operator/backend/local/spawn.h"
#include "operator/backend/local/state_dir.h"

namespace guccho::ops::local {

// What runs, without changing anything: for those who do not lead. `complete` is false when some file cannot be read.
Result<World> observe_only(const StateDir& state);

// Whether `guccho down` has ended all nodes, and no `guccho up` came since.
bool is_shut_down(const StateDir& state);

// One state directory is one cluster, so that the object keys in the calls say nothing new. The caller holds
// StateDir::lead(). Not thread-safe: one object, one thread.
class LocalBackend final : public Backend {
 public:
  // `node_program`: guccho-node, absolute. `on_event`: shown to people as it happens; may be empty.
  LocalBackend(StateDir state, std::string node_program, std::function<void(const Event&)> on_event);

  Result<World> observe(const RedisCluster& cluster, const CallContext& call) override;
  // Mends what no supervisor can: supervisors that are missing (killed, or a machine that was booted) are put
  // back, which in the other world is the part of the kubelet's service manager, and a node that cannot start because
  // others took its ports gets new ones. At most once in 2 s for each place. A node that ended is started again with
  // the spec of now.
  void take_charge(const RedisCluster& cluster, const CallContext& call) override;
  // The lock on the state directory keeps every other operator out.
  Answer accept_term(const RedisCluster&, FencingTerm, const CallContext&) override { return Answer::accepted(); }
  Answer maintain(const RedisCluster& cluster, const CallContext& call) override;
  Result<std::optional<SettingsRecord>> stored_settings(const RedisCluster& cluster, FencingTerm term,
                                                        const CallContext& call) override;
  SettingsSources settings_sources(const RedisCluster& cluster, const CallContext& call) override;
  Answer store_settings(const RedisCluster& cluster, const SettingsRecord& record, const CallContext& call) override;
  Answer ensure_shard(const RedisCluster& cluster, int shard, int size, const std::string& revision,
                      const CallContext& call) override;
  Answer restart(const ObjectKey& cluster, InstanceId id, const Incarnation& incarnation,
                 const CallContext& call) override;
  Answer remove_highest(const ObjectKey& cluster, InstanceId highest, const Incarnation& incarnation,
                        const CallContext& call) override;
  Answer remove_shard(const ObjectKey& cluster, int shard, const CallContext& call) override;
  Answer release_storage(const ObjectKey& cluster, const std::string& storage_id, const std::string& evidence,
                         const CallContext& call) override;
  Answer set_roles(const ObjectKey& cluster, const std::map<InstanceId, Role>& roles, const CallContext& call) override;
  void emit(const ObjectKey& cluster, const Event& event) override;

  // `guccho down`: asks every node to end in an orderly way, and every supervisor with it; replicas first, since a
  // primary that ends hands its role to a replica and waits for it. To be called until it says that nothing runs.
  Result<bool> stop_all();
  // `guccho up` after it: lets all places run again that were not removed.
  Status resume_all();

 private:
  using AllFacts = std::vector<PlaceFacts>;

  void mend(const PlaceFacts& facts, const AllFacts& all, const CallContext& call);
  Result<RedisCluster> present_resource() const;
  std::optional<Rendering> render_present(const RedisCluster& cluster, InstanceId id);
  void take_spec_over(const PlaceFacts& facts);
  Status write_rendering(PlaceFacts& facts, const Rendering& rendering);
  Status move_place(const PlaceFacts& facts, const AllFacts& all, const CallContext& call);
  Answer ensure_place(const RedisCluster& cluster, InstanceId id, const std::string& revision,
                      std::optional<InstanceId> sibling, const AllFacts& all);
  Status start(const PlaceFacts& facts, const LocalSpec& local);
  void report_busy_ports(InstanceId id, const Addresses& addresses);
  Status restart_place(InstanceId id);
  void end_supervisor(const PlaceFacts& facts, const CallContext& call);
  Answer remove(const PlaceFacts& facts);

  StateDir state_;
  SupervisorSpawner spawner_;
  std::function<void(const Event&)> on_event_;
  std::map<InstanceId, int64_t> mended_at_;  // seconds of the monotonic clock, from 1
  std::set<uint16_t> reported_busy_;
  // As of the last look.
  std::optional<SettingsRecord> settings_;
  bool paused_ = false;
  RedisClusterStatus resolved_;  // what absent fields of the spec mean
  std::string last_problem_;     // of the present spec, as it was said last
  bool stopping_ = false;        // stop_all() was called: nothing is started any more
};

}  // namespace guccho::ops::local
