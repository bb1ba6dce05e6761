// Graceful hand-overs: no acknowledged write is lost by them, and clients wait instead of seeing an error.
#include "operator/plan/handover.h"

#include <fmt/format.h>

#include "operator/plan/behaviours.h"

namespace guccho::ops {
namespace {

// CoreDNS and the JVM keep an answer for 30 s, and Kubernetes takes a moment to publish an address.
constexpr Millis kNameCached = std::chrono::seconds(35);

bool redirects_by_name(const Picture& picture) {
  const RedisClusterSpec& spec = picture.desired.spec;
  const auto type = spec.config.find("cluster-preferred-endpoint-type");
  const bool serves_tls = picture.memory.live && picture.memory.live->certificate_end;
  return spec.tls || serves_tls || (type != spec.config.end() && type->second.contains("hostname"));
}

}  // namespace

bool has_stale_name(const Picture& picture, const Member& member) {
  const World& world = picture.observed.world;
  if (!world.has_pods || member.instance == nullptr || !redirects_by_name(picture)) return false;
  bool had_other_run = false;
  for (const NodeSummary& node : picture.memory.nodes) {
    if (node.instance != member.place) continue;
    if (node.run == member.instance->incarnation) return node.last_end && world.at - node.last_end->at < kNameCached;
    had_other_run = true;
  }
  return had_other_run;
}

const Member* successor_of(const Picture& picture, const Member& primary,
                           const std::function<bool(const Member&)>& may) {
  const Member* best = nullptr;
  for (const Member* follower : picture.followers(primary.id)) {
    if (!follower->wanted || follower->place.shard != primary.place.shard || !follower->usable()) continue;
    if (!follower->status->in_sync || !follower->instance || follower->instance->evicting || !may(*follower)) continue;
    // It would hand the role back.
    if (!follower->status->persistence_error.empty() && primary.usable() && primary.status->persistence_error.empty())
      continue;
    const auto rank = [](const Member* member) {
      return std::pair(member->status->incomplete.empty(), member->status->offset);
    };
    if (!best || rank(follower) > rank(best)) best = follower;
  }
  return best;
}

void leave_evicted(const Picture& picture, Draft& draft) {
  for (const Member& member : picture.members) {
    if (!member.instance || !member.instance->evicting || !member.has_loaded() || !picture.owns_slots(member.id))
      continue;
    if (member.status->awaiting_data) continue;  // it has nothing to hand over
    if (const Member* heir = successor_of(picture, member, [](const Member&) { return true; })) {
      draft.add(Failover{heir->at(), FailoverMode::kGraceful, std::nullopt});
    } else {
      draft.hold("NoSyncedReplica",
                 fmt::format("{} is to be taken away and is a primary, and no replica in sync stays", member.str()));
    }
  }
}

}  // namespace guccho::ops
