// The timeouts, and the search through the catalog.
#include "operator/transfer/archive/leadership.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "operator/transfer/archive/label_clock.h"
#include "operator/transfer/backups/lineage.h"

namespace guccho::transfer {
namespace {

// An archiver reports each second. A successor must not wait long for a killed one, since the nodes' logs move on.
constexpr Millis kSilenceAtStart{2000};
// A leader that was seen to be alive may be waiting for a slow node.
constexpr Millis kSilenceOfLeader{5000};
// Longer than kSilenceAtStart, so that the last report of a dead archiver ends no chain.
constexpr Millis kOverlap{3000};

bool is_chain_of(const Backup& backup, const std::string& cluster, const std::string& series) {
  return backup.is_base() && backup.cluster == cluster && backup.manifest->series == series;
}

}  // namespace

const ArchiverReport* Leadership::find_leader(const std::vector<ArchiverReport>& rivals, Instant now) {
  const Instant since = standing_by_since_.value_or(now);
  const Millis patience = now - since > kOverlap ? kSilenceOfLeader : kSilenceAtStart;
  const auto leader =
      std::ranges::find_if(rivals, [&](const ArchiverReport& each) { return each.silence <= patience; });
  standing_by_since_ = leader != rivals.end() ? std::optional(since) : std::nullopt;
  outranked_since_.reset();
  return leader != rivals.end() ? &*leader : nullptr;
}

bool Leadership::should_yield(const std::vector<ArchiverReport>& rivals, Instant now) {
  const bool is_outranked = std::ranges::any_of(
      rivals, [&](const ArchiverReport& each) { return each.silence <= kSilenceAtStart && each.id < id_; });
  outranked_since_ = is_outranked ? std::optional(outranked_since_.value_or(now)) : std::nullopt;
  return is_outranked && now - *outranked_since_ > kOverlap;
}

const Backup* chain_to_continue(const Catalog& catalog, const std::string& cluster, const std::string& series,
                                const Packing& packing, UnixMillis now) {
  const Backup* base =
      newest_state(catalog.backups, [&](const Backup& each) { return is_chain_of(each, cluster, series); });
  const bool can_go_on = base != nullptr && base->is_whole() && base->chain && base->chain_problem.empty() &&
                         base->manifest->packing == packing &&
                         base->chain->coverage.newest - now <= LabelClock::kTolerance;
  return can_go_on ? base : nullptr;
}

Windows windows_of_series(const Catalog& catalog, const std::string& cluster, const std::string& series) {
  Windows all;
  for (const Backup& base : catalog.backups) {
    if (is_chain_of(base, cluster, series) && base.is_whole())
      std::ranges::copy(base.windows(), std::back_inserter(all));
  }
  return merge_windows(std::move(all));
}

std::string windows_text(const Windows& windows) {
  constexpr size_t kMostWindows = 10;
  std::string out;
  for (const auto& [first, last] : std::span(windows).last(std::min(windows.size(), kMostWindows)))
    out += fmt::format("{}{}-{}", out.empty() ? "" : " ", first.time_since_epoch().count(),
                       last.time_since_epoch().count());
  return out;
}

}  // namespace guccho::transfer
