// Says in one word how safe the data is, for the column DATA of `kubectl get`.
#include <algorithm>

#include "operator/plan/behaviours.h"

namespace guccho::ops {
namespace {

// The nodes are asked as well as the spec, since a change of the spec reaches them one by one.
bool has_keys_only_in_memory(const Picture& picture) {
  return picture.desired.spec.persistence.mode == PersistenceMode::kNone ||
         std::ranges::any_of(picture.members, [&](const Member& member) {
           if (!member.answers() || !picture.owns_slots(member.id)) return false;
           return member.status->persistence == "none" || (member.instance != nullptr && !member.instance->keeps_files);
         });
}

bool has_second_copy(const Picture& picture, const NodeId& owner) {
  const auto& in_sync_set = picture.by_id(owner)->status->members;
  return std::ranges::any_of(picture.followers(owner), [&](const Member* replica) {
    // The primary knows first that it has dropped a replica.
    const bool is_dropped = in_sync_set && !std::ranges::contains(*in_sync_set, replica->id);
    return replica->usable() && replica->status->in_sync && !is_dropped;
  });
}

// writes_at_risk() is silent about a risk that the spec asks for, but this word must not be.
bool can_lose_last_writes(const Picture& picture) {
  const RedisClusterSpec& spec = picture.desired.spec;
  if (spec.acknowledge == Acknowledge::kPrimary || writes_at_risk(picture) || failing_files(picture)) return true;
  const auto fsync = spec.config.find("appendfsync");
  if (fsync != spec.config.end() && fsync->second != "auto" && fsync->second != "always") return true;
  return std::ranges::any_of(picture.members, [&](const Member& member) {
    return member.answers() && picture.owns_slots(member.id) && member.status->persistence != "log";
  });
}

}  // namespace

std::string data_safety_of(const Picture& picture, const RedisClusterStatus& status) {
  const Condition* lost = status.condition("DataLost");
  if (lost != nullptr && lost->status == ConditionStatus::kTrue) return "Lost";
  if (status.phase == Phase::kHibernated) return "OnDisk";
  const Condition* ready = status.condition("Ready");
  if (ready == nullptr || ready->status != ConditionStatus::kTrue) return "Unknown";
  // In a cluster that is ready, each owner of slots answers.
  if (has_keys_only_in_memory(picture)) return "InMemory";
  for (const auto& [owner, slots] : picture.owned()) {
    if (!has_second_copy(picture, owner)) return "OneCopy";
  }
  return can_lose_last_writes(picture) ? "AtRisk" : "Safe";
}

}  // namespace guccho::ops
