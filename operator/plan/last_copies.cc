// A node that answers says what it holds. For a silent one, the status says what it may hold.
#include "operator/plan/last_copies.h"

#include <fmt/format.h>

#include <algorithm>
#include <type_traits>

namespace guccho::ops {
namespace {

bool has_new_loss(const RedisClusterStatus& memory, const std::vector<ShardLoss>& losses, int shard) {
  return std::ranges::any_of(losses, [&](const ShardLoss& loss) {
    return loss.shard == shard && !std::ranges::contains(memory.losses, loss);
  });
}

bool is_served_by_another(const Picture& picture, const NodeSummary& node) {
  const Member* primary = picture.primary_of(node.instance.shard);
  return primary != nullptr && primary->id != node.id && primary->usable() && !primary->status->awaiting_data;
}

std::string way_to_give_files_up(const Picture& picture, InstanceId place, bool has_volume) {
  if (!picture.observed.world.has_pods) return "delete its storage";
  return fmt::format("kubectl delete {} -n {} {}{}", has_volume ? "pvc" : "pod", picture.desired.key.namespace_name,
                     has_volume ? "data-" : "", picture.words.place(place));
}

// Replies may have waited for no replica, and the node has not been heard since its role passed on.
bool may_have_unreplicated_writes(const Picture& picture, const NodeSummary& node) {
  if (node.role != Role::kPrimary || node.keys == 0 || picture.owns_slots(node.id)) return false;
  const std::optional<Hold> risk = writes_at_risk(picture);
  return picture.desired.spec.acknowledge == Acknowledge::kPrimary || (risk && risk->name != "NoLog");
}

// For files that end.
std::optional<Hold> last_copy_in_files(const Picture& picture, const NodeSummary& node, bool has_volume) {
  if (const std::optional<Death> death = death_of(picture, node.id); death && death->data_gone) return std::nullopt;
  const auto kept = [&](const char* reason, std::string_view what) {
    const Member* member = picture.at(node.instance);
    const char* const start = member != nullptr && member->wanted ? "Start it" : "Scale out until it starts again";
    return Hold{reason, fmt::format("{} {}. {}. To give its files up instead: {}", picture.words.place(node.instance),
                                    what, start, way_to_give_files_up(picture, node.instance, has_volume))};
  };
  if (node.has_set_aside) return kept("KeysSetAside", "had set keys aside when it last answered");
  if (picture.desired.spec.persistence.mode == PersistenceMode::kNone || !picture.formed_before) return std::nullopt;
  const int shard = node.instance.shard;
  if (node.missed_loss || has_new_loss(picture.memory, losses_of(picture, Draft(), picture.observed.world.at), shard))
    return kept("LostWritesInFiles",
                fmt::format("may have the writes that shard {} has lost since it last answered", shard));
  if (has_volume && picture.at(node.instance) != nullptr && may_have_unreplicated_writes(picture, node))
    return kept("LostWritesInFiles", "was the primary when it last answered, and may have writes that no replica got");
  const bool shard_has_slots = picture.primary_of(shard) != nullptr || !picture.unowned().empty();
  if (!picture.owns_slots(node.id) && (!shard_has_slots || is_served_by_another(picture, node))) return std::nullopt;
  return kept("OnlyCopyInPod", fmt::format("does not run, and its files may be the only copy of shard {}", shard));
}

std::optional<Hold> last_copy_of_running(const Picture& picture, const Member& member, bool files_end) {
  const NodeStatus& status = *member.status;
  if (std::string keys = files_end ? keys_set_aside_at(picture, member) : ""; !keys.empty())
    return Hold{"KeysSetAside", std::move(keys)};
  const bool keys_end = files_end || status.persistence == to_string(PersistenceMode::kNone);
  if (!keys_end || status.role != Role::kPrimary || status.keys == 0) return std::nullopt;
  return Hold{"HoldsKeys", fmt::format("{} is no replica and holds {} keys", member.str(), status.keys)};
}

// Each kind of step stands in one of the two lists here, so a new kind does not compile before it is judged.
class StepJudge {
 public:
  StepJudge(const Picture& picture, Draft& draft) : picture_(picture), draft_(draft) {}

  bool operator()(const Restart& step) { return may_end(step.at.place, Ends::kProcess, draft_.rollout_blocked); }
  bool operator()(const ReplaceVolume& step) {
    return may_end(step.at.place, Ends::kFiles, draft_.replacement_blocked);
  }
  bool operator()(const RemoveHighest& step) { return may_end(step.place, Ends::kFiles, draft_.scale_in_blocked); }
  bool operator()(const RemoveShard& step) { return may_end_all(step.shard, Ends::kFiles, draft_.scale_in_blocked); }
  bool operator()(const Hibernate& step) { return may_end_all(step.shard, Ends::kProcess, draft_.hibernation_blocked); }
  bool operator()(const ReleaseStorage& step) {
    const auto& left = picture_.observed.world.left_storage;
    const InstanceId place = std::ranges::find(left, step.storage, &StorageInfo::id)->place;
    return std::ranges::all_of(picture_.memory.nodes, [&](const NodeSummary& node) {
      return node.instance != place || passes(last_copy_in_files(picture_, node, true), draft_.scale_in_blocked);
    });
  }

  template <class T, class... Kinds>
  static constexpr bool kIsOneOf = (std::is_same_v<T, Kinds> || ...);
  template <class T>
    requires kIsOneOf<T, EnsureShard, StartSuccessor, Wake, Resize, Meet, AssignSlots, Replicate, Failover, MoveSlots,
                      CancelMove, Forget, SetMaxmemory>
  bool operator()(const T& /*ends_nothing*/) {
    return true;
  }

 private:
  static bool passes(std::optional<Hold> last_copy, std::optional<Hold>& blocked) {
    if (!last_copy) return true;
    if (!blocked) blocked = std::move(last_copy);
    return false;
  }
  bool may_end(InstanceId place, Ends ends, std::optional<Hold>& blocked) {
    const Member* member = picture_.at(place);
    return member == nullptr || passes(last_copy_at(picture_, *member, ends), blocked);
  }
  bool may_end_all(int shard, Ends ends, std::optional<Hold>& blocked) {
    return std::ranges::all_of(picture_.members_of(shard),
                               [&](const Member& member) { return may_end(member.place, ends, blocked); });
  }

  const Picture& picture_;
  Draft& draft_;
};

}  // namespace

std::optional<Hold> last_copy_at(const Picture& picture, const Member& member, Ends ends) {
  if (member.instance == nullptr) return std::nullopt;
  const Instance& instance = *member.instance;
  const bool files_end = ends == Ends::kFiles || !instance.keeps_files;
  if (member.answers()) return last_copy_of_running(picture, member, files_end);
  const NodeSummary* before = picture.remembered(member.id);
  // A pod without a volume has no files before it has run.
  const bool has_files = instance.keeps_files || !std::holds_alternative<Pending>(instance.life);
  if (!files_end || !has_files || before == nullptr) return std::nullopt;
  return last_copy_in_files(picture, *before, instance.keeps_files);
}

void keep_last_copies(const Picture& picture, Draft& draft) {
  StepJudge judge(picture, draft);
  std::erase_if(draft.steps, [&](const Step& step) { return !std::visit(judge, step); });
}

void note_missed_losses(const RedisClusterStatus& memory, RedisClusterStatus& status) {
  for (NodeSummary& node : status.nodes) {
    if (node.is_silent && has_new_loss(memory, status.losses, node.instance.shard)) node.missed_loss = true;
  }
}

}  // namespace guccho::ops
