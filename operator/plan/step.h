// The steps of a plan: values that can be printed and compared. Each is idempotent, names whom it means (place, node,
// incarnation), and is based on one observation; its effect is believed only from a later one.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "node/base/types.h"
#include "node/slots/slots.h"
#include "operator/model/instance.h"
#include "operator/model/node_status.h"

namespace guccho::ops {

// A node and the place where it was observed.
struct NodeAt {
  InstanceId place;
  NodeId node;
  friend bool operator==(const NodeAt&, const NodeAt&) = default;
};

struct EnsureShard {
  int shard = 0;
  int size = 0;
  std::string revision;
  friend bool operator==(const EnsureShard&, const EnsureShard&) = default;
};
// Makes the place of a successor, with the newest revision that its shard was given.
struct StartSuccessor {
  InstanceId place;
  InstanceId replaced;  // it may share a machine and a zone with this member
  friend bool operator==(const StartSuccessor&, const StartSuccessor&) = default;
};
struct RemoveHighest {
  InstanceId place;
  Incarnation incarnation;
  friend bool operator==(const RemoveHighest&, const RemoveHighest&) = default;
};
// The highest shard, once no node knows slots or keys in it.
struct RemoveShard {
  int shard = 0;
  friend bool operator==(const RemoveShard&, const RemoveShard&) = default;
};
// Ends a process in an orderly way, so that its place starts again with this revision.
struct Restart {
  enum class Why { kRollout, kCannotRun, kAsked };
  NodeAt at;
  Incarnation incarnation;
  int size = 0;  // of its shard
  std::string revision;
  Why why = Why::kRollout;
  friend bool operator==(const Restart&, const Restart&) = default;
};
// Gives a running process the CPU and memory of this revision. With `confirmed`, the world notes that it has them.
struct Resize {
  InstanceId place;
  Incarnation incarnation;
  std::string revision;
  bool confirmed = false;
  friend bool operator==(const Resize&, const Resize&) = default;
};
struct ReleaseStorage {
  std::string storage;
  std::string evidence;
  friend bool operator==(const ReleaseStorage&, const ReleaseStorage&) = default;
};
// Ends a replica together with its volume. Its place gets a new node on a new volume.
struct ReplaceVolume {
  NodeAt at;
  Incarnation incarnation;
  std::string volume;  // empty: it has none yet
  friend bool operator==(const ReplaceVolume&, const ReplaceVolume&) = default;
};
// Ends all processes of a shard in an orderly way. Their storage stays, and Wake brings the same places back.
struct Hibernate {
  int shard = 0;
  friend bool operator==(const Hibernate&, const Hibernate&) = default;
};
struct Wake {
  int shard = 0;
  friend bool operator==(const Wake&, const Wake&) = default;
};
struct Meet {
  NodeAt at;
  NodeAt peer;
  friend bool operator==(const Meet&, const Meet&) = default;
};
struct AssignSlots {
  NodeAt at;
  std::vector<SlotRange> slots;
  ConfigEpoch epoch;  // to take if it has none; 0: none
  friend bool operator==(const AssignSlots&, const AssignSlots&) = default;
};
struct Replicate {
  NodeAt at;
  NodeAt primary;
  friend bool operator==(const Replicate&, const Replicate&) = default;
};
struct Failover {
  NodeAt at;  // the replica that shall become primary
  FailoverMode mode = FailoverMode::kGraceful;
  std::optional<ProofOfDeath> proof;
  // The role stays if the world would refuse this restart. The former primary may lack the memory to follow.
  std::optional<InstanceId> restarts_next = {};
  friend bool operator==(const Failover&, const Failover&) = default;
};
// Slots with their keys, from one primary to another.
struct MoveSlots {
  NodeAt at;
  NodeAt target;
  std::vector<SlotRange> slots;
  std::string id;  // the same again is the same migration
  uint64_t bytes_per_second = 0;  // 0: no limit
  friend bool operator==(const MoveSlots&, const MoveSlots&) = default;
};
// Ends a running MoveSlots. The source keeps the slots, unless the switch is under way.
struct CancelMove {
  NodeAt at;
  NodeId target;
  std::string id;
  friend bool operator==(const CancelMove&, const CancelMove&) = default;
};
struct Forget {
  NodeAt at;
  NodeId node;                        // whom to forget
  std::optional<ProofOfDeath> proof;  // that its data is gone; demanded for one that owns slots
  friend bool operator==(const Forget&, const Forget&) = default;
};

// Sets maxmemory and maxmemory-policy of a running node.
struct SetMaxmemory {
  NodeAt at;
  uint64_t bytes = 0;  // 0: none
  std::string policy;
  friend bool operator==(const SetMaxmemory&, const SetMaxmemory&) = default;
};

using Step = std::variant<EnsureShard, RemoveHighest, RemoveShard, Restart, ReleaseStorage, Meet, AssignSlots, Replicate,
                          Failover, MoveSlots, Forget, SetMaxmemory, StartSuccessor, CancelMove, Resize, ReplaceVolume, Hibernate, Wake>;

// "assign slots 0-5460 to 0-0 (3f2a91c0)": one line with all that tells the step from others. wording.h has the words
// for people.
std::string describe(const Step& step);
// "AssignSlots": the name of the kind, the reason of its event.
std::string_view name_of(const Step& step);
// True for what cannot be taken back: never planned from silence or from an incomplete view of the world.
bool irreversible(const Step& step);

}  // namespace guccho::ops
