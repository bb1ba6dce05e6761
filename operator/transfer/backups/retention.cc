// Counting backups, and measuring their ages without the present time.
#include "operator/transfer/backups/retention.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "operator/transfer/backups/lineage.h"

namespace guccho::transfer {
namespace {

// A younger file may belong to a backup that still runs.
constexpr std::chrono::hours kLeftoverAge{24};

// A jump of the clock ends a window, so this much time has surely passed.
Millis time_covered_by(const Backup& backup) {
  Millis sum{0};
  for (const auto& [first, last] : backup.windows()) sum += last - first;
  return sum;
}

// The number of newest backups that reach back by `keep_for`. A long interval counts only as far as the median, the
// schedule or a chain's checkpoints explain it, so a clock that jumps ahead costs one backup.
size_t count_within(const std::vector<Backup*>& whole, const Retention& retention) {
  std::vector<Millis> intervals;  // the newest first
  for (size_t i = whole.size() - 1; i > 0; --i) {
    intervals.push_back(std::max(whole[i]->time - whole[i - 1]->time, Millis(0)));
  }
  if (intervals.empty()) return 1;
  std::vector<Millis> sorted = intervals;
  std::ranges::sort(sorted);
  const Millis longest = std::max(2 * sorted[(sorted.size() - 1) / 2], retention.usual_interval);
  size_t count = 1;
  for (Millis age{0}; age < retention.keep_for && count < whole.size(); ++count)
    age += std::min(intervals[count - 1], std::max(longest, time_covered_by(*whole[whole.size() - 1 - count])));
  return count;
}

// The number of newest backups among which `keep` count. A chain that soon broke off does not, so a row of faults
// cannot push the long chains out.
size_t count_for_keep(const std::vector<Backup*>& whole, size_t keep) {
  constexpr std::chrono::hours kShortChain{1};
  for (size_t newer = 1; newer < std::min(keep, whole.size()); ++newer) {
    const Backup& backup = *whole[whole.size() - 1 - newer];
    const UnixMillis enough = std::min<UnixMillis>(whole[whole.size() - newer]->time, backup.time + kShortChain);
    if (backup.chain && backup.chain->coverage.newest < enough) ++keep;
  }
  return keep;
}

bool is_part_of(const Backup& backup, const StoredFile& file) {
  const auto is_it = [&](const BackupFile& promised) { return backup.name_of(promised.name) == file.name; };
  return file.name == backup.name_of(kManifestName) || file.name == backup.name_of(kChainEndName) ||
         file.name.starts_with(backup.name_of(kRollbackPrefix)) || std::ranges::any_of(backup.manifest->files, is_it);
}

// Null: the old chain can go. Of two archivers, the one with the older base may have stored the later writes.
const char* reason_to_spare(const Backup& old, const Backup& oldest_kept, const std::vector<Backup*>& whole,
                            const Retention& retention, std::span<const Backup> backups) {
  if (retention.live_chains.contains(old.id()) || is_live(old, backups)) return "an archiver may still write it";
  const bool outlasts_a_kept_one =
      old.chain && std::ranges::any_of(whole, [&](const Backup* later) {
        return later > &old && (later >= &oldest_kept || !later->hold.empty()) && has_later_writes(old, *later);
      });
  return outlasts_a_kept_one ? "it has later writes than a chain that stays" : nullptr;
}

}  // namespace

bool is_live(const Backup& base, std::span<const Backup> backups) {
  const UnixMillis store_time = std::ranges::max_element(backups, {}, &Backup::last_stored)->last_stored;
  return std::ranges::any_of(base.tips(), [&](const ChainTip* tip) {
    return !tip->is_closed && store_time - tip->stored < kLiveChainSilence;
  });
}

RetentionPlan plan_retention(std::span<Backup> backups, const Retention& retention) {
  std::vector<Backup*> own;
  std::vector<Backup*> whole;
  for (Backup& backup : backups) {
    if (backup.folder.empty() || !backup.manifest) continue;
    if (backup.cluster != retention.cluster || backup.manifest->series != retention.series) continue;
    own.push_back(&backup);
    if (backup.is_whole()) whole.push_back(&backup);
  }
  if (whole.empty()) return {};
  const size_t kept = std::max(count_for_keep(whole, retention.keep), count_within(whole, retention));
  const Backup* oldest_kept = kept <= whole.size() ? whole[whole.size() - kept] : own.front();
  RetentionPlan plan;
  bool follows_expired = false;
  for (Backup* backup : own) {
    const bool is_old = backup < oldest_kept && backup->hold.empty();
    const char* reason = is_old ? reason_to_spare(*backup, *oldest_kept, whole, retention, backups) : nullptr;
    const bool expires = is_old && reason == nullptr;
    if (reason != nullptr) plan.spared.emplace_back(backup, reason);
    const bool replaces = backup->is_whole() && (backup == whole.back() || !backup->hold.empty());
    if (expires) plan.expired.push_back(backup);
    if (replaces && (follows_expired || (backup == whole.back() && !plan.expired.empty()))) {
      plan.replacements.push_back(backup);
    }
    follows_expired = expires || (follows_expired && !replaces);
  }
  return plan;
}

Result<std::string> only_cluster_of(std::span<const Backup> backups, const std::string& series, bool adopts) {
  std::set<std::string> clusters;
  std::string newest;
  for (const Backup& backup : backups) {
    if (!backup.manifest || backup.manifest->series != series) continue;
    newest = backup.cluster;
    if (!adopts || !backup.manifest->cluster.empty()) clusters.insert(backup.cluster);
  }
  if (clusters.size() <= 1) return clusters.empty() ? newest : *clusters.begin();
  return fail(fmt::format("the series has backups of several clusters, so name one with --cluster-id: {}",
                          fmt::join(clusters, ", ")));
}

std::vector<std::string> leftover_files(std::span<const Backup> backups, const std::string& cluster, UnixMillis now) {
  // The store's clock must agree. It has reached the time of the newest manifest.
  UnixMillis store_time{};
  for (const Backup& backup : backups) {
    if (backup.manifest) store_time = backup.find(kManifestName)->modified;
  }
  std::vector<std::string> names;
  for (const Backup& backup : backups) {
    const bool is_own = backup.manifest && backup.cluster == cluster;
    if (backup.folder.empty() || !backup.hold.empty() || (backup.has_manifest && !is_own)) continue;
    const UnixMillis changed = std::ranges::max(backup.files, {}, &StoredFile::modified).modified;
    if (std::min(now, store_time) - changed < kLeftoverAge) continue;
    for (const StoredFile& file : backup.files) {
      if (!is_own || !is_part_of(backup, file)) names.push_back(file.name);
    }
  }
  return names;
}

}  // namespace guccho::transfer
