// Whether the cluster serves every slot. Nodes that the operator cannot reach may well serve, so that is unknown.
#include <fmt/format.h>

#include <algorithm>

#include "operator/plan/behaviours.h"

namespace guccho::ops {
namespace {

constexpr size_t kLongestError = 300;

Condition not_ready(std::string reason, std::string message) {
  return {"Ready", ConditionStatus::kFalse, std::move(reason), std::move(message)};
}

struct SilentOwner {
  NodeId id;
  std::string slots;
};

// Where no answering node knows an owner for some slots, the last status may.
std::vector<SilentOwner> silent_owners(const Picture& picture) {
  std::vector<SilentOwner> out;
  for (const auto& [owner, slots] : picture.owned()) {
    if (picture.by_id(owner) == nullptr) out.push_back({owner, slots.str()});
  }
  if (picture.unowned().empty()) return out;
  for (const NodeSummary& node : picture.memory.nodes) {
    if (node.slots.empty() || picture.by_id(node.id) != nullptr || picture.owns_slots(node.id)) continue;
    const Member* place = picture.at(node.instance);
    if (place != nullptr && place->id == node.id) out.push_back({node.id, node.slots});
  }
  return out;
}

// Its place, if only the operator misses it: the world calls it running and ready, and no node has lost it.
const Member* only_unreached(const Picture& picture, const NodeId& id) {
  const auto member = std::ranges::find(picture.members, id, &Member::id);
  if (member == picture.members.end() || member->instance == nullptr) return nullptr;
  if (!std::holds_alternative<Running>(member->instance->life) || !member->instance->ready) return nullptr;
  const NodeSummary* before = picture.remembered(id);
  if (before == nullptr || before->run != member->instance->incarnation) return nullptr;
  const bool missed = std::ranges::any_of(picture.knowing(id), [&](const Member* viewer) {
    const PeerView& peer = *picture.seen_by(*viewer, *member);
    return !peer.linked || peer.suspected || peer.failed;
  });
  return missed ? nullptr : &*member;
}

Condition unreachable(const Picture& picture, const Member& member) {
  const auto error = picture.observed.errors.find(member.place);
  std::string message = fmt::format("the operator cannot reach {}, which runs and may serve", member.str());
  if (error != picture.observed.errors.end()) message += ": " + error->second.substr(0, kLongestError);
  if (picture.observed.world.has_pods) message += ". Check that network policies let the operator reach its admin port";
  return {"Ready", ConditionStatus::kUnknown, "NodesUnreachable", std::move(message)};
}

std::optional<Condition> fault_of_answering(const Picture& picture) {
  for (const auto& [owner, slots] : picture.owned()) {
    const Member* member = picture.by_id(owner);
    if (member == nullptr) continue;
    if (member->status->loading) return not_ready("OwnerLoading", fmt::format("{} loads its data", member->str()));
    if (member->status->awaiting_data) {
      return not_ready("OwnerWithoutData",
                       fmt::format("{} came back without its data and waits for a replica to take over slots {}",
                                   member->str(), slots.str()));
    }
  }
  for (const Member& member : picture.members) {
    if (member.wanted && member.has_loaded() && !member.status->cluster_ok && picture.owns_slots(member.id)) {
      return not_ready("ClusterDown", fmt::format("{} sees the cluster as down", member.str()));
    }
  }
  for (const Member& member : picture.members) {
    if (member.has_loaded() && picture.owns_slots(member.id) && !member.status->shard_waits.empty()) {
      return not_ready("ShardWaits",
                       fmt::format("shard {} does not answer: {}", member.place.shard, cause_of_wait(member)));
    }
  }
  if (!picture.views_agree) return not_ready("ViewsDiffer", "the nodes do not agree yet who owns each slot");
  return std::nullopt;
}

}  // namespace

Condition slot_assignment(const Picture& picture) {
  const size_t unowned = picture.unowned().size();
  if (unowned == 0) return {"SlotsAssigned", ConditionStatus::kTrue, "AllAssigned", "every slot has an owner"};
  for (const SilentOwner& owner : silent_owners(picture)) {
    if (picture.owns_slots(owner.id)) continue;
    return {"SlotsAssigned", ConditionStatus::kUnknown, "OwnerSilent",
            fmt::format("{} owned slots {} when it last answered", picture.words.node(owner.id), owner.slots)};
  }
  return {"SlotsAssigned", ConditionStatus::kFalse, "Unassigned", fmt::format("{} slots have no owner", unowned)};
}

Condition readiness(const Picture& picture) {
  if (const Condition slots = slot_assignment(picture); slots.status == ConditionStatus::kFalse) {
    return not_ready("SlotsNotAssigned", slots.message);
  }
  const Member* unreached = nullptr;
  for (const SilentOwner& owner : silent_owners(picture)) {
    unreached = only_unreached(picture, owner.id);
    if (unreached != nullptr) continue;
    std::string message =
        fmt::format("{}, owner of slots {}, does not answer", picture.words.node(owner.id), owner.slots);
    const NodeSummary* before = picture.remembered(owner.id);
    if (before != nullptr && picture.observed.world.unready_machines.contains(before->machine))
      message += fmt::format(" (its Node {} is not ready)", before->machine);
    return not_ready("OwnerSilent", std::move(message));
  }
  if (auto fault = fault_of_answering(picture)) return std::move(*fault);
  if (unreached != nullptr) return unreachable(picture, *unreached);
  return {"Ready", ConditionStatus::kTrue, "AllSlotsServed", "every slot is served"};
}

}  // namespace guccho::ops
