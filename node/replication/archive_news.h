// The last reports of `guccho backup --follow` to this node. Any thread.
#pragma once

#include <atomic>
#include <mutex>
#include <optional>
#include <vector>

#include "node/base/archiver_report.h"
#include "node/base/time.h"

namespace guccho::replication {

class ArchiveNews {
 public:
  // `age` is that of the newest stored checkpoint; nullopt: the archiver has none yet.
  void note(std::optional<Millis> age, Instant now) {
    expected_until_.store(now + kLongestAbsence);
    if (age) checkpoint_.store(now - *age);
  }
  // Whether an archiver may still come back for the log.
  bool is_expected(Instant now) const { return now < expected_until_.load(std::memory_order_relaxed); }
  // Grows while the archiver is silent.
  std::optional<Millis> checkpoint_age(Instant now) const {
    const Instant checkpoint = checkpoint_.load();
    if (checkpoint == Instant::min()) return std::nullopt;
    return std::max(std::chrono::duration_cast<Millis>(now - checkpoint), Millis(0));
  }

  // Replaces the earlier report of that archiver.
  void note_report(ArchiverReport report, Instant now);
  // The newest first.
  std::vector<ArchiverReport> reports(Instant now) const;

 private:
  static constexpr std::chrono::minutes kLongestAbsence{10};

  std::atomic<Instant> expected_until_{Instant::min()};
  std::atomic<Instant> checkpoint_{Instant::min()};
  mutable std::mutex mutex_;
  std::vector<std::pair<ArchiverReport, Instant>> reports_;  // guarded by mutex_
};

}  // namespace guccho::replication
