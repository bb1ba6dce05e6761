// Rollout: nodes that run another revision than asked for are restarted, in batches with one node of each of a few
// shards. In each shard the replicas come first, each in sync again before the next; then one of them takes the
// primary's role, and the old primary is the last. A shard without replicas gets one for that time.
#include "operator/plan/rollout.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "operator/plan/behaviours.h"
#include "operator/plan/canary.h"
#include "operator/plan/death.h"
#include "operator/plan/foreign_claims.h"
#include "operator/plan/handover.h"
#include "operator/plan/incomplete.h"
#include "operator/plan/last_copies.h"
#include "operator/plan/volumes.h"
#include "operator/plan/voters.h"

namespace guccho::ops {
namespace {

Restart renewal_of(const Picture& picture, const Member& member, const std::string& revision) {
  const Restart::Why why = runs_revision(member, revision) ? Restart::Why::kAsked : Restart::Why::kRollout;
  return restart_of(picture, member, revision, why);
}

size_t most_parallel_restarts(const Picture& picture) {
  const int asked = picture.desired.spec.max_parallel_restarts;
  return static_cast<size_t>(asked != 0 ? asked : std::max(1, picture.shards / 4));
}

// A batch may leave replicas of several shards unable to sync. They must not wait for each other's restart, even if the
// user has lowered the limit since.
bool may_be_of_one_batch(const Picture& picture, const Member& one, const Member& other) {
  const bool has_batches = picture.desired.spec.max_parallel_restarts != 0 || most_parallel_restarts(picture) > 1;
  return has_batches && one.place.shard != other.place.shard;
}

// Why a node may not be ended now, in words: something else is under way or amiss. `candidate` itself need not be well.
std::optional<std::string> unrest(const Picture& picture, const Rollout& rollout, const Draft& draft,
                                  const Member* candidate) {
  if (std::string silence = first_unheard(picture); !silence.empty()) return silence;
  for (const Member& member : picture.members) {
    if (!member.answers()) continue;
    if (member.is_going()) return member.str() + " is ending";
    if (&member == candidate) continue;
    // One that is behind is not waited for: perhaps its revision keeps it from being ready.
    const bool renewed = std::ranges::find(rollout.behind, &member) == rollout.behind.end();
    if (member.wanted && member.instance && !member.instance->ready && renewed)
      return member.str() + " is not ready yet";
    if (member.wanted && renewed && crashed_lately(picture, member))
      return member.str() + " has crashed in the last minute";
    const NodeStatus& status = *member.status;
    const bool moves = !status.migrating.empty() || !status.importing.empty() || picture.migrates(member.id);
    if (moves && !draft.in_stuck_move.contains(member.id)) return member.str() + " moves slots";
    if (status.awaiting_data) return member.str() + " waits for the node that has its data";
    if (!member.wanted || picture.owns_slots(member.id)) continue;
    // A new shard's primary has no slots yet, and may get none before the rollout has brought it more memory.
    if (member.joining && picture.primary_of(member.place.shard) == &member) continue;
    if (candidate && !renewed && may_be_of_one_batch(picture, *candidate, member)) continue;
    if (status.role == Role::kPrimary || !status.in_sync) return member.str() + " is not in sync";
  }
  if (candidate) return std::nullopt;
  if (const Member* newcomer = awaited_voter(picture)) return newcomer->str() + " is not a voter yet";
  return not_formed(picture);
}

// A node that owns nothing and is not in sync serves nobody; perhaps its revision is the reason. Keys that it holds are
// its primary's, or it is left alone.
const Member* ailing(const Picture& picture, const Rollout& rollout) {
  const auto found = std::ranges::find_if(rollout.behind, [&](const Member* member) {
    if (!member->usable() || picture.owns_slots(member->id)) return false;
    if (!member->instance->ready) return true;
    return member->status->role == Role::kPrimary ? member->status->keys == 0 : !member->status->in_sync;
  });
  return found == rollout.behind.end() ? nullptr : *found;
}

// The revision of the next pod in shards where no node is restarted for it: the nodes run it already, or a person
// restarts them, or a pod is missing that its present revision may keep from being made.
void give_revision(const Picture& picture, const Rollout& rollout, const CanaryTrial& trial, bool also_behind,
                   Draft& draft) {
  const auto& templates = picture.observed.world.revisions;
  const auto is_wanted = [&](const auto& entry) { return entry.second == rollout.revision; };
  if (trial.is_open() && (trial.canary() != nullptr || std::ranges::any_of(templates, is_wanted))) return;
  for (const auto& [shard, given] : templates) {
    if (given == rollout.revision) continue;
    const auto has_member = [&, number = shard](const auto& matches) {
      return std::ranges::any_of(picture.members, [&](const Member& member) {
        return member.place.shard == number && member.instance && matches(member);
      });
    };
    const bool lacks_a_pod = has_member([](const Member& member) { return member.instance->absent; });
    if (!lacks_a_pod && (shard >= picture.shards || trial.is_open())) continue;
    const bool behind =
        has_member([&](const Member& member) { return std::ranges::count(rollout.behind, &member) != 0; });
    const bool had_canary =
        trial.has_passed() && has_member([&](const Member& member) { return runs_revision(member, rollout.revision); });
    const int size = present_size(picture, shard);
    if (size == 0 || !(also_behind || !behind || lacks_a_pod || had_canary)) continue;
    draft.add(EnsureShard{shard, size, rollout.revision});
    if (trial.is_open()) return;
  }
}

// The resource allows the pause, and the next run loads all that this one writes.
bool may_restart_from_files(const Picture& picture, const Member& primary) {
  const RedisClusterSpec& spec = picture.desired.spec;
  return spec.allow_pause && spec.persistence.mode != PersistenceMode::kNone && primary.instance->keeps_files &&
         primary.status->persistence == to_string(spec.persistence.mode) && primary.status->persistence_error.empty();
}

// It starts with the wanted revision, so that the old node stays as it is until the new one has shown that it runs.
void add_replica_for(const Picture& picture, int shard, const std::string& revision, Draft& draft) {
  const World& world = picture.observed.world;
  const auto given = world.revisions.find(shard);
  if (is_claim_in_the_way(picture, {shard, picture.size}, draft)) return;
  if (extra_replica_leaves(picture, shard)) {
    draft.rollout_waits = "a replica that is no longer needed leaves first";
  } else if (given != world.revisions.end() && given->second != revision) {
    draft.add(EnsureShard{shard, picture.size, revision});
  } else {
    draft.extra_replica = shard;
    draft.rollout_waits = fmt::format("shard {} gets a replica for the time of its restart", shard);
  }
}

// The extra replica leaves once the shard's own nodes are renewed and have the data again.
void release_extra_replica(const Picture& picture, const Rollout& rollout, Draft& draft) {
  if (!draft.extra_replica) return;
  const int shard = *draft.extra_replica;
  const Member* extra = picture.at({shard, picture.size});
  const bool extra_serves = extra && picture.owns_slots(extra->id);
  const bool needed = std::ranges::any_of(picture.members, [&](const Member& member) {
    if (member.place.shard != shard || member.place.ordinal >= picture.size || !member.wanted) return false;
    if (std::ranges::count(rollout.behind, &member) != 0) return picture.size == 1;
    return extra_serves && !(member.usable() && member.status->role == Role::kReplica && member.status->in_sync);
  });
  if (!needed) draft.extra_replica.reset();
}

// The next one of a shard whose replicas are up to date, or which has none. False: it must be left as it is.
bool renew_primary(const Picture& picture, const Rollout& rollout, const Member& primary, Draft& draft) {
  const auto renewed = [&](const Member& member) { return std::ranges::count(rollout.behind, &member) == 0; };
  const auto reachable = [&](const Member& member) { return renewed(member) && !has_stale_name(picture, member); };
  if (const Member* heir = successor_of(picture, primary, reachable)) {
    if (auto why = catching_up(picture, *heir)) {
      if (!draft.rollout_waits) draft.rollout_waits = std::move(*why);
      return false;
    }
    draft.add(Failover{heir->at(), FailoverMode::kGraceful, std::nullopt, primary.place});
    return true;
  }
  // The replicas of other shards restart meanwhile, so that their waits overlap.
  if (const Member* heir = successor_of(picture, primary, renewed)) {
    if (!draft.rollout_waits) draft.rollout_waits = "DNS caches may still have the old address of " + heir->str();
    return false;
  }
  if (!picture.followers(primary.id).empty() || picture.size_of(primary.place.shard) > 1) {
    if (!draft.rollout_blocked) {
      draft.rollout_blocked =
          Hold{"NoSyncedReplica", fmt::format("{} is not restarted until a replica that stays on its "
                                              "machine is in sync",
                                              primary.str())};
    }
    return false;
  }
  if (primary.status->keys == 0 || may_restart_from_files(picture, primary)) {
    draft.add(renewal_of(picture, primary, rollout.revision));
  } else {
    add_replica_for(picture, primary.place.shard, rollout.revision, draft);
  }
  return true;
}

// Restarts go one by one until a whole shard runs the revision, so a bad revision stops at its first node.
size_t batch_limit(const Picture& picture, const Rollout& rollout) {
  std::set<int> unfinished;
  for (const Member* member : rollout.behind) unfinished.insert(member->place.shard);
  const bool is_proven = std::ranges::any_of(picture.members, [&](const Member& member) {
    return member.instance != nullptr && picture.owns_slots(member.id) && runs_revision(member, rollout.revision) &&
           !unfinished.contains(member.place.shard);
  });
  return is_proven && picture.size > 1 ? most_parallel_restarts(picture) : 1;
}

// The voters must keep their majority even if one more of them fails during the batch.
bool voters_can_spare(const VoterGroups& groups, const std::vector<const Member*>& batch, const Member* next) {
  return std::ranges::all_of(groups, [&](const std::vector<const Member*>& voters) {
    if (std::ranges::count(voters, next) == 0) return true;
    const auto left = std::ranges::count_if(voters, [&](const Member* voter) {
      return voter != nullptr && voter != next && std::ranges::count(batch, voter) == 0;
    });
    return 2 * (left - 1) > std::ssize(voters);
  });
}

// Returns the next node of each unfinished shard: a replica, or else the primary.
std::vector<const Member*> next_of_shards(const Picture& picture, const Rollout& rollout, bool in_batches) {
  std::vector<const Member*> next;
  for (const Member* member : rollout.behind) {
    if (next.empty() || next.back()->place.shard != member->place.shard) {
      next.push_back(member);
    } else if (picture.owns_slots(next.back()->id) && !picture.owns_slots(member->id)) {
      next.back() = member;
    }
  }
  // The observation may not show an ordered restart yet. Such a node comes first, so that it counts towards the limits.
  std::ranges::stable_sort(next, {}, [&](const Member* member) {
    const NodeSummary* before = picture.remembered(member->id);
    const bool is_ordered =
        before != nullptr && before->run == member->instance->incarnation && !before->ending.empty();
    return std::pair(!(in_batches && is_ordered), picture.memory.extra_replica != member->place.shard);
  });
  return next;
}

// A step for a primary is the only one of its plan. Simultaneous elections would compete for one epoch while their
// primaries hold writes back.
void renew_next(const Picture& picture, const Rollout& rollout, Draft& draft) {
  const size_t limit = batch_limit(picture, rollout);
  const VoterGroups voters = voter_groups(picture);
  std::vector<const Member*> batch;
  for (const Member* member : next_of_shards(picture, rollout, limit > 1)) {
    if (batch.size() == limit) break;
    // The other shards go on, and this one keeps its primary.
    if (auto kept = last_copy_at(picture, *member, Ends::kProcess); kept && kept->name == "KeysSetAside") {
      draft.rollout_blocked = std::move(kept);
      continue;
    }
    if (!picture.owns_slots(member->id)) {
      if (batch.empty() || voters_can_spare(voters, batch, member)) batch.push_back(member);
    } else if (renew_primary(picture, rollout, *member, draft)) {
      draft.batch_waits = limit > 1;
      return;
    }
  }
  for (const Member* member : batch) draft.add(renewal_of(picture, *member, rollout.revision));
}

// The world knows from the spec alone that it would refuse every step, and refusals would slow the rounds down.
bool is_refused(const Picture& picture, const Rollout& rollout, Draft& draft) {
  for (const Trouble& trouble : picture.observed.world.troubles) {
    const bool by_spec =
        (trouble.type == "ConfigInvalid" && trouble.reason == "Refused") || trouble.reason == "NotAllowed";
    if (!by_spec) continue;
    if (!rollout.behind.empty()) draft.rollout_blocked = Hold{trouble.type, trouble.message};
    return true;
  }
  return false;
}

void advance_rollout(const Picture& picture, const CanaryTrial& trial, Draft& draft) {
  Rollout rollout = rollout_of(picture);
  const bool by_hand = picture.desired.spec.update_strategy == UpdateStrategy::kOnDelete;
  const bool fits = !is_refused(picture, rollout, draft) && make_room_for(picture, rollout, draft);
  if (fits) give_revision(picture, rollout, trial, by_hand, draft);
  if (by_hand) std::erase_if(rollout.behind, [&](const Member* member) { return !picture.restart_asked(*member); });
  release_extra_replica(picture, rollout, draft);
  if (!fits || (!by_hand && replace_stuck(picture, rollout, trial, draft)) || rollout.behind.empty()) return;
  if (awaits_first_volumes(picture, draft)) {
    draft.rollout_waits = "the nodes get their volumes first";
    if (!trial.is_open() || trial.canary() == nullptr) draft.revision_of_successors = rollout.revision;
    return;
  }
  if (!by_hand && resize_in_place(picture, rollout, trial, draft)) return;
  if (!draft.steps.empty()) {
    draft.rollout_waits = "other steps come first";
    return;
  }
  if (const Member* member = ailing(picture, rollout); member && !unrest(picture, rollout, draft, member)) {
    return draft.add(renewal_of(picture, *member, rollout.revision));
  }
  if (auto why = unrest(picture, rollout, draft, nullptr)) {
    draft.rollout_waits = std::move(*why);
    return;
  }
  renew_next(picture, rollout, draft);
  if (!draft.steps.empty()) draft.rollout_waits.reset();
}

std::string places(const std::vector<const Member*>& members) {
  std::string text;
  for (const Member* member : members) text += (text.empty() ? "" : ", ") + member->str();
  return text;
}

}  // namespace

bool runs_revision(const Member& member, const std::string& revision) {
  return member.instance->revision == revision;
}

bool crashed_lately(const Picture& picture, const Member& member) {
  constexpr Millis kWatched = std::chrono::minutes(1);
  if (!member.instance || member.instance->last_end.empty()) return false;
  const NodeSummary* before = picture.remembered(member.id);
  if (!before || before->run != member.instance->incarnation) return true;
  return before->last_end && picture.observed.world.at - before->last_end->at < kWatched;
}

std::optional<std::string> unrest_of(const Picture& picture, const Draft& draft, const Member* candidate) {
  return unrest(picture, rollout_of(picture), draft, candidate);
}

bool extra_replica_leaves(const Picture& picture, int shard) {
  return picture.memory.extra_replica ||
         std::ranges::any_of(picture.members, [](const Member& m) { return m.instance && !m.wanted; }) ||
         std::ranges::count(picture.observed.world.left_storage, InstanceId{shard, picture.size}, &StorageInfo::place);
}

int present_size(const Picture& picture, int shard) {
  int size = 0;
  for (const Member& member : picture.members) {
    if (member.instance && !member.instance->is_successor && member.place.shard == shard)
      size = std::max(size, member.place.ordinal + 1);
  }
  return size;
}

Restart restart_of(const Picture& picture, const Member& member, const std::string& revision, Restart::Why why) {
  return {member.at(), member.instance->incarnation, present_size(picture, member.place.shard), revision, why};
}

Rollout rollout_of(const Picture& picture) {
  Rollout out{.revision = revision_of(picture.desired), .total = 0, .behind = {}};
  for (const Member& member : picture.members) {
    if (!member.wanted || !member.instance) continue;
    ++out.total;
    // Nothing runs here: the next process begins with what its shard was given.
    if (member.instance->revision.empty() || member.instance->absent) continue;
    if (!runs_revision(member, out.revision) || picture.restart_asked(member)) {
      out.behind.push_back(&member);
    }
  }
  return out;
}

bool is_rolled_out(const Picture& picture) {
  const bool by_hand = picture.desired.spec.update_strategy == UpdateStrategy::kOnDelete;
  return std::ranges::all_of(rollout_of(picture).behind,
                             [&](const Member* member) { return by_hand && !picture.restart_asked(*member); });
}

void roll_out(const Picture& picture, Draft& draft) {
  if (!picture.observed.world.complete) return;
  const CanaryTrial trial(picture);
  advance_rollout(picture, trial, draft);
  trial.take_templates_back(draft);
}

std::optional<Hold> rollout_pending(const Picture& picture, const Draft& draft) {
  const Rollout rollout = rollout_of(picture);
  if (rollout.behind.empty()) return std::nullopt;
  std::string progress =
      fmt::format("{} of {} {}", rollout.total - static_cast<int>(rollout.behind.size()), rollout.total,
                  changes_resources(rollout) ? "have the new resources" : "restarted");
  if (const std::string obstacle = obstacle_to_resize(picture, rollout); !obstacle.empty()) {
    progress += fmt::format(" ({})", obstacle);
  }
  if (picture.desired.spec.update_strategy == UpdateStrategy::kOnDelete && !draft.rollout_blocked &&
      !draft.rollout_waits &&
      std::ranges::none_of(rollout.behind, [&](const Member* member) { return picture.restart_asked(*member); })) {
    return Hold{"OnDelete",
                fmt::format("{}; these wait for somebody to restart them: {}", progress, places(rollout.behind))};
  }
  if (draft.rollout_waits) return Hold{"Waiting", fmt::format("{}: {}", progress, *draft.rollout_waits)};
  if (draft.rollout_blocked) return Hold{"Blocked", fmt::format("{}: {}", progress, draft.rollout_blocked->message)};
  return Hold{"RollingOut", progress};
}

}  // namespace guccho::ops
