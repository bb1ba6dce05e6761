// As in Redis, the keys of a command share its cost, databases are not told apart, and samples are not scaled up.
#include "node/hotkeys/session.h"

#include <algorithm>
#include <iterator>

namespace guccho::hotkeys {

void SessionCounts::add(std::span<const std::string_view> keys, Cost cost, Rng& rng) {
  all_ += cost;
  const bool is_sampled = rng.below(options_.sample_ratio) == 0;
  for (const std::string_view key : keys) {
    if (options_.slots && !options_.slots->contains(key_slot(key))) continue;
    const Cost share{cost.nanos / keys.size(), cost.bytes / keys.size()};
    selected_ += share;
    if (!is_sampled) continue;
    sampled_ += share;
    if (options_.by_cpu) nanos_.add(key, 0, static_cast<double>(share.nanos), false);
    if (options_.by_net) bytes_.add(key, 0, static_cast<double>(share.bytes), false);
  }
}

void SessionCounts::add_to(SessionResult& result) const {
  result.all += all_;
  result.selected += selected_;
  result.sampled += sampled_;
  std::ranges::move(nanos_.heaviest(1e-3, 0), std::back_inserter(result.by_cpu));
  std::ranges::move(bytes_.heaviest(1, 0), std::back_inserter(result.by_net));
}

}  // namespace guccho::hotkeys
