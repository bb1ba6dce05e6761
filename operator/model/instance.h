// The world that runs the nodes, as the planner sees it: places, the processes in them, their storage. No pod, process,
// port allocation or StatefulSet appears here; each backend translates its own world into these values.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "node/base/time.h"
#include "node/base/types.h"
#include "operator/model/transfers.h"

namespace guccho::ops {

enum class Role { kPrimary, kReplica };
std::string_view to_string(Role role);

// A place in the cluster's layout. It names where a node runs, never which node (that is the NodeId) and never its
// role.
struct InstanceId {
  int shard = 0;
  int ordinal = 0;
  std::string str() const;  // "0-1"
  friend auto operator<=>(const InstanceId&, const InstanceId&) = default;
};

// One run of a node in a place, as the world names it: another process is another incarnation. Opaque; locally boot id,
// process id and start time, on Kubernetes the pod's uid and the container's restart count.
struct Incarnation {
  std::string value;
  friend auto operator<=>(const Incarnation&, const Incarnation&) = default;
};

// Why the world knows that something is gone for good. There is no member for silence.
enum class Evidence { kProcessReaped, kContainerTerminated, kStorageDeleted, kMachineDeleted };
std::string_view to_string(Evidence evidence);

// The life of one incarnation.
struct Pending {
  std::string reason;  // "its supervisor is starting"; nothing ran here yet (after a process ended the life is Gone)
  friend bool operator==(const Pending&, const Pending&) = default;
};
struct Running {
  friend bool operator==(const Running&, const Running&) = default;
};
struct Terminating {
  friend bool operator==(const Terminating&, const Terminating&) = default;
};
struct UnknownLife {   // the world cannot say: its supervisor or its machine does not answer
  UnixMillis since{};  // of the last thing that is known
  friend bool operator==(const UnknownLife&, const UnknownLife&) = default;
};
// This incarnation ended; the place may start another one (a supervisor's restart), which is then observed instead.
struct Gone {
  Evidence evidence = Evidence::kProcessReaped;
  std::string detail;  // "killed by signal 9"
  friend bool operator==(const Gone&, const Gone&) = default;
};
using Life = std::variant<Pending, Running, Terminating, UnknownLife, Gone>;
std::string describe(const Life& life);

enum class StorageState { kAbsent, kPresent, kReleasing };

struct StorageInfo {
  std::string id;    // opaque; locally the data directory
  InstanceId place;  // whose it is, or was
  StorageState state = StorageState::kAbsent;
  uint64_t size = 0;  // bytes; 0: the world sets no limit
  friend bool operator==(const StorageInfo&, const StorageInfo&) = default;
};

// How to reach a node. `host` is what other nodes are told.
struct Endpoints {
  std::string host;
  uint16_t port = 0;
  uint16_t tls_port = 0;  // 0: none
  uint16_t bus_port = 0;
  uint16_t router_port = 0;  // 0: none
  std::string admin;         // gRPC target: "unix:/path" or "host:port"
  // These three are of a local node. 0: none.
  uint16_t metrics_port = 0;
  uint16_t reader_port = 0;
  uint16_t sentinel_port = 0;
  friend bool operator==(const Endpoints&, const Endpoints&) = default;
};

// Whether a running process can get the present spec's CPU and memory without a restart, and how far that is.
struct Resizing {
  enum class State : uint8_t { kImpossible, kPossible, kAsked, kApplied };
  State state = State::kImpossible;
  std::optional<UnixMillis> began;  // for the present spec
  std::string obstacle;             // why it is impossible, if only the resources differ
  friend bool operator==(const Resizing&, const Resizing&) = default;
};

struct Instance {
  InstanceId id;
  // Of the current or, when the life is Gone, of the last process. Empty before the first start.
  Incarnation incarnation;
  Life life = Pending{};
  std::string revision;  // what it was started with, or last resized to: revision_of() at that time
  StorageInfo storage;
  Endpoints endpoints;
  std::string zone;       // empty: unknown
  std::string host_name;  // the machine
  std::string boot;       // of the machine: another boot ended all that ran before it; empty: unknown
  std::string volume;     // the uid of the claim that holds its files beyond the pod's end; empty: none
  bool evicting = false;  // the world wants to take this place away soon
  bool ready = true;      // the world sends clients there
  bool keeps_files = true;     // its files outlive a restart by the operator
  bool absent = false;         // its pod is not there; the next one gets its shard's newest revision
  bool crash_loop = false;     // its last processes ended soon after their start
  bool restart_asked = false;  // by `kubectl rollout restart`, after this pod was made
  std::string last_end;        // why the previous process in this pod ended, in CamelCase; empty: none did, or unknown
  Resizing resizing = {};
  // Its life may not show this yet: its machine is silent, its StatefulSet is deleted, or the node stops by itself.
  bool end_is_ordered = false;
  bool has_outdated_volume = false;  // the spec asks for another class, a smaller size, or a first claim
  bool has_deleted_volume = false;   // its claim goes when this pod ends
  bool replacement_asked = false;    // by a person, for this pod
  // The operator has made this pod outside of its shard's StatefulSet. The place exists only while the pod does.
  bool is_successor = false;
  // Since this time its machine is silent, or no machine takes the pod with the volume that it has.
  std::optional<UnixMillis> stranded_since = {};
  bool machine_may_return = false;  // the machine of its last run still exists, and is not marked as out of service

  bool is_going() const { return end_is_ordered || std::holds_alternative<Terminating>(life); }
  friend bool operator==(const Instance&, const Instance&) = default;
};

// A run that the resource's status remembers, and that certainly ended: the world has the proof. Whoever is silent and
// not listed may still run, also when another node runs in its place by now.
struct EndedRun {
  NodeId node;
  Incarnation incarnation;
  Evidence evidence = Evidence::kProcessReaped;
  // The proof is only that its machine's record was deleted. Such a machine may still run.
  bool presumed = false;
  friend bool operator==(const EndedRun&, const EndedRun&) = default;
};

// What keeps the world from doing as the resource says, in the words of a condition of its status.
struct Trouble {
  std::string type;    // "PersistenceUnavailable"
  std::string reason;  // CamelCase
  std::string message;
  friend bool operator==(const Trouble&, const Trouble&) = default;
};

// For the admin services of one cluster's nodes, in PEM. Its own authority keeps an address that was given to another
// cluster's node from answering.
struct AdminCredentials {
  std::string authority;
  std::string certificate;
  std::string key;
  std::string server_name;  // in the nodes' certificates
  friend bool operator==(const AdminCredentials&, const AdminCredentials&) = default;
};

// The news of the programs that back a cluster up or fill it. Each part is absent while there is none.
struct TransferNews {
  std::optional<BackupStatus> backup;
  std::optional<RestoreStatus> restore;
  std::optional<bool> takeover;  // it has ended: whether the import had all of its source
  std::optional<std::string> proven_jobs;  // see TransfersStatus
  std::vector<Trouble> troubles;
  std::string failing_backup = {};  // the RedisBackup that BackupFailing names
  friend bool operator==(const TransferNews&, const TransferNews&) = default;
};

// What the world answered. Every place that exists is listed, also those beyond the desired size, and storage that is
// left over from removed places.
struct World {
  // False when any part of the world could not be asked: then an absent instance is unknown, not absent.
  bool complete = false;
  bool lacks_owners = false;              // an object is still as spec.deletionProtection made it
  std::vector<Instance> instances;        // ascending by id
  std::vector<StorageInfo> left_storage;  // of places that no longer exist
  std::vector<EndedRun> ended;
  // The newest revision that was given to each shard: what a place of it gets that starts now.
  std::map<int, std::string> revisions;
  // The memory limit of a node that starts by the present spec, in bytes. 0: the world enforces none.
  uint64_t memory_limit = 0;
  bool has_pods = false;                  // places are pods, and people know them by the pods' names
  std::vector<InstanceId> unused_claims;  // places that do not exist, and whose claim may hold data
  // Places whose claim may hold data, and was not used by this cluster. Once the cluster has started, a pod on such a
  // claim is Pending, whatever it runs.
  std::set<InstanceId> foreign_claims;
  // The zone of each machine that could take a pod. Listed only while a pod may have to move.
  std::map<std::string, std::string> open_machines;
  std::set<int> outdated_claim_templates;  // shards whose next pod would get an outdated volume
  std::string growing_volume;              // in words: a volume that lacks the spec's size; empty: none does
  std::set<int> hibernated_shards;
  // Machines with nodes of this cluster that are not ready, and that nobody has declared powered off.
  std::set<std::string> unready_machines;
  // These pods, or the next pods of some shard, are rendered for a release before kOldestRelease.
  std::set<InstanceId> old_pods;
  bool has_old_template = false;
  std::vector<Trouble> troubles;
  std::optional<TransferNews> transfers;  // none: this world runs no such programs
  std::shared_ptr<const AdminCredentials> credentials;  // null: the admin services need none
  UnixMillis at{};

  const Instance* find(InstanceId id) const;
};

}  // namespace guccho::ops
