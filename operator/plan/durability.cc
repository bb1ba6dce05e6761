// Says why a cluster with the default durability can still lose an acknowledged write.
#include <fmt/format.h>

#include "operator/plan/behaviours.h"

namespace guccho::ops {

std::optional<Hold> writes_at_risk(const Picture& picture) {
  const RedisClusterSpec& spec = picture.desired.spec;
  if (spec.acknowledge == Acknowledge::kPrimary) return std::nullopt;
  const auto weaker_mode = [](const char* reason, const std::string& cause) {
    return Hold{reason, cause + ", so replies wait for no replica, and a failover can lose the last writes"};
  };
  for (const Member& member : picture.members) {
    if (spec.acknowledge != Acknowledge::kAuto || !member.answers()) continue;
    if (member.status->acknowledge_fallback == "OtherServer")
      return weaker_mode("OtherServer", "a member runs Redis or Valkey");
    if (!member.status->acknowledge_fallback.empty() || member.status->version.starts_with("0.5."))
      return weaker_mode("OlderRelease", "a node runs a release before 0.6.0");
  }
  if (spec.persistence.mode == PersistenceMode::kLog) return std::nullopt;
  const bool needs_volumes = picture.observed.world.has_pods && spec.persistence.storage.size.empty();
  return Hold{"NoLog", fmt::format("a shard loses {} if all its nodes crash. Set spec.persistence.mode to log{}",
                                   spec.persistence.mode == PersistenceMode::kNone ? "its keys" : "its last writes",
                                   needs_volumes ? ", and give spec.persistence.storage.size" : "")};
}

}  // namespace guccho::ops
