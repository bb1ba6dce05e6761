// The parts of a plan, one file each. Every part reads the picture and adds steps, or holds that say why not; each step
// checks its own conditions on this one observation, so that the order of the parts does not matter for safety.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "operator/plan/picture.h"

namespace guccho::ops {

struct Draft {
  std::vector<Step> steps;
  std::vector<Hold> holds;
  std::optional<Hold> scale_in_blocked;
  std::optional<Hold> scale_out_blocked;
  // Slots whose data is gone with its last storage; they are given to an empty node.
  std::optional<Hold> data_lost;
  // The same loss, where a replica without data takes the slots over: the cluster stays formed.
  std::optional<Hold> empty_heir;
  // Why and how the number of shards changes, or the division of the slots.
  std::optional<Hold> scaling;
  std::optional<int> slots_to_move;  // as far as it was counted
  bool divided = false;              // a division that was asked for is complete
  // A node that cannot be restarted without a loss; others may go on.
  std::optional<Hold> rollout_blocked;
  std::optional<std::string> rollout_waits;  // for what, in words

  void add(Step step) { steps.push_back(std::move(step)); }
  void hold(std::string name, std::string message) { holds.push_back({std::move(name), std::move(message)}); }
};

// formation.cc: every wanted place exists; all slots have an owner.
void ensure_places(const Picture& picture, Draft& draft);
void assign_slots(const Picture& picture, Draft& draft);

// repair.cc: everyone knows everyone at the right address; everyone without slots follows the primary of its shard;
// nodes that are certainly no more are forgotten.
void introduce(const Picture& picture, Draft& draft);
void attach_replicas(const Picture& picture, Draft& draft);
void forget_gone(const Picture& picture, Draft& draft);
// Whether this node may be made one of us: it is known to us, or it is empty and knows nobody else. Else why not.
std::optional<std::string> foreign(const Picture& picture, const Member& member);

// takeover.cc: proof of death promotes a replica where too few can vote, or where no replica stands for election.
void take_over(const Picture& picture, Draft& draft, UnixMillis now);

// handover.cc: whoever the world wants to take away soon is no primary by then.
void leave_evicted(const Picture& picture, Draft& draft);

// spread.cc: the end of one machine leaves a majority of the primaries. After all others, since it may wait.
void spread_primaries(const Picture& picture, Draft& draft);
// Which machine's end would not, in words.
std::optional<std::string> majority_on_one_machine(const Picture& picture);

// rollout.cc: a changed revision reaches every node. After all others, since it waits for what they do.
void roll_out(const Picture& picture, Draft& draft);
// Why some nodes do not run what is asked for, and how far it is; nothing when all do.
std::optional<Hold> rollout_pending(const Picture& picture, const Draft& draft);

// scaling.cc: fewer replicas; storage that removed places left.
void shrink_replicas(const Picture& picture, Draft& draft);
// moves.cc: slots follow the number of primaries.
void move_slots(const Picture& picture, Draft& draft);
// empty_shards.cc: shards that are not asked for and have no slots any more.
void remove_empty_shards(const Picture& picture, Draft& draft);

// status.cc
RedisClusterStatus make_status(const Picture& picture, const Draft& draft, UnixMillis now);
// status_moves.cc
void put_moves(const Picture& picture, const Draft& draft, UnixMillis now, RedisClusterStatus& out);
std::map<InstanceId, Role> roles_of(const Picture& picture);
// Whether every wanted node is a full, linked, unsuspected member in every other's view, the views agree about all
// slots, and each shard is one primary and its replicas. Else the first reason why not.
std::optional<std::string> not_formed(const Picture& picture);

// The first node that cannot write its data files.
std::optional<Hold> failing_files(const Picture& picture);

// What clients send that only a cluster of one primary is sure to serve.
std::optional<Hold> cross_slot_use(const Picture& picture);

}  // namespace guccho::ops
