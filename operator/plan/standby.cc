// The shard that is furthest behind gives the state and the lag.
#include "operator/plan/standby.h"

#include <algorithm>
#include <array>

namespace guccho::ops {
namespace {

// Marks and their states, the worst first.
constexpr std::array<std::pair<const char*, const char*>, 4> kStandbyStates = {
    {{"copying", "Copying"}, {"halted", "Halted"}, {"following", "Following"}, {"complete", "Complete"}}};

// A growing lag must not cost a write of the status each second.
int64_t first_digit_of(int64_t number) {
  return number < 10 ? number : 10 * first_digit_of(number / 10);
}

std::optional<int64_t> lag_seconds_of(const Observed& observed) {
  Millis longest{0};
  size_t slots = 0;
  for (const auto& [place, node] : observed.nodes) {
    if (node.slots.empty() || !node.follow_lag) continue;
    longest = std::max(longest, *node.follow_lag);
    for (const SlotRange& range : node.slots) slots += size_t{1} + range.last.value - range.first.value;
  }
  if (slots >= kSlotCount) return std::chrono::floor<std::chrono::seconds>(longest).count();
  return std::nullopt;
}

}  // namespace

std::optional<StandbyStatus> standby_of(const Observed& observed) {
  const auto some_owner_is = [&](std::string_view mark) {
    return std::ranges::any_of(
        observed.nodes, [&](const auto& node) { return !node.second.slots.empty() && node.second.intake == mark; });
  };
  for (const auto& [mark, state] : kStandbyStates) {
    if (!some_owner_is(mark)) continue;
    if (some_owner_is("copying")) return StandbyStatus{state, std::nullopt};
    return StandbyStatus{state, lag_seconds_of(observed).transform(first_digit_of)};
  }
  return std::nullopt;
}

bool is_abandoned_copy(const Observed& observed) {
  const auto has_no_import = [](const auto& node) { return !node.second.follow_lag; };
  return observed.nodes.size() == observed.world.instances.size() && standby_of(observed) &&
         std::ranges::all_of(observed.nodes, has_no_import);
}

}  // namespace guccho::ops
