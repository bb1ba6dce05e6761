// Rollout: nodes that run another revision than asked for are restarted, one at a time in the whole cluster, shard by
// shard. In each shard the replicas come first, each in sync again before the next; then one of them takes the
// primary's role, and the old primary is the last.
#include "operator/plan/rollout.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "operator/plan/behaviours.h"
#include "operator/plan/death.h"
#include "operator/plan/handover.h"

namespace guccho::ops {
namespace {

bool is_partly(std::string_view revision, std::string_view wanted) {
  return revision.size() > wanted.size() && revision.starts_with(wanted) && revision[wanted.size()] == '+';
}

// The size that a shard has now: a smaller one would be refused, a greater one is the part of ensure_places().
int present_size(const Picture& picture, int shard) {
  int size = 0;
  for (const Member& member : picture.members) {
    if (member.instance && member.place.shard == shard) size = std::max(size, member.place.ordinal + 1);
  }
  return size;
}

Restart restart_of(const Picture& picture, const Member& member, const std::string& revision) {
  return {member.at(), member.instance->incarnation, present_size(picture, member.place.shard), revision};
}

// Its process does not run, and never answered since it was started: perhaps it cannot run by its revision at all.
bool never_ready(const Picture& picture, const Member& member) {
  if (member.answers()) return false;
  const Life& life = member.instance->life;
  if (!std::holds_alternative<Gone>(life) && !std::holds_alternative<Pending>(life)) return false;
  return std::ranges::none_of(picture.memory.nodes, [&](const NodeSummary& node) {
    return node.instance == member.place && node.run == member.instance->incarnation;
  });
}

// Why a node may not be ended now, in words: something else is under way or amiss. `candidate` itself need not be well.
std::optional<std::string> unrest(const Picture& picture, const Rollout& rollout, const Member* candidate) {
  if (std::string silence = first_unheard(picture); !silence.empty()) return silence;
  for (const Member& member : picture.members) {
    if (!member.answers()) continue;
    if (member.instance && std::holds_alternative<Terminating>(member.instance->life))
      return member.str() + " is ending";
    if (&member == candidate) continue;
    // One that is behind is not waited for: perhaps its revision keeps it from being ready.
    const bool renewed = std::ranges::find(rollout.behind, &member) == rollout.behind.end();
    if (member.wanted && member.instance && !member.instance->ready && renewed) return member.str() + " is not ready yet";
    const NodeStatus& status = *member.status;
    if (!status.migrating.empty() || !status.importing.empty() || picture.migrates(member.id))
      return member.str() + " moves slots";
    if (status.awaiting_data) return member.str() + " waits for who has its data";
    if (!member.wanted || picture.owns_slots(member.id)) continue;
    if (status.role == Role::kPrimary || !status.in_sync) return member.str() + " is not in sync";
  }
  return candidate ? std::nullopt : not_formed(picture);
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

// What a place gets that starts next in these shards, where nobody is restarted for it: nodes that run it already, or
// that a person restarts.
void give_revision(const Picture& picture, const Rollout& rollout, bool also_behind, Draft& draft) {
  for (const auto& [shard, given] : picture.observed.world.revisions) {
    if (shard >= picture.shards || given == rollout.revision || is_partly(given, rollout.revision)) continue;
    const bool behind =
        std::ranges::any_of(rollout.behind, [&](const Member* member) { return member->place.shard == shard; });
    const int size = present_size(picture, shard);
    if (size > 0 && (also_behind || !behind)) draft.add(EnsureShard{shard, size, rollout.revision});
  }
}

// The next one of a shard whose replicas are up to date, or which has none. False: it must be left as it is.
bool renew_primary(const Picture& picture, const Member& primary, const std::string& revision, Draft& draft) {
  const auto renewed = [&](const Member& member) {
    return member.instance->revision == revision || is_partly(member.instance->revision, revision);
  };
  if (const Member* heir = successor_of(picture, primary, renewed)) {
    draft.add(Failover{heir->at(), FailoverMode::kGraceful, std::nullopt});
    return true;
  }
  // Nothing proves that this run has files, or that they outlive its pod. With replicas that are no successors, it
  // waits for these.
  if (primary.status->keys == 0 && picture.followers(primary.id).empty()) {
    draft.add(restart_of(picture, primary, revision));
    return true;
  }
  if (!draft.rollout_blocked) {
    draft.rollout_blocked = Hold{
        "NoSyncedReplica", fmt::format("{} holds {} keys and no replica in sync has them: a restart could lose them. "
                                       "Set replicasPerPrimary to 1 or more",
                                       primary.str(), primary.status->keys)};
  }
  return false;
}

// Replicas before their primary.
void renew_next(const Picture& picture, const Rollout& rollout, Draft& draft) {
  std::map<int, std::vector<const Member*>> shards;
  for (const Member* member : rollout.behind) shards[member->place.shard].push_back(member);
  for (const auto& [shard, members] : shards) {
    const auto replica = std::ranges::find_if(members, [&](const Member* m) { return !picture.owns_slots(m->id); });
    if (replica != members.end()) return draft.add(restart_of(picture, **replica, rollout.revision));
    if (renew_primary(picture, *members.front(), rollout.revision, draft)) return;
  }
}

std::string places(const std::vector<const Member*>& members) {
  std::string text;
  for (const Member* member : members) text += (text.empty() ? "" : ", ") + member->place.str();
  return text;
}

}  // namespace

Rollout rollout_of(const Picture& picture) {
  Rollout out{.revision = revision_of(picture.desired), .total = 0, .behind = {}, .partly = {}};
  for (const Member& member : picture.members) {
    if (!member.wanted || !member.instance) continue;
    ++out.total;
    const std::string& runs = member.instance->revision;
    if (runs.empty()) continue;  // nothing ran here yet: it begins with what its shard was given
    if (is_partly(runs, out.revision)) {
      out.partly.push_back(&member);
    } else if (runs != out.revision) {
      out.behind.push_back(&member);
    }
  }
  return out;
}

void roll_out(const Picture& picture, Draft& draft) {
  if (!picture.observed.world.complete) return;
  const Rollout rollout = rollout_of(picture);
  const bool by_hand = picture.desired.spec.update_strategy == UpdateStrategy::kOnDelete;
  give_revision(picture, rollout, by_hand, draft);
  if (by_hand) return;
  bool some_never_ran = false;
  for (const Member* member : rollout.behind) {
    if (!never_ready(picture, *member)) continue;
    draft.add(restart_of(picture, *member, rollout.revision));
    some_never_ran = true;
  }
  if (rollout.behind.empty() || some_never_ran) return;
  if (!draft.steps.empty()) {
    draft.rollout_waits = "other steps come first";
    return;
  }
  if (const Member* member = ailing(picture, rollout); member && !unrest(picture, rollout, member)) {
    return draft.add(restart_of(picture, *member, rollout.revision));
  }
  if (auto why = unrest(picture, rollout, nullptr)) {
    draft.rollout_waits = std::move(*why);
    return;
  }
  renew_next(picture, rollout, draft);
}

std::optional<Hold> rollout_pending(const Picture& picture, const Draft& draft) {
  const Rollout rollout = rollout_of(picture);
  if (rollout.behind.empty() && rollout.partly.empty()) return std::nullopt;
  if (rollout.behind.empty()) {
    const std::string missing = rollout.partly.front()->instance->revision.substr(rollout.revision.size() + 1);
    return Hold{"WaitsForStop", fmt::format("{} run it but for what cannot change while others run ({})",
                                            places(rollout.partly), missing)};
  }
  const std::string progress =
      fmt::format("{} of {} restarted", rollout.total - static_cast<int>(rollout.behind.size()), rollout.total);
  if (picture.desired.spec.update_strategy == UpdateStrategy::kOnDelete) {
    return Hold{"OnDelete",
                fmt::format("{}; these wait for somebody to restart them: {}", progress, places(rollout.behind))};
  }
  if (draft.rollout_waits) return Hold{"Waiting", fmt::format("{}: {}", progress, *draft.rollout_waits)};
  if (draft.rollout_blocked) return Hold{"Blocked", fmt::format("{}: {}", progress, draft.rollout_blocked->message)};
  return Hold{"RollingOut", progress};
}

}  // namespace guccho::ops
