// Nodes that cannot run by their revision: a missing image, no machine with room, a memory limit that kills them. A
// rollout would wait for them for ever, so they get the wanted revision out of turn, where that costs no data.
#include <algorithm>

#include "operator/plan/canary.h"
#include "operator/plan/last_copies.h"
#include "operator/plan/rollout.h"

namespace guccho::ops {
namespace {

bool has_answered(const Picture& picture, const Member& member) {
  return std::ranges::any_of(picture.memory.nodes, [&](const NodeSummary& node) {
    return node.instance == member.place && node.run == member.instance->incarnation;
  });
}

bool is_down(const Member& member) {
  const Life& life = member.instance->life;
  return !member.answers() && (std::holds_alternative<Gone>(life) || std::holds_alternative<Pending>(life));
}

// A node that has served and crashed once is about to start again.
bool is_stuck(const Picture& picture, const Member& member) {
  return is_down(member) && (member.instance->crash_loop || !has_answered(picture, member));
}

// Two restarts of one plan would start with the same template.
bool has_restart_in(const Draft& draft, int shard) {
  return std::ranges::any_of(draft.steps, [shard](const Step& step) {
    const auto* restart = std::get_if<Restart>(&step);
    return restart != nullptr && restart->at.place.shard == shard;
  });
}

// The wanted revision is no better: a node that has it does not run either.
bool fails_elsewhere(const Picture& picture, const Rollout& rollout) {
  return std::ranges::any_of(picture.members, [&](const Member& member) {
    return member.wanted && member.instance != nullptr && member.instance->revision == rollout.revision &&
           is_down(member) && member.instance->crash_loop;
  });
}

}  // namespace

bool replace_stuck(const Picture& picture, const Rollout& rollout, const CanaryTrial& trial, Draft& draft) {
  if (!trial.is_open() && fails_elsewhere(picture, rollout)) return false;
  bool replaces = false;
  for (const Member* member : rollout.behind) {
    if (member->instance->revision == rollout.revision || !is_stuck(picture, *member)) continue;
    // A canary that answers is enough here, since it may be unable to serve without this node.
    const bool is_held_back = trial.is_open() && (trial.canary() != nullptr ? !trial.canary()->answers() : replaces);
    if (is_held_back && trial.is_running(member->instance->revision)) continue;
    const std::string& revision = is_held_back ? trial.revision_for(member->place.shard) : rollout.revision;
    if (is_held_back && has_restart_in(draft, member->place.shard)) continue;
    if (auto kept = last_copy_at(picture, *member, Ends::kProcess)) {
      draft.rollout_blocked = std::move(kept);
      const int shard = member->place.shard;
      const auto given = picture.observed.world.revisions.find(shard);
      if (given != picture.observed.world.revisions.end() && given->second != revision) {
        draft.add(EnsureShard{shard, present_size(picture, shard), revision});
      }
      continue;
    }
    draft.add(restart_of(picture, *member, revision, Restart::Why::kCannotRun));
    replaces = true;
  }
  return replaces;
}

}  // namespace guccho::ops
