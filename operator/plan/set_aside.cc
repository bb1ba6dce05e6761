// Data that nodes have set aside. A whole copy gets a condition, and the tail of a failover only an event.
#include <fmt/format.h>

#include "operator/plan/behaviours.h"

namespace guccho::ops {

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
              fmt::format("{}{}. Restore what you need, and then remove the {}", first,
                          count == 1 ? "" : fmt::format(", and {} more such files exist", count - 1),
                          count == 1 ? "file" : "files")};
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
