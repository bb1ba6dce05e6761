// The trial needs no memory: each plan finds its state in the revisions of the pods.
#include "operator/plan/canary.h"

#include <algorithm>

#include "operator/plan/rollout.h"

namespace guccho::ops {
namespace {

bool serves(const Picture& picture, const Member& member) {
  if (!member.usable() || !member.instance->ready || crashed_lately(picture, member)) return false;
  const NodeStatus& status = *member.status;
  return status.role == Role::kReplica ? status.in_sync : picture.owns_slots(member.id) && !status.awaiting_data;
}

bool changes_template(const Draft& draft, int shard) {
  return std::ranges::any_of(draft.steps, [shard](const Step& step) {
    const auto* ensure = std::get_if<EnsureShard>(&step);
    const auto* restart = std::get_if<Restart>(&step);
    const auto* resize = std::get_if<Resize>(&step);
    return (ensure != nullptr && ensure->shard == shard) || (restart != nullptr && restart->at.place.shard == shard) ||
           (resize != nullptr && resize->place.shard == shard);
  });
}

}  // namespace

CanaryTrial::CanaryTrial(const Picture& picture) : picture_(picture), wanted_(revision_of(picture.desired)) {
  for (const Member& member : picture.members) {
    if (member.instance == nullptr || member.instance->absent || member.is_going()) continue;
    if (runs_revision(member, wanted_)) {
      has_passed_ = has_passed_ || serves(picture, member);
      if (canary_ == nullptr || member.answers()) canary_ = &member;
    } else if (runs_other_revision(member) && (model_ == nullptr || picture.owns_slots(member.id))) {
      model_ = &member;
    }
  }
  // With OnDelete a person chooses the canary, so every template has the wanted revision until then.
  const bool awaits_person = picture.desired.spec.update_strategy == UpdateStrategy::kOnDelete && canary_ == nullptr;
  is_open_ =
      picture.observed.world.has_pods && picture.formed_before && !has_passed_ && model_ != nullptr && !awaits_person;
}

// The revision of an edited or half resized pod has a suffix, and no template can be rendered from it.
bool CanaryTrial::runs_other_revision(const Member& member) const {
  return member.answers() && member.instance != nullptr && member.instance->revision != wanted_ &&
         member.instance->revision.size() == wanted_.size();
}

const std::string& CanaryTrial::revision_for(int shard) const {
  if (!is_open_) return wanted_;
  const Member* primary = picture_.primary_of(shard);
  return (primary != nullptr && runs_other_revision(*primary) ? primary : model_)->instance->revision;
}

bool CanaryTrial::is_running(const std::string& revision) const {
  return std::ranges::any_of(picture_.members, [&](const Member& member) {
    return member.answers() && member.instance != nullptr && runs_revision(member, revision);
  });
}

bool CanaryTrial::awaits_canary(int shard, const Draft& draft) const {
  if (canary_ != nullptr) return false;
  return draft.extra_replica == shard || std::ranges::any_of(picture_.members, [&](const Member& member) {
           const Instance* instance = member.instance;
           if (member.place.shard != shard) return false;
           if (instance == nullptr) return replacement_in(draft.replacements, shard) != nullptr;
           return instance->absent || instance->is_going() || instance->resizing.began.has_value();
         });
}

void CanaryTrial::take_templates_back(Draft& draft) const {
  if (!is_open_) return;
  for (const auto& [shard, given] : picture_.observed.world.revisions) {
    const bool may_stay = given == wanted_ ? awaits_canary(shard, draft) : is_running(given);
    const int size = present_size(picture_, shard);
    if (may_stay || size == 0 || shard >= picture_.shards || changes_template(draft, shard)) continue;
    draft.add(EnsureShard{shard, size, revision_for(shard)});
  }
}

}  // namespace guccho::ops
