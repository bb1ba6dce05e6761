// The RedisCluster resource (guccho.io/v1): what a person asks for (spec) and what the operator reports (status).
// The schema (types, defaults, limits, unknown fields) is the CRD file alone: see operator/model/parse.h.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/types.h"
#include "node/slots/slots.h"
#include "operator/model/access.h"
#include "operator/model/hibernation.h"
#include "operator/model/instance.h"
#include "operator/model/replacement.h"
#include "operator/model/volume_change.h"

namespace guccho::ops {

inline constexpr std::string_view kApiVersion = "guccho.io/v1";
inline constexpr std::string_view kKind = "RedisCluster";

// Which resource: unique within one world.
struct ObjectKey {
  std::string namespace_name;  // "default" where the file says none
  std::string name;
  std::string str() const { return namespace_name + "/" + name; }
  friend auto operator<=>(const ObjectKey&, const ObjectKey&) = default;
};

enum class Acknowledge : uint8_t { kAuto, kPrimary, kReplica };

// What a node keeps on its storage. kNone: only nodes.conf; its keys are gone after a restart without a replica.
enum class PersistenceMode { kNone, kSnapshot, kLog };
std::string_view to_string(PersistenceMode mode);

// Labels and annotations that the user wants on one kind of the cluster's objects.
struct ExtraMetadata {
  std::map<std::string, std::string> labels;
  std::map<std::string, std::string> annotations;
  friend bool operator==(const ExtraMetadata&, const ExtraMetadata&) = default;
};

struct StorageSpec {
  std::string size;           // Kubernetes quantity; a local directory has no size
  std::string storage_class;  // empty: the world's default
  std::string reclaim_policy;  // "Delete": the storage goes with the resource
  friend bool operator==(const StorageSpec&, const StorageSpec&) = default;
};

struct PersistenceSpec {
  PersistenceMode mode = PersistenceMode::kNone;
  StorageSpec storage;
  bool lacks_mode = false;  // the resource names none, and nothing has chosen one yet
  friend bool operator==(const PersistenceSpec&, const PersistenceSpec&) = default;
};

// The mode and the size that a cluster runs with, whether the spec names them or not (persistence.h).
struct PersistenceInForce {
  PersistenceMode mode = PersistenceMode::kNone;
  std::string size;  // empty: no volumes
  bool size_is_chosen = false;
  friend bool operator==(const PersistenceInForce&, const PersistenceInForce&) = default;
};

// Kubernetes quantities, empty where not given. Locally limits.cpu and limits.memory become io-threads and maxmemory.
struct Quantities {
  std::string cpu;
  std::string memory;
  friend bool operator==(const Quantities&, const Quantities&) = default;
};
struct ResourcesSpec {
  Quantities requests;
  Quantities limits;
  friend bool operator==(const ResourcesSpec&, const ResourcesSpec&) = default;
};

// Where the password of the default user comes from: at most one of the two; neither: no password.
struct AuthSpec {
  std::string secret_name;    // Kubernetes: key "password" of this Secret
  std::string password_file;  // local: first line of this file
  friend bool operator==(const AuthSpec&, const AuthSpec&) = default;
};

// Only the local world reads it.
struct LocalSpec {
  std::string host;         // address of every node
  uint16_t first_port = 0;  // client port of the first node; the next ones follow; 0: the backend's default
  uint16_t first_router_port = 0;
  uint16_t first_metrics_port = 0;  // 0: nodes have none, as for the next two
  uint16_t first_reader_port = 0;
  uint16_t first_sentinel_port = 0;
  friend bool operator==(const LocalSpec&, const LocalSpec&) = default;
};

// Where pods of one shard may run, besides the soft rule that keeps them apart by machine and zone.
struct PlacementSpec {
  std::string topology_key = "kubernetes.io/hostname";
  bool required = false;  // a pod that would sit beside another one of its shard stays Pending
  std::optional<bool> spread = std::nullopt;  // see spreads_pods()
  std::optional<int> replace_after_seconds = std::nullopt;  // no part of a revision
  friend bool operator==(const PlacementSpec&, const PlacementSpec&) = default;
};

enum class PullPolicy { kIfNotPresent, kAlways, kNever };
std::string_view to_string(PullPolicy policy);

enum class UpdateStrategy { kRollingUpdate, kOnDelete };
std::string_view to_string(UpdateStrategy strategy);

// The measure that a division of the slots evens out.
enum class BalanceBy { kSlots, kMemory };
std::string_view to_string(BalanceBy measure);

// No part of a revision.
struct SlotMovesSpec {
  std::string bytes_per_second;         // Kubernetes quantity; empty or 0: no limit
  std::optional<BalanceBy> balance_by;  // none: by slots
  int max_parallel = 0;                 // 0: the number of shards decides
  friend bool operator==(const SlotMovesSpec&, const SlotMovesSpec&) = default;
};

struct RedisClusterSpec {
  int primaries = 0;
  int replicas_per_primary = 0;
  std::string version;  // empty: the operator's own when the cluster was made (status.version)
  std::string image;    // empty: the one that belongs to the version (status.image)
  PullPolicy image_pull_policy = PullPolicy::kIfNotPresent;
  std::vector<std::string> image_pull_secrets;
  // redis.conf directives, values as redis.conf writes them. Directives that the operator sets itself are refused.
  std::map<std::string, std::string> config;
  PersistenceSpec persistence;
  ResourcesSpec resources;
  AuthSpec auth;
  LocalSpec local;
  PlacementSpec placement;
  SlotMovesSpec slot_moves;
  Acknowledge acknowledge = Acknowledge::kAuto;  // spec.durability.acknowledge
  bool linearizable_reads = false;               // spec.durability.linearizableReads
  bool disruption_budget = true;  // one for each shard
  UpdateStrategy update_strategy = UpdateStrategy::kRollingUpdate;
  bool allow_pause = false;        // a shard without replicas may restart from its files, and serves nothing meanwhile
  int max_parallel_restarts = 0;   // spec.updateStrategy.maxParallel; 0: the number of shards decides
  ExtraMetadata service_metadata;  // spec.service
  ExtraMetadata claim_metadata;    // spec.persistence.storage
  std::string pod_template;  // JSON object, merged over the pods that the operator makes; empty: none
  bool paused = false;       // the operator looks and reports, and changes nothing
  // No part of a revision.
  bool deletion_protection = false;
  bool hibernate = false;
  // spec.podsInherit: patterns for the names of the resource's labels and annotations.
  std::optional<std::vector<std::string>> inherited_labels;  // none: all
  std::vector<std::string> inherited_annotations;
  std::optional<TlsSpec> tls;
  std::optional<NodeTls> node_tls;
  PortsSpec ports;
  std::vector<ListenerSpec> listeners;
  std::optional<NetworkPolicySpec> network_policy;
  std::optional<int> rotation_grace_seconds;
  TransfersSpec transfers;

  int shard_size() const { return 1 + replicas_per_primary; }
  int total() const { return primaries * shard_size(); }
  friend bool operator==(const RedisClusterSpec&, const RedisClusterSpec&) = default;
};

enum class Phase { kInitializing, kReconciling, kReady, kDegraded, kFailed, kHibernated };
std::string_view to_string(Phase phase);

enum class ConditionStatus { kTrue, kFalse, kUnknown };
std::string_view to_string(ConditionStatus status);

// One condition of the status: listType=map, key type.
struct Condition {
  std::string type;
  ConditionStatus status = ConditionStatus::kUnknown;
  std::string reason;   // CamelCase, for programs
  std::string message;  // for people
  UnixMillis last_transition{};
  friend bool operator==(const Condition&, const Condition&) = default;
};

// Why the process in a place last ended.
struct LastEnd {
  std::string reason;  // CamelCase: OOMKilled, Error, Rollout, Moved, PodReplaced, ...
  UnixMillis at{};     // when the operator saw the next process
  int restarts = 0;    // of this place, as far as the operator saw them
  friend bool operator==(const LastEnd&, const LastEnd&) = default;
};

struct NodeSummary {
  NodeId id;
  InstanceId instance;
  Role role = Role::kPrimary;
  std::string zone;
  std::string slots;  // "0-5460", empty for a replica
  bool in_sync = false;
  std::optional<int> copies = {};  // of a primary with an in-sync set: itself and those replicas
  bool member = false;
  DataGeneration generation;  // of the data that it held last; 0: none
  // Its last run, as its world names it, and where that was: what a proof of its end is about.
  Incarnation run;
  std::string machine;
  std::string boot;
  std::string volume;             // see Instance
  std::optional<Evidence> ended;  // that run certainly ended
  uint64_t keys = 0;              // when it last served slots: the measure of a loss
  std::string last_write = {};    // its timeline history up to the last write that it served or followed
  bool has_set_aside = false;     // a whole copy, or the keys of slots
  bool missed_loss = false;       // its shard has lost data since it last answered, and its files may have that data
  std::optional<UnixMillis> last_loss;  // the time of the last loss that it told of, so that each counts once
  bool maxmemory_lowered = false;       // by the operator, for this run: a cache shrinks before its rollout
  bool is_silent = false;               // it did not answer, so the other fields are its last known ones
  bool restart_due = false;             // the annotation guccho.io/restart means this run
  std::string ending = {};              // why the operator ends this run: the next LastEnd::reason
  std::optional<LastEnd> last_end = {};
  std::optional<UnixMillis> end_noticed = {};  // when the operator first knew of its end; none once it answers again
  friend bool operator==(const NodeSummary&, const NodeSummary&) = default;
};

// The last order to move slots between two nodes, while it runs or after it has failed.
struct MoveOrder {
  static constexpr int kMostFailures = 1'000'000;

  NodeId source;
  NodeId target;
  std::string id = {};     // of its migration; empty: it has ended
  int64_t generation = 0;  // of the spec that it was given for; 0: not known
  uint64_t bytes_per_second = 0;
  std::optional<UnixMillis> waiting_since = {};
  int failures = 0;         // in a row
  std::string reason = {};  // of the last failure
  std::optional<UnixMillis> retry_at = {};
  friend bool operator==(const MoveOrder&, const MoveOrder&) = default;
};

// Slots that are to move between shards.
struct Moves {
  int slots_left = 0;
  int slots_total = 0;  // since the moves began
  UnixMillis began{};
  std::optional<UnixMillis> expected_end;  // once some slots have moved, and while the moves keep their pace
  std::vector<MoveOrder> orders = {};
  // The shards that a division by memory has sent slots to, ascending. They give none, so that the division ends.
  std::vector<int> receivers = {};
  friend bool operator==(const Moves&, const Moves&) = default;
};

// A shard went on with less than it had held, or may have held.
struct ShardLoss {
  int shard = 0;
  UnixMillis time{};
  UnixMillis noticed{};  // by the operator
  std::string reason;    // CamelCase
  std::string message;
  uint64_t keys_before = 0;  // at the operator's last look
  uint64_t keys_after = 0;   // at its first look afterwards
  friend bool operator==(const ShardLoss&, const ShardLoss&) = default;
};

// The last attempt to get a replica's pod onto another machine. A failed one stays, so that it is not repeated at once.
struct PodMove {
  InstanceId place;
  Incarnation run;  // that is to end
  UnixMillis began{};
  std::string machines;  // a hash of the machines that could take it
  int excess = 0;        // voters too many on single machines, before the move
  bool over = false;
  friend bool operator==(const PodMove&, const PodMove&) = default;
};

// The largest loss after which the nodes would serve every slot again without the operator.
struct Tolerance {
  std::string can_lose;    // Zone, Machine, Node or Nothing; empty: the cluster is not formed
  std::string limited_by;  // why it cannot lose more
  friend bool operator==(const Tolerance&, const Tolerance&) = default;
};

// A shard that does not answer until a node returns or a person decides.
struct DownShard {
  int shard = 0;
  std::string reason;  // CamelCase
  std::string cause;
  std::string command;
  friend bool operator==(const DownShard&, const DownShard&) = default;
};

// What the operator last said. It is also the planner's only memory: which node lived where, and whether the cluster
// was ever formed, and into how many shards. Apart from its time and the counts of keys it has discrete facts only, so that it is
// written when something happened.
struct RedisClusterStatus {
  Phase phase = Phase::kInitializing;
  int64_t observed_generation = 0;
  std::optional<UnixMillis> checked;  // when the operator last asked the nodes; the engine sets it, not the planner
  // Among how many shards the slots are divided; 0 while none was assigned. From the first assignment on (it is written
  // before that is sent) this counts and not the spec, whatever becomes of the slots' owners.
  int shards = 0;
  int primaries = 0;        // primaries that own slots
  int replicas = 0;         // replicas that follow one
  int ready_instances = 0;  // answering, loaded, and in sync if replicas
  std::string selector;     // for the scale subresource
  // What absent fields of the spec mean for this cluster, resolved once, so that a newer operator restarts nothing.
  std::string version;
  std::string image;
  bool spread = false;
  // The image that a pod last served with, and its release. Jobs use the image, so that a wrong image stops no backup.
  std::string proven_image;
  std::string proven_version;
  bool ownerless = false;      // by spec.deletionProtection, some objects may lack their owner reference
  std::optional<Moves> moves;  // none: every slot is where it shall be
  std::string rebalanced;      // the last value of RedisCluster::rebalance that was carried out
  std::string restarted;       // the last value of RedisCluster::restart that was taken up
  std::optional<int> extra_replica;  // this shard has one more replica for its restart, so that it never has one copy
  std::vector<Replacement> replacements;  // at most one for each shard, ascending
  std::optional<PodMove> pod_move;
  std::optional<PersistenceInForce> persistence;  // none: the nodes are no pods
  std::optional<VolumeChange> volumes;  // none: the nodes are no pods
  std::optional<Hibernation> hibernation;
  std::optional<LiveStatus> live;  // none: not all nodes have had the same live settings yet
  TransfersStatus transfers;
  Tolerance tolerance;
  std::string data_safety;  // one word, such as Safe or OneCopy
  std::vector<DownShard> shards_down;
  std::vector<ShardLoss> losses;  // the newest first; one for each shard at most
  std::vector<Condition> conditions;
  // Also of nodes that are silent, and of removed places until they are forgotten everywhere and their storage is gone.
  std::vector<NodeSummary> nodes;
  // A volume that returns from a snapshot tells its peers of these nodes again.
  std::vector<NodeId> forgotten_nodes;

  const Condition* condition(std::string_view type) const;
  friend bool operator==(const RedisClusterStatus&, const RedisClusterStatus&) = default;
};

struct RedisCluster {
  ObjectKey key;
  std::string uid;         // of this very object; a deleted and remade one has another
  std::string version;     // of the object as it was read (resourceVersion): equal or not, nothing else
  int64_t generation = 1;  // grows with each change of the spec
  UnixMillis created{};    // only an API server tells it
  bool deleting = false;   // its removal was asked for
  std::string rebalance;   // annotation guccho.io/rebalance: a value that was not there before asks for an even spread
  std::string restart;     // annotation guccho.io/restart: a new value asks for a restart of every node
  // The annotations guccho.io/rotate-password and rotate-authority: a new value asks for a new one.
  std::string rotate_password;
  std::string rotate_authority;
  bool confirms_volume_change = false;  // the annotation guccho.io/replace-volumes is "true"
  std::map<std::string, std::string> labels;
  std::map<std::string, std::string> annotations;  // those that spec.podsInherit selects
  RedisClusterSpec spec;
  RedisClusterStatus status;
};

// Whether the pods of all shards are spread over machines and zones. Clusters of older releases must ask for it, since
// it changes their pods.
inline bool spreads_pods(const RedisCluster& cluster) {
  return cluster.spec.placement.spread.value_or(cluster.status.spread);
}

inline bool replaces_volumes(const RedisClusterStatus& status) {
  return status.volumes && status.volumes->state == VolumeChange::State::kReplacing;
}

// Null: no member of this shard is replaced.
inline const Replacement* replacement_in(const std::vector<Replacement>& replacements, int shard) {
  const auto found = std::ranges::find(replacements, shard, [](const Replacement& each) { return each.place.shard; });
  return found == replacements.end() ? nullptr : &*found;
}

// Whether this shard has a place beyond those of the spec, for an extra replica or a successor.
inline bool has_extra_place(const RedisClusterStatus& status, int shard) {
  return status.extra_replica == shard || replacement_in(status.replacements, shard) != nullptr;
}

// A cluster may start from the volumes of an earlier one only until its slots have had their owners once.
inline bool is_starting(const RedisClusterStatus& status) {
  return status.shards == 0;
}

// A name of all that a node process is started with apart from its place and addresses: equal text, no restart needed.
// 16 hexadecimal characters.
std::string revision_of(const RedisClusterSpec& spec);
// With what its status says for the version and image that the spec leaves out, and without its live settings.
std::string revision_of(const RedisCluster& cluster);

}  // namespace guccho::ops
