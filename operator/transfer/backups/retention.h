// Which backups and files may be removed. Pure. docs/internals/retention.md has the rules.
#pragma once

#include <span>

#include "operator/transfer/backups/catalog.h"

namespace guccho::transfer {

// A backup stays if either limit keeps it.
struct Retention {
  std::string cluster = {};
  std::string series = {};
  size_t keep = 0;
  Millis keep_for{0};
  Millis usual_interval{0};                // between two backups; 0: not known
  std::set<std::string> live_chains = {};  // beyond those that the store shows to be live
};

// The pointers lead into the backups that were given, the oldest first.
struct RetentionPlan {
  std::vector<Backup*> expired = {};
  // Each must pass verify() before an expired backup is removed: the newest, and the next held one after it.
  std::vector<Backup*> replacements = {};
  std::vector<std::pair<Backup*, const char*>> spared = {};  // old chains that stay for now, and why
};
RetentionPlan plan_retention(std::span<Backup> backups, const Retention& retention);

// The archiver of an idle cluster stores a segment every 65 s.
inline constexpr std::chrono::minutes kLiveChainSilence{5};

// Whether an archiver may still write this chain, as far as the store shows.
bool is_live(const Backup& base, std::span<const Backup> backups);

// The only cluster with backups of the series; empty: there is none. With `adopts`, backups of 0.2.0 count as its own.
Result<std::string> only_cluster_of(std::span<const Backup> backups, const std::string& series, bool adopts);

// The files of attempts that broke off more than a day ago.
std::vector<std::string> leftover_files(std::span<const Backup> backups, const std::string& cluster, UnixMillis now);

}  // namespace guccho::transfer
