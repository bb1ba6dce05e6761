// Data that nodes have set aside. A whole copy gets a condition, and the tail of a failover only an event.
#include <fmt/format.h>

#include <algorithm>

#include "operator/plan/behaviours.h"

namespace guccho::ops {
namespace {

std::string recover_command(const Picture& picture) {
  const ObjectKey& key = picture.desired.key;
  if (!picture.observed.world.has_pods) return "guccho recover";
  return fmt::format("kubectl guccho recover -n {} {}", key.namespace_name, key.name);
}

}  // namespace

std::string keys_set_aside_at(const Picture& picture, const Member& member) {
  const auto file = std::ranges::find(member.status->set_aside, false, &SetAsideFile::is_tail);
  if (file == member.status->set_aside.end()) return "";
  return fmt::format(
      "{} keeps keys that the cluster may lack in {}. `{}` brings them back, and its --discard ends this wait",
      member.str(), file->path, recover_command(picture));
}

std::optional<Hold> copies_set_aside(const Picture& picture) {
  std::string first;
  size_t count = 0;
  for (const Member& member : picture.members) {
    if (!member.answers()) continue;
    if (member.status->sync_error.starts_with("CopyNotSetAside")) {
      return Hold{"NoRoom", fmt::format("{} cannot sync: {}", member.str(), member.status->sync_error)};
    }
    for (const SetAsideFile& file : member.status->set_aside) {
      if (!file.is_tail && ++count == 1)
        first = fmt::format("{} keeps keys that the cluster may lack in {}", member.str(), file.path);
    }
  }
  if (count == 0) return std::nullopt;
  return Hold{"KeysOutsideCluster",
              fmt::format("{}{}. `{}` shows these keys, and brings them back", first,
                          count == 1 ? "" : fmt::format(", and {} more such files exist", count - 1),
                          recover_command(picture))};
}

void add_news_of_set_aside(const Member& member, std::vector<News>& news) {
  for (const SetAsideFile& file : member.status->set_aside) {
    if (!file.is_recent) continue;
    news.push_back({.warning = !file.is_tail,
                    .reason = file.is_tail ? "TailSetAside" : "CopySetAside",
                    .message = fmt::format("{} had {} that its primary lacks, and keeps them in {} ({} bytes)",
                                           member.str(), file.is_tail ? "writes" : "keys", file.path, file.bytes)});
  }
}

}  // namespace guccho::ops
