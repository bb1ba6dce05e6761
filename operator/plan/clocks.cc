// Keys expire by their owner's clock, so the nodes need one time. The operator's own clock may be wrong.
#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "node/base/clock_skew.h"
#include "operator/plan/behaviours.h"

namespace guccho::ops {

std::optional<Hold> unequal_clocks(const Picture& picture) {
  std::vector<std::pair<Millis, std::string>> clocks;
  for (const Member& member : picture.members) {
    if (member.answers()) clocks.emplace_back(member.status->clock_skew, member.str());
  }
  std::ranges::sort(clocks);
  if (clocks.empty() || clocks.back().first - clocks.front().first <= kMostClockSkew) return std::nullopt;
  const Millis median = clocks[clocks.size() / 2].first;
  const bool is_ahead = clocks.back().first - median > median - clocks.front().first;
  // The message has no figure, since each change of it would be a write of the status.
  return Hold{"ClocksDiffer",
              fmt::format("the clock of {} is {} the others, and the clocks differ by more than {} ms. Slot moves are "
                          "refused, and a failover changes when keys expire",
                          (is_ahead ? clocks.back() : clocks.front()).second, is_ahead ? "ahead of" : "behind",
                          kMostClockSkew.count())};
}

}  // namespace guccho::ops
