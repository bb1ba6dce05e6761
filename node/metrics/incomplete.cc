// The age and the progress of each reason, and the registry's rows for the list.
#include "node/metrics/incomplete.h"

#include <algorithm>
#include <utility>

#include "node/metrics/tables.h"

namespace guccho::metrics {
namespace {

Value incomplete_names(const Snapshot& s) {
  std::string names;
  for (const IncompleteReason& reason : s.incomplete) names.append(names.empty() ? "" : ",").append(reason.name);
  return names;
}

// A reason that has just begun shows a millisecond, so 0 always means that the node lacks it.
Value incomplete_ages(const Snapshot& s) {
  std::vector<Sample> samples;
  for (const std::string_view name : kIncompleteNames) {
    const auto reason = std::ranges::find(s.incomplete, name, &IncompleteReason::name);
    const Millis age = reason != s.incomplete.end() ? std::max(reason->age, Millis(1)) : Millis(0);
    samples.push_back({{{"reason", std::string(name)}}, std::chrono::duration<double>(age).count()});
  }
  return samples;
}

constexpr Metric kIncompleteTable[] = {
    info_only(Section::kGuccho, "incomplete", incomplete_names),
    gauge(Section::kGuccho, "incomplete_stalled", "guccho_incomplete_stalled",
          "Reasons why this node is incomplete, and that no work is ending",
          GUCCHO_READ(static_cast<uint64_t>(std::ranges::count(s.incomplete, false, &IncompleteReason::is_advancing)))),
    family("guccho_incomplete_seconds", Type::kGauge,
           "How long this node has been incomplete for each reason; 0 for a reason that it lacks", incomplete_ages),
};

}  // namespace

std::span<const Metric> incomplete_table() {
  return kIncompleteTable;
}

std::vector<IncompleteReason> IncompleteReasons::update(Instant now, std::span<const IncompleteFinding> findings) {
  const auto earlier = std::exchange(histories_, {});
  std::vector<IncompleteReason> reasons;
  for (const IncompleteFinding& finding : findings) {
    const size_t kind = std::to_underlying(finding.kind);
    History& history = histories_[kind].emplace(earlier[kind].value_or(History{now, now}));
    if (finding.progress && *finding.progress > history.most_progress)
      history = {history.began, now, *finding.progress};
    reasons.push_back({.name = kIncompleteNames[kind],
                       .message = finding.message,
                       .age = std::chrono::floor<Millis>(now - history.began),
                       .is_advancing = finding.progress && now - history.advanced < kLongestStandstill});
  }
  return reasons;
}

}  // namespace guccho::metrics
