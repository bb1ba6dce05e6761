// Keys with equal amounts are ordered by name, so that a list is stable from one look to the next.
#include "node/hotkeys/ranking.h"

#include <algorithm>
#include <functional>
#include <tuple>
#include <utility>

namespace guccho::hotkeys {

std::string_view field_of(Measure measure) {
  constexpr std::string_view kFields[] = {"by-calls", "by-cpu-time-us", "by-net-bytes", "by-memory-bytes"};
  return kFields[measure];
}

void assign_name(std::string& name, std::string_view key) {
  name.assign(key.substr(0, kLongestName));
  if (key.size() > kLongestName) name += "...";
}

void rank(Ranking& keys, Measure measure, size_t most) {
  const auto identity = [](const RankedKey& key) { return std::tie(key.name, key.database); };
  std::ranges::sort(keys, {}, identity);
  Ranking joined;
  for (RankedKey& key : keys) {
    if (joined.empty() || identity(joined.back()) != identity(key)) {
      joined.push_back(std::move(key));
      continue;
    }
    uint64_t& amount = joined.back().amount;
    amount = measure == kMemoryBytes ? std::max(amount, key.amount) : amount + key.amount;
  }
  std::ranges::stable_sort(joined, std::greater(), &RankedKey::amount);
  joined.resize(std::min(joined.size(), most));
  keys = std::move(joined);
}

}  // namespace guccho::hotkeys
