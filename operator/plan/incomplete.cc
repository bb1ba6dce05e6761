// Compares the reasons of replicas with those of their primaries, and finds those that last.
#include "operator/plan/incomplete.h"

#include <fmt/format.h>

#include <algorithm>

namespace guccho::ops {
namespace {

std::string describe_reason(const Member& member, const IncompleteReason& reason) {
  return fmt::format("{} {}", member.str(), reason.message);
}

std::optional<Hold> first_reason(const Picture& picture, bool (*matches)(const IncompleteReason&)) {
  for (const Member& member : picture.members) {
    if (!member.wanted || !member.answers()) continue;
    const auto reason = std::ranges::find_if(member.status->incomplete, matches);
    if (reason != member.status->incomplete.end()) return Hold{reason->name, describe_reason(member, *reason)};
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> catching_up(const Picture& picture, const Member& replica) {
  const Member* primary = replica.answers() ? picture.by_id(replica.status->primary) : nullptr;
  if (primary == nullptr) return std::nullopt;
  for (const IncompleteReason& reason : replica.status->incomplete) {
    if (reason.is_advancing &&
        std::ranges::count(primary->status->incomplete, reason.name, &IncompleteReason::name) == 0)
      return describe_reason(replica, reason);
  }
  return std::nullopt;
}

std::optional<Hold> any_catching_up(const Picture& picture) {
  for (const Member& member : picture.members) {
    if (auto why = member.wanted ? catching_up(picture, member) : std::nullopt)
      return Hold{"CatchingUp", std::move(*why)};
  }
  return std::nullopt;
}

std::optional<Hold> stalled_reason(const Picture& picture) {
  return first_reason(picture, [](const IncompleteReason& reason) { return !reason.is_advancing; });
}

std::optional<Hold> lasting_reason(const Picture& picture) {
  if (auto stalled = stalled_reason(picture)) return stalled;
  return first_reason(picture, [](const IncompleteReason& reason) { return reason.has_lasted; });
}

}  // namespace guccho::ops
