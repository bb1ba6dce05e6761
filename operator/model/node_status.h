// What one node says about itself and about the others: the planner's view into the cluster. The admin service's Status
// (proto/guccho/admin/v1/admin.proto) in types of our own, so that nothing here needs gRPC.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/base/time.h"
#include "node/base/types.h"
#include "node/slots/slots.h"
#include "node/timelines/history.h"
#include "operator/model/instance.h"
#include "operator/model/peer_table.h"

namespace guccho::ops {

enum class ReplicationLink { kNone, kConnecting, kSyncing, kUp };
std::string_view to_string(ReplicationLink link);

// Who votes in a failover. version 0: the slot-owning primaries, as in Redis.
struct ElectorateView {
  uint64_t version = 0;
  std::vector<NodeId> voters;
  bool can_decide = false;  // three voters or more
  bool chosen = false;      // by zone and machine
  bool joint = false;       // the primaries must agree too
  friend bool operator==(const ElectorateView&, const ElectorateView&) = default;
};

// Slots on their way from the node that tells of it to another.
struct Migration {
  enum class State { kRunning, kDone, kRolledBack };
  std::string id;
  NodeId target;
  State state = State::kRunning;
  uint32_t slots_moved = 0;
  uint32_t slots_total = 0;
  uint64_t keys_moved = 0;
  uint64_t bytes_moved = 0;
  std::string reason;  // why it ended early
  std::string waits_for = {};  // why it stands still; empty: it does not

  int slots_left() const { return static_cast<int>(slots_total - std::min(slots_moved, slots_total)); }
  friend bool operator==(const Migration&, const Migration&) = default;
};

// The limits of a node's data, and the data's place.
struct NodeMemory {
  uint64_t limit = 0;      // of its container; 0: none, or unknown
  uint64_t maxmemory = 0;  // 0: none
  bool evicts_any_key = false;
  std::vector<uint64_t> slot_bytes;  // for each slot that it owns, ascending
  uint64_t data_bytes = 0;
  uint64_t data_limit = 0;      // above it the node evicts or refuses writes; 0: none, or a release before 0.6.0
  uint64_t evictable_keys = 0;  // by its maxmemory-policy
};

// The last time that a node began to serve slots with less than its shard had held, or may have held.
struct NodeLoss {
  enum class Kind { kRestartedEmpty, kRestartedFromFiles, kPromotedEmpty, kPromotedOutOfSync };
  Kind kind = Kind::kRestartedEmpty;
  UnixMillis at{};            // by the node's clock
  uint64_t missed_bytes = 0;  // of the replication stream, at least; 0: not known
};

// Data that no primary had when a full sync or a loss of slots took it from a node.
struct SetAsideFile {
  std::string path;
  bool is_tail = false;  // the commands after a fork; otherwise a snapshot
  uint64_t bytes = 0;
  bool is_recent = false;  // for less time than the engine drops a repeated event
  friend bool operator==(const SetAsideFile&, const SetAsideFile&) = default;
};

// A reason why a node does not serve all its data in full. The operator knows none of them by name.
struct IncompleteReason {
  std::string name;
  std::string message = {};  // follows the node's name in a sentence
  bool is_advancing = false;
  bool has_lasted = false;  // for a minute
  friend bool operator==(const IncompleteReason&, const IncompleteReason&) = default;
};

// The last report of one archiver to a node.
struct ArchiverStatus {
  std::string series = {};
  std::string windows = {};  // as "FROM-TO FROM-TO" in milliseconds since 1970
  std::string store_error = {};
  bool is_buffering = false;
  Millis silence{0};
  std::optional<Millis> checkpoint_age = std::nullopt;
  friend bool operator==(const ArchiverStatus&, const ArchiverStatus&) = default;
};

struct NodeStatus {
  NodeId id;
  std::string version;
  std::string process;   // which process answered: boot id, process id, start time
  std::string instance;  // what its world calls this run (a pod's uid); empty where the world gave it no name
  Role role = Role::kPrimary;
  NodeId primary;  // null for a primary
  std::string shard_id;
  std::vector<SlotRange> slots;  // ascending
  CurrentEpoch current_epoch;
  ConfigEpoch config_epoch;
  bool cluster_ok = false;
  uint32_t slots_served = 0;  // slots with an owner that is not FAIL, in this node's view
  bool loading = false;
  uint64_t keys = 0;
  uint64_t used_memory = 0;  // bytes
  NodeMemory memory;
  std::optional<NodeLoss> last_loss;
  uint64_t foreign_keys = 0;          // of a primary: keys in slots that another node owns
  std::string persistence;            // the mode that it runs with, as the spec names it
  std::string live_settings;  // their digest; empty: it takes none
  std::string zone;
  std::string machine;
  std::string hash_seed_digest;  // empty: it has no hash-seed
  std::vector<std::string> set_by_clients;
  std::vector<NodeId> settings_differ_from;  // the members at which those settings are not the same
  Millis clock_skew{0};  // from the operator's clock
  std::string shard_waits;      // why its shard does not answer; empty: it knows of no reason
  std::string intake;  // the state of a restore or an import; empty: none
  std::optional<Millis> follow_lag;  // none: no import has reached this process
  std::vector<ArchiverStatus> archivers;
  std::vector<IncompleteReason> incomplete;
  ReplOffset offset;
  timelines::TimelineHistory history;
  bool has_foreign_copy = false;       // its data has another root than its shard
  ReplicationLink link = ReplicationLink::kNone;
  bool in_sync = false;  // true for a primary
  std::vector<NodeId> in_sync_replicas;
  std::optional<std::vector<NodeId>> members;  // the in-sync replicas of its shard, if it has such a set
  std::string acknowledge_fallback;            // why `acknowledge auto` means `primary`; empty: it does not
  DataGeneration generation;  // of the data that it holds
  // A primary that came back without the data it held: serves nothing until a replica took over.
  bool awaiting_data = false;
  ElectorateView electorate;
  PeerTable peers;  // without itself
  bool draining = false;
  std::string persistence_error;  // why it cannot write its data files
  std::vector<SetAsideFile> set_aside;
  std::string sync_error;         // why this replica's last attempt to follow failed
  std::vector<std::string> cross_slot_commands;  // that needed keys of several slots at once
  uint64_t fencing_term = 0;
  std::vector<SlotRange> migrating;    // slots that are open towards another node, whether or not a migration runs
  std::vector<SlotRange> importing;    // from another node
  std::optional<Migration> migration;  // from this node: the one that runs, or the last one of this process

  bool is_member() const { return members && std::ranges::count(*members, id) != 0; }
  bool lacks_intake() const { return intake == "awaiting" || intake == "restoring" || intake == "copying"; }
};

// Returns the entries of all these nodes' tables. An entry that several tables share is listed once.
std::vector<const PeerView*> distinct_peers(const std::map<InstanceId, NodeStatus>& nodes);

// How a replica takes its primary's role.
enum class FailoverMode {
  kGraceful,  // the primary pauses writes until this replica has them all
  kForce,     // an election without the primary's consent
  kTakeover,  // without votes, by proof of death
};
std::string_view to_string(FailoverMode mode);

// Positive evidence that a process does not run any more, or, with the evidence of a deletion, that its data is gone too.
struct ProofOfDeath {
  NodeId node;
  Incarnation incarnation;
  Evidence evidence = Evidence::kProcessReaped;
  // Voters that have ended too, so many that the others are no majority. `node` is among them if it votes.
  std::vector<NodeId> ended_voters = {};
  friend bool operator==(const ProofOfDeath&, const ProofOfDeath&) = default;
};

}  // namespace guccho::ops
