// A checkpoint covers all shards, so the node with the newest report is right.
#include "operator/plan/archive.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "operator/model/archive_flags.h"
#include "operator/model/print.h"

namespace guccho::ops {
namespace {

constexpr Millis kOldestCurrentCheckpoint{60'000};
// A time that is computed from an age differs in each round, which must not cost a write of the status.
constexpr Millis kCheckpointJitter{10'000};

// An archiver reports each second.
constexpr Millis kOldestReportOfTrouble{15'000};

// Somebody may keep a further archive of the cluster.
std::optional<Millis> reported_checkpoint_age(const RedisCluster& cluster, const Observed& observed) {
  const std::string series = archive_series(cluster);
  std::optional<Millis> least;
  const auto consider = [&](std::optional<Millis> age) {
    if (age) least = std::min(least.value_or(Millis::max()), *age);
  };
  for (const auto& [place, node] : observed.nodes) {
    for (const ArchiverStatus& archiver : node.archivers) {
      if (archiver.series == series) consider(archiver.checkpoint_age);
    }
  }
  return least;
}

// Null: no node has one.
const ArchiverStatus* newest_report(const RedisCluster& cluster, const Observed& observed) {
  const std::string series = archive_series(cluster);
  const ArchiverStatus* newest = nullptr;
  for (const auto& [place, node] : observed.nodes) {
    for (const ArchiverStatus& archiver : node.archivers) {
      if (archiver.series == series && (newest == nullptr || archiver.silence < newest->silence)) newest = &archiver;
    }
  }
  return newest;
}

std::vector<ArchiveWindow> read_windows(const std::string& text) {
  constexpr int64_t kYear10000 = 253'402'300'800'000;
  std::vector<ArchiveWindow> out;
  std::istringstream words(text);
  int64_t from = 0;
  int64_t to = 0;
  for (char dash = 0; words >> from >> dash >> to && 0 <= from && from <= to && to < kYear10000;)
    out.push_back({UnixMillis(Millis(from)), UnixMillis(Millis(to))});
  return out;
}

// The last window of a current archive has no end, which would change each second.
void add_report(ArchiveStatus& out, const ArchiveStatus& before, const ArchiverStatus* report) {
  out.windows = report != nullptr && !report->windows.empty() ? read_windows(report->windows) : before.windows;
  const bool is_fresh = report != nullptr && report->silence < kOldestReportOfTrouble;
  out.store_error = is_fresh ? report->store_error : "";
  out.is_buffering = is_fresh && report->is_buffering;
  if (out.windows.empty()) return;
  std::optional<UnixMillis>& end = out.windows.back().to;
  if (out.phase == ArchiveStatus::Phase::kCurrent && is_fresh) {
    end.reset();
  } else if (!end) {
    end = std::max(out.last_checkpoint.value_or(UnixMillis()), out.windows.back().from);
  }
}

ArchiveStatus phase_of(const ArchiveStatus& before, std::optional<Millis> age, UnixMillis now) {
  using State = ArchiveStatus::Phase;
  if (!age) return before.since ? before : ArchiveStatus{State::kUnknown, now, before.last_checkpoint};
  const auto steady = [last = now - *age](std::optional<UnixMillis> known) {
    return known && std::chrono::abs(last - *known) < kCheckpointJitter ? *known : last;
  };
  if (*age <= kOldestCurrentCheckpoint) return {State::kCurrent, std::nullopt, steady(before.last_checkpoint)};
  return {State::kBehind, steady(before.since), steady(before.since)};
}

bool awaits_first_restore(const RedisCluster& cluster) {
  const TransfersStatus& status = cluster.status.transfers;
  return status.is_restoring() || (cluster.spec.transfers.restore && !status.restore);
}

}  // namespace

std::optional<ArchiveStatus> archive_of(const RedisCluster& cluster, const Observed& observed, UnixMillis now) {
  if (cluster.spec.transfers.archive() == nullptr || awaits_first_restore(cluster)) return std::nullopt;
  const ArchiveStatus before =
      cluster.status.transfers.archive.value_or(ArchiveStatus{ArchiveStatus::Phase::kStarting, now});
  ArchiveStatus out = phase_of(before, reported_checkpoint_age(cluster, observed), now);
  add_report(out, before, newest_report(cluster, observed));
  return out;
}

Millis checkpoint_age(const RedisCluster& cluster, const ArchiveStatus& archive, const Observed& observed,
                      UnixMillis now) {
  return reported_checkpoint_age(cluster, observed).value_or(std::max(Millis(0), now - archive.since.value_or(now)));
}

std::string describe_new_gap(const std::optional<ArchiveStatus>& before, const ArchiveStatus& now) {
  const std::optional<ArchiveWindow> gap = now.last_gap();
  if (!gap || !before || before->windows.empty() || before->windows.back().from >= gap->to) return "";
  return fmt::format("the archive has a gap from {} to {}, whose times cannot be restored", time_text(gap->from),
                     time_text(now.windows.back().from));
}

}  // namespace guccho::ops
