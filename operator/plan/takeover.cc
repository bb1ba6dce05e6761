// Failovers that the nodes cannot decide alone: fewer than three can vote, or no replica stands for election. Each
// takes proof of the primary's death, from the world that runs it.
#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "node/timelines/comparison.h"
#include "operator/plan/behaviours.h"
#include "operator/plan/death.h"
#include "operator/plan/voters.h"

namespace guccho::ops {
namespace {

// The operator forces a replica in sync only after Ready has been False for this long: the nodes elect first.
constexpr Millis kElectionTime{5000};

// Without files, a primary that restarts brings back only the knowledge whether its replica was in sync.
constexpr Millis kWaitWithoutFiles{5000};

bool votes_decide(const Picture& picture, const NodeId& owner) {
  return std::ranges::any_of(picture.followers(owner), [&](const Member* follower) {
    return follower->status->electorate.can_decide && !is_left_behind(picture, *follower);
  });
}

// Whether a node of this shard holds keys and follows no owner yet, such as a former primary that has just restarted.
bool has_unattached_copy(const Picture& picture, int shard) {
  return std::ranges::any_of(picture.members, [&](const Member& member) {
    if (member.place.shard != shard || !member.answers() || member.status->keys == 0) return false;
    return !picture.owns_slots(member.id) && !picture.owns_slots(member.status->primary);
  });
}

// Without histories that compare, the offsets decide.
std::partial_ordering rank_copies(const NodeStatus& one, const NodeStatus& other) {
  const std::partial_ordering order = timelines::rank(one.history, other.history);
  return order != std::partial_ordering::unordered ? order : one.offset <=> other.offset;
}

bool has_keys_of_its_shard(const NodeStatus& node) {
  return node.keys > 0 && !node.has_foreign_copy;
}

// A replica without keys counts only when no better one can appear.
bool is_worth_promoting(const Picture& picture, const Member& follower) {
  if (has_keys_of_its_shard(*follower.status)) return true;
  return !picture.by_id(follower.status->primary) && first_unheard(picture).empty() &&
         !has_unattached_copy(picture, follower.place.shard);
}

// A replica does not stand for election with old data, since its primary may come back with more. Data that was in sync
// also counts as old after the time that cluster-replica-validity-factor allows. Only the operator knows that the
// primary's data is gone, or that the replica has waited for a majority all that time.
bool needs_force(const Picture& picture, const Death& death, const Member& heir, UnixMillis now) {
  if (picture.by_id(death.proof.node)) return false;
  const bool last_copy = death.data_gone && first_unheard(picture).empty();
  if (!was_in_sync(picture, heir)) return last_copy;
  const Condition* ready = picture.memory.condition("Ready");
  if (!ready || ready->status != ConditionStatus::kFalse || now - ready->last_transition < kElectionTime) return false;
  return last_copy || std::ranges::any_of(picture.memory.losses, [&](const ShardLoss& loss) {
           return loss.reason == kMajorityLost && loss.time >= ready->last_transition;
         });
}

// Of two voters, the primary alone drops its replica, and then acknowledges writes that only it has. So the replica
// cannot know that it is still in sync. The primary's next process knows, and hands its role over by a vote.
bool awaits_primary(const Picture& picture, const Death& death, const Member& heir, UnixMillis now) {
  if (!heir.status->members) return false;
  if (picture.by_id(death.proof.node) != nullptr) return true;
  if (death.data_gone) return false;
  if (picture.desired.spec.persistence.mode != PersistenceMode::kNone) return true;
  const NodeSummary* before = picture.remembered(death.proof.node);
  return before != nullptr && now - before->end_noticed.value_or(now) < kWaitWithoutFiles;
}

}  // namespace

bool has_better_copy(const Picture& picture, const Member& one, const Member& other) {
  const auto standing = [&](const Member& follower) {
    const bool in_sync = was_in_sync(picture, follower);
    const bool has_other_keys = follower.status->keys > 0 && follower.status->has_foreign_copy;
    return std::tuple(in_sync, in_sync || has_keys_of_its_shard(*follower.status), !has_other_keys);
  };
  if (standing(one) != standing(other)) return standing(one) > standing(other);
  return rank_copies(*one.status, *other.status) > 0;
}

// The follower with the most data, of those that were in sync when their primary was last heard. Once the primary's
// data is gone, the others count too.
const Member* heir_of(const Picture& picture, const Death& death) {
  const Member* best = nullptr;
  for (const Member* follower : picture.followers(death.proof.node)) {
    const bool in_sync = was_in_sync(picture, *follower);
    if (!in_sync && !(death.data_gone && is_worth_promoting(picture, *follower))) continue;
    // The primary is back, with files that hold at least as much.
    const Member* back = picture.by_id(death.proof.node);
    if (!in_sync && back && has_keys_of_its_shard(*back->status) && rank_copies(*back->status, *follower->status) >= 0) {
      continue;
    }
    if (!follower->has_loaded()) continue;
    const bool is_as_good = best && best->is_going() && !has_better_copy(picture, *best, *follower);
    if (!best || is_as_good || has_better_copy(picture, *follower, *best)) best = follower;
  }
  // A worse copy must not take its place, since it may return with its files.
  return best && best->is_going() ? nullptr : best;
}

void promote(const Picture& picture, const Death& death, const Member& heir, FailoverMode mode, Draft& draft) {
  draft.add(Failover{heir.at(), mode, death.proof});
  if (was_in_sync(picture, heir)) return;
  const std::string primary = picture.words.node(death.proof.node);
  const std::string slots = picture.slots_of(death.proof.node).str();
  const Hold what =
      !has_keys_of_its_shard(*heir.status)
          ? Hold{"StorageLost",
                 fmt::format("{} is gone with its storage, and {} takes slots {} without data", primary, heir.str(), slots)}
          : Hold{"PromotedOutOfSync", fmt::format("{} has lost its data, and {} takes slots {}. It was not in sync, and may "
                                                  "lack the last writes",
                                                  primary, heir.str(), slots)};
  const NodeSummary* before = picture.remembered(death.proof.node);
  draft.losses.push_back({before ? before->instance.shard : heir.place.shard, what, heir.status->keys});
}

void take_over(const Picture& picture, Draft& draft, UnixMillis now) {
  if (!picture.observed.world.complete || replace_lost_majority(picture, draft, now)) return;
  for (const auto& [owner, slots] : picture.owned()) {
    const auto death = death_of(picture, owner);
    if (!death || picture.followers(owner).empty()) continue;
    const Member* heir = heir_of(picture, *death);
    if (votes_decide(picture, owner)) {
      if (heir && needs_force(picture, *death, *heir, now)) promote(picture, *death, *heir, FailoverMode::kForce, draft);
    } else if (heir && awaits_primary(picture, *death, *heir, now)) {
      draft.hold("AwaitsPrimary", fmt::format("only {} knows whether {} has all its writes, so slots {} wait for its restart",
                                              picture.words.node(owner), heir->str(), slots.str()));
    } else if (heir) {
      promote(picture, *death, *heir, FailoverMode::kTakeover, draft);
    } else {
      draft.hold("NoHeir", fmt::format("{}, owner of slots {}, is dead, and no replica of it was in sync",
                                       picture.words.node(owner), slots.str()));
    }
  }
}

}  // namespace guccho::ops
