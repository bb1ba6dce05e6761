// Says why a cluster with the default durability can still lose an acknowledged write.
#include <fmt/format.h>

#include "operator/plan/behaviours.h"

namespace guccho::ops {
namespace {

// Empty: the nodes keep an AOF.
std::string lack_of_log(const Picture& picture) {
  const PersistenceSpec& persistence = picture.desired.spec.persistence;
  if (persistence.mode == PersistenceMode::kLog) return "";
  // A mode that changes from `none` gets a chosen size.
  const bool needs_size =
      picture.observed.world.has_pods && persistence.storage.size.empty() && persistence.mode != PersistenceMode::kNone;
  return fmt::format("a shard loses {} if all its nodes crash. Set spec.persistence.mode to log{}",
                     persistence.mode == PersistenceMode::kNone ? "its keys" : "its last writes",
                     needs_size ? ", and give spec.persistence.storage.size" : "");
}

}  // namespace

std::optional<Hold> writes_at_risk(const Picture& picture) {
  const RedisClusterSpec& spec = picture.desired.spec;
  if (spec.acknowledge == Acknowledge::kPrimary) return std::nullopt;
  const std::string no_log = lack_of_log(picture);
  const auto weaker_mode = [&](const char* reason, const std::string& cause) {
    return Hold{reason, fmt::format("{}, so replies wait for no replica, and a failover can lose the last writes{}{}",
                                    cause, no_log.empty() ? "" : ". Also, ", no_log)};
  };
  for (const Member& member : picture.members) {
    if (spec.acknowledge != Acknowledge::kAuto || !member.answers()) continue;
    if (member.status->acknowledge_fallback == "OtherServer")
      return weaker_mode("OtherServer", "a member runs Redis or Valkey");
    if (!member.status->acknowledge_fallback.empty() || member.status->version.starts_with("0.5."))
      return weaker_mode("OlderRelease", "a node runs a release before 0.6.0");
  }
  return no_log.empty() ? std::nullopt : std::optional(Hold{"NoLog", no_log});
}

}  // namespace guccho::ops
