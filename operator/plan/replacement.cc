// A claim is named after its pod, so the old and the new volume of a place cannot coexist. The successor therefore runs
// in the place after the shard's last one, and holds a copy until the member's own place has one again.
#include "operator/plan/replacement.h"

#include <fmt/format.h>

#include <algorithm>

#include "operator/plan/foreign_claims.h"
#include "operator/plan/handover.h"
#include "operator/plan/incomplete.h"
#include "operator/plan/replacement_reasons.h"
#include "operator/plan/rollout.h"
#include "operator/plan/volumes.h"

namespace guccho::ops {
namespace {

using Why = Replacement::Why;

// The next step of one shard's replacement. Functions that return a text return what the replacement waits for; empty:
// a step is planned.
class ShardReplacement {
 public:
  ShardReplacement(const Picture& picture, int shard, Draft& draft)
      : picture_(picture),
        draft_(draft),
        shard_(shard),
        running_(replacement_in(picture.memory.replacements, shard)),
        successor_(picture.at({shard, picture.size})),
        due_(next_to_replace(picture, shard, draft)) {}

  // Adds the shard to Draft::replacements while it needs its successor.
  void advance() {
    if (running_ == nullptr) {
      if (due_ && may_begin()) begin();
    } else if (due_ && may_keep_successor()) {
      note({due_->member->place, due_->why}, replace_member());
    } else if (needs_successor()) {
      note(*running_, finish());
    }
  }

 private:
  bool has_successor() const { return successor_ != nullptr && successor_->instance != nullptr; }
  bool is_successor(const Member& member) const { return member.place.ordinal == picture_.size; }
  std::span<const Member> members() const {
    const std::span<const Member> all = picture_.members_of(shard_);
    return {all.begin(),
            std::ranges::partition_point(all, [&](const Member& m) { return m.place.ordinal < picture_.size; })};
  }
  const Member* first_without_copy(const Member* apart_from = nullptr) const {
    const auto lacks_copy = [&](const Member& m) { return &m != apart_from && !has_whole_copy(picture_, m); };
    const std::span<const Member> all = members();
    const auto found = std::ranges::find_if(all, lacks_copy);
    return found == all.end() ? nullptr : &*found;
  }
  bool successor_owns_slots() const { return successor_ != nullptr && picture_.owns_slots(successor_->id); }

  void note(const Replacement& replacement, const std::string& wait) {
    draft_.replacements.push_back(replacement);
    if (replacement.why == Why::kVolume) {
      draft_.volumes_wait = wait;
    } else if (!draft_.replacing) {
      const std::string words = describe(picture_, replacement);
      draft_.replacing = Hold{replacement.why == Why::kPlacement ? "MovingPod" : "Replacing",
                              wait.empty() ? words : fmt::format("{}: {}", words, wait)};
    }
  }

  // ---- The beginning ----

  // The first volumes come before the rollout, since a restart would then end a pod before its next claim is bound.
  bool has_other_change() const {
    return picture_.reshaping || !draft_.steps.empty() || picture_.memory.extra_replica ||
           (!awaits_first_volumes(picture_, draft_) && !is_rolled_out(picture_));
  }

  std::string wait_to_begin() const {
    if (successor_ != nullptr && successor_->is_going()) return successor_->str() + " is ending";
    if (due_->is_urgent()) return "";
    if (has_other_change()) return "other changes come first";
    if (!picture_.memory.replacements.empty() || !draft_.replacements.empty()) return "another replacement comes first";
    if (extra_replica_leaves(picture_, shard_)) return "a replica that is no longer needed leaves first";
    return unrest_of(picture_, draft_, has_whole_copy(picture_, *due_->member) ? nullptr : due_->member).value_or("");
  }

  bool may_begin() {
    if (is_claim_in_the_way(picture_, {shard_, picture_.size}, draft_)) return false;
    const std::string wait = wait_to_begin();
    if (wait.empty()) return true;
    if (due_->why == Why::kVolume && draft_.volumes_wait.empty()) draft_.volumes_wait = wait;
    if (due_->why != Why::kVolume && !draft_.replacing)
      draft_.replacing = Hold{"Replacing", fmt::format("{} is to be replaced: {}", due_->member->str(), wait)};
    return false;
  }

  void begin() {
    const std::string& revision = draft_.revision_of_successors;
    const auto& given = picture_.observed.world.revisions;
    if (!revision.empty() && given.contains(shard_) && given.at(shard_) != revision && !due_->is_urgent())
      draft_.add(EnsureShard{shard_, picture_.size, revision});
    note({due_->member->place, due_->why}, "its successor starts");
  }

  // One successor serves several members in turn, unless it would stand beside a member that stays.
  bool may_keep_successor() const {
    if (due_->member->place == running_->place || due_->is_urgent() || !has_successor()) return true;
    const Instance& next = *due_->member->instance;
    const Instance& successor = *successor_->instance;
    return std::ranges::none_of(members(), [&](const Member& other) {
      if (&other == due_->member || other.instance == nullptr) return false;
      const auto narrows = [&](std::string Instance::* part) {
        return other.instance->*part == successor.*part && other.instance->*part != next.*part;
      };
      return narrows(&Instance::host_name) || narrows(&Instance::zone);
    });
  }

  // ---- The successor ----

  // A successor that is stranded, or that has a volume of an earlier spec, is made again.
  bool renew_successor() {
    if (!has_successor() || successor_->is_going() || successor_owns_slots()) return false;
    const bool has_no_process = !successor_->answers() && has_ended(*successor_);
    const bool is_outdated = is_replacing_volumes(draft_) && successor_->instance->has_outdated_volume;
    const bool is_spare = is_outdated && successor_->answers() && first_without_copy() == nullptr &&
                          draft_.steps.empty() && !unrest_of(picture_, draft_, successor_);
    if (!is_spare && !(has_no_process && (is_outdated || is_stranded(picture_, *successor_)))) return false;
    release(*successor_);
    return true;
  }

  std::string wait_for_successor() const {
    if (!has_successor()) return "its successor starts";
    if (!has_whole_copy(picture_, *successor_)) return successor_->str() + " has no whole copy yet";
    return catching_up(picture_, *successor_).value_or("");
  }

  // ---- The member ----

  // The container of a pod on a silent machine may have been started again since its last known end.
  bool has_ended(const Member& member) const {
    const Instance& instance = *member.instance;
    if (instance.absent || instance.is_going()) return false;
    if (std::holds_alternative<Gone>(instance.life)) return !instance.stranded_since;
    return std::holds_alternative<Pending>(instance.life) && (member.id.is_null() || death_of(picture_, member.id));
  }

  // A volume pins its pod, so the shard would stay on fewer machines or zones than it had.
  bool would_narrow_spread(const Member& member) const {
    const NodeSummary* before = picture_.remembered(member.id);
    if (before == nullptr || !member.instance->machine_may_return) return false;
    const auto is_taken = [&](std::string Instance::* part, const std::string& value) {
      return std::ranges::any_of(members(), [&](const Member& other) {
        return &other != &member && other.instance != nullptr && other.instance->*part == value;
      });
    };
    const auto is_as_good = [&](const auto& open) {
      return (!is_taken(&Instance::host_name, open.first) || is_taken(&Instance::host_name, before->machine)) &&
             (!is_taken(&Instance::zone, open.second) || is_taken(&Instance::zone, before->zone));
    };
    return !is_as_good(std::pair(successor_->instance->host_name, successor_->instance->zone)) &&
           std::ranges::none_of(picture_.observed.world.open_machines, is_as_good);
  }

  void release(const Member& member) {
    draft_.add(ReplaceVolume{member.at(), member.instance->incarnation, member.instance->volume});
  }

  std::string release_silent(const Member& member) {
    if (!has_ended(member))
      return fmt::format("{} has the copy, and nothing proves that {} has ended", successor_->str(), member.str());
    if (due_->why == Why::kStranded && would_narrow_spread(member)) {
      return fmt::format(
          "{} has the copy until that pod's Node returns, since no other Node keeps the shard's pods "
          "apart. To replace the pod all the same: {}",
          successor_->str(), replace_command(picture_, member));
    }
    const Member* primary = picture_.primary_of(shard_);
    if (!primary->usable() || !primary->status->cluster_ok) return primary->str() + " does not serve";
    release(member);
    return "";
  }

  // The successor leaves again, so it takes the role only if no member can.
  std::string hand_role_over(const Member& primary) {
    const Member* heir = successor_of(picture_, primary, [&](const Member& member) { return !is_successor(member); });
    if (heir == nullptr) heir = successor_of(picture_, primary, [](const Member&) { return true; });
    if (heir == nullptr) return "no replica can take the role of " + primary.str();
    if (has_stale_name(picture_, *heir)) return "DNS caches may still have the old address of " + heir->str();
    if (auto why = catching_up(picture_, *heir)) return *why;
    const auto restarts_next = is_successor(primary) ? std::nullopt : std::optional(primary.place);
    draft_.add(Failover{heir->at(), FailoverMode::kGraceful, std::nullopt, restarts_next});
    return "";
  }

  std::string release_running(const Member& member) {
    if (due_->is_urgent() ? !draft_.steps.empty() : has_other_change()) return "other changes come first";
    if (is_replacing_volumes(draft_)) {
      if (successor_->instance->has_outdated_volume) return successor_->str() + " has an outdated volume itself";
      if (picture_.observed.world.outdated_claim_templates.contains(shard_)) return remade_set();
    }
    const bool is_ailing =
        !has_whole_copy(picture_, member) && member.usable() && member.status->role == Role::kReplica;
    if (auto why = unrest_of(picture_, draft_, is_ailing ? &member : nullptr)) return *why;
    if (const Member* other = first_without_copy(&member)) return other->str() + " has no whole copy yet";
    for (const Member& other : members()) {
      if (auto why = &other != &member ? catching_up(picture_, other) : std::nullopt) return *why;
    }
    if (picture_.owns_slots(member.id)) return hand_role_over(member);
    release(member);
    return "";
  }

  std::string remade_set() const { return fmt::format("the StatefulSet of shard {} is made again", shard_); }

  std::string replace_member() {
    if (renew_successor()) return "";
    if (std::string wait = wait_for_successor(); !wait.empty()) return wait;
    if (!picture_.observed.world.revisions.contains(shard_)) return remade_set();
    const Member& member = *due_->member;
    return member.answers() ? release_running(member) : release_silent(member);
  }

  // ---- The end ----

  bool needs_successor() const {
    if (successor_owns_slots()) return true;
    const Member* lacking = first_without_copy();
    if (lacking == nullptr) return false;
    // Between its pods, a stranded member shows no reason.
    const bool may_be_stranded =
        !lacking->answers() && (running_->why == Why::kStranded || running_->why == Why::kDrain);
    // A successor that has had the keys may be the best copy by now, also while it is silent.
    const NodeSummary* before = successor_ != nullptr ? picture_.remembered(successor_->id) : nullptr;
    return may_be_stranded || (before != nullptr && (before->in_sync || !before->slots.empty()));
  }

  std::string finish() {
    if (const Member* lacking = first_without_copy()) return lacking->str() + " has no whole copy yet";
    if (!has_successor() || !successor_->usable()) return "the primary does not serve";
    if (!draft_.steps.empty() || picture_.migrates(successor_->id)) return "other changes come first";
    return hand_role_over(*successor_);
  }

  const Picture& picture_;
  Draft& draft_;
  const int shard_;
  const Replacement* const running_;  // null: the last status has none
  const Member* const successor_;     // null: the place is neither wanted nor there
  const std::optional<DueReplacement> due_;
};

}  // namespace

bool has_whole_copy(const Picture& picture, const Member& member) {
  if (!member.usable() || !member.status->persistence_error.empty()) return false;
  if (member.status->role == Role::kReplica) return member.status->in_sync;
  // A new shard's primary has no slots yet.
  const bool is_primary =
      picture.owns_slots(member.id) || (member.joining && picture.primary_of(member.place.shard) == &member);
  return is_primary && !member.status->awaiting_data;
}

void replace_members(const Picture& picture, Draft& draft) {
  const World& world = picture.observed.world;
  if (!world.has_pods || !world.complete || is_starting(picture.memory)) return;
  draft.replacements.clear();
  for (int shard = 0; shard < picture.shards; ++shard) {
    if (!picture.to_be_remade(shard)) ShardReplacement(picture, shard, draft).advance();
  }
  if (!draft.replacing) draft.replacing = coming_replacement(picture);
}

}  // namespace guccho::ops
