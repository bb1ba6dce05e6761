// The parts of a plan, one file each. Every part reads the picture and adds steps, or holds that say why not; each step
// checks its own conditions on this one observation, so that the order of the parts does not matter for safety.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "operator/plan/death.h"
#include "operator/plan/picture.h"

namespace guccho::ops {

// A loss of data that a step of this plan accepts.
struct AcceptedLoss {
  int shard = 0;
  Hold what;
  uint64_t keys_left = 0;
};

struct Draft {
  std::vector<Step> steps;
  std::vector<Hold> holds;
  std::optional<Hold> scale_in_blocked;
  std::optional<Hold> scale_out_blocked;
  std::optional<Hold> rebalance_blocked;
  // Slots whose data is gone with its last storage; they are given to an empty node.
  std::optional<Hold> data_lost;
  // Those losses, and the promotions of replicas that were not in sync, after which the cluster stays formed.
  std::vector<AcceptedLoss> losses;
  // Why and how the number of shards changes, or the division of the slots.
  std::optional<Hold> scaling;
  std::optional<int> slots_to_move;  // as far as it was counted
  bool divided = false;              // a division that was asked for is complete
  std::set<NodeId> in_stuck_move;    // sources and targets of moves that have waited for long
  // A node that cannot be restarted without a loss; others may go on.
  std::optional<Hold> rollout_blocked;
  std::optional<std::string> rollout_waits;  // for what, in words
  std::string revision_of_successors;        // the rollout leaves its restarts to the replacements; empty: it does not
  bool batch_waits = false;                  // a batch of restarts waits for the failover of this plan
  std::map<NodeId, bool> maxmemory_lowered;  // of the nodes where that changes
  std::optional<Hold> volumes_blocked;       // by something that a person must change
  std::optional<Hold> replacement_blocked;   // by something that a person must change
  std::optional<Hold> replacing;             // the first member that is or will be replaced, and what that waits for
  std::string volumes_wait;                  // for what the change of volumes waits, in words
  std::set<InstanceId> foreign_claims;       // they are in the way of a pod
  std::optional<Hold> hibernation_blocked;   // by something that a person must change
  std::string hibernation_waits;             // for what, in words
  std::optional<VolumeChange> volumes;
  // For the next status. These six begin as the last one has them.
  std::optional<Hibernation> hibernation;
  std::optional<int> extra_replica;
  std::vector<Replacement> replacements;
  std::optional<PodMove> pod_move;
  std::vector<MoveOrder> move_orders;
  std::vector<int> receivers;
  bool majority_order_due = false;  // the ended voters are not forgotten before that order, which names them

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

// Compares two answering replicas of one primary.
bool has_better_copy(const Picture& picture, const Member& one, const Member& other);
// The replica that would take this dead primary's place; null: none is fit for it.
const Member* heir_of(const Picture& picture, const Death& death);
// Adds the step, and the loss if the replica was not in sync.
void promote(const Picture& picture, const Death& death, const Member& heir, FailoverMode mode, Draft& draft);

// majority.cc: so many voters have ended that the others can elect nobody. True while that is so.
bool replace_lost_majority(const Picture& picture, Draft& draft, UnixMillis now);
inline constexpr const char* kMajorityLost = "MajorityLost";  // the reason of its losses

// handover.cc: whoever the world wants to take away soon is no primary by then.
void leave_evicted(const Picture& picture, Draft& draft);

// spread.cc: the end of one machine leaves a majority of the primaries. After all others, since it may wait.
void spread_primaries(const Picture& picture, Draft& draft);
// Which machine's end would not, in words.
std::optional<std::string> majority_on_one_machine(const Picture& picture);
// pod_moves.cc: chooses a pod to replace where hand-overs cannot do that, or where two copies share a machine.
void move_pods(const Picture& picture, Draft& draft, UnixMillis now);

// rollout.cc: a changed revision reaches every node. After all others, since it waits for what they do.
void roll_out(const Picture& picture, Draft& draft);
// Why some nodes do not run what is asked for, and how far it is; nothing when all do.
std::optional<Hold> rollout_pending(const Picture& picture, const Draft& draft);

// scaling.cc: fewer replicas; storage that removed places left.
void shrink_replicas(const Picture& picture, Draft& draft);
// move_orders.cc: the outcome of earlier orders to move slots. Before all parts that wait for moves.
void follow_move_orders(const Picture& picture, Draft& draft, UnixMillis now);
// moves.cc: slots follow the number of primaries.
void move_slots(const Picture& picture, Draft& draft, UnixMillis now);
// empty_shards.cc: shards that are not asked for and have no slots any more.
void remove_empty_shards(const Picture& picture, Draft& draft);

// losses.cc: the losses that are to be shown now, the newest first, and their words.
std::vector<ShardLoss> losses_of(const Picture& picture, const Draft& draft, UnixMillis now);
std::string describe_losses(const std::vector<ShardLoss>& losses);
// How long a loss is shown, so that a person sees it and old news does not stay for ever.
inline constexpr Millis kDataLostShown = std::chrono::hours(24);

// status.cc
RedisClusterStatus make_status(const Picture& picture, const Draft& draft, UnixMillis now);
// Gives the condition the time of its last change.
Condition dated_condition(const RedisClusterStatus& memory, Condition condition, UnixMillis now);
bool is_ownerless(const Picture& picture);
// status_nodes.cc
std::vector<NodeSummary> nodes_of(const Picture& picture, const Draft& draft, UnixMillis now);
// The IDs that have left `nodes`, the newest first.
std::vector<NodeId> forgotten_nodes_of(const Picture& picture, const std::vector<NodeSummary>& nodes);
// status_ready.cc: the conditions Ready and SlotsAssigned, without their times.
Condition readiness(const Picture& picture);
Condition slot_assignment(const Picture& picture);
// status_safety.cc: status.dataSafety, given the phase and the conditions of the new status.
std::string data_safety_of(const Picture& picture, const RedisClusterStatus& status);
// status_memory.cc: the condition MemoryFull.
std::optional<Hold> full_memory(const Picture& picture);
// status_tolerance.cc: the cluster must serve every slot.
Tolerance tolerance_of(const Picture& picture);
// status_down.cc: the shards that have waited for a while, and for which this plan can do nothing.
std::vector<DownShard> down_shards(const Picture& picture, const Draft& draft, UnixMillis now);
Hold describe_down_shards(const std::vector<DownShard>& shards);
// Explains a node's NodeStatus::shard_waits.
std::string cause_of_wait(const Member& member);
// status_change.cc: why only a person can bring the spec into force, given the other conditions of the new status.
std::optional<Hold> stall_of(const Picture& picture, const Draft& draft, const RedisClusterStatus& status, UnixMillis now);
// news.cc: failovers and restarts between the last status and this one.
std::vector<News> news_of(const Picture& picture, const RedisClusterStatus& status);
std::map<InstanceId, LastEnd> last_ends_of(const Picture& picture, const RedisClusterStatus& status, UnixMillis now);
// status_moves.cc
void put_moves(const Picture& picture, const Draft& draft, UnixMillis now, RedisClusterStatus& out);
std::map<InstanceId, Role> roles_of(const Picture& picture);
// Whether every wanted node is a full, linked, unsuspected member in every other's view, the views agree about all
// slots, and each shard is one primary and its replicas. Else the first reason why not.
std::optional<std::string> not_formed(const Picture& picture);
std::optional<Hold> unequal_hash_seeds(const Picture& picture);
std::optional<Hold> unequal_client_settings(const Picture& picture);
std::optional<Hold> unequal_clocks(const Picture& picture);

// durability.cc: why an acknowledged write is less safe than the spec asks for.
std::optional<Hold> writes_at_risk(const Picture& picture);
// The first node that cannot write its data files.
std::optional<Hold> failing_files(const Picture& picture);
// set_aside.cc. Empty, or the words for the keys that this member, which must answer, has set aside.
std::string keys_set_aside_at(const Picture& picture, const Member& member);
std::optional<Hold> copies_set_aside(const Picture& picture);
void add_news_of_set_aside(const Member& member, std::vector<News>& news);

// What clients send that only a cluster of one primary is sure to serve.
std::optional<Hold> cross_slot_use(const Picture& picture);

}  // namespace guccho::ops
