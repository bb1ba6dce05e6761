// The reasons for which clients' commands wait: CLIENT PAUSE, a manual failover, the cut of a backup, the end of the
// process. Any thread.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstdint>

#include "node/base/clock.h"
#include "node/base/time.h"
#include "node/metrics/snapshot.h"

namespace guccho::runtime {

class Pauses {
 public:
  // Whether a command must wait.
  bool holds(UnixMillis now, bool writes) const {
    return lasts(all_until_, now) ||
           (writes && (lasts(writes_until_, now) || is_for_failover() || lasts(backup_until_, now) ||
                       for_shutdown_.load(std::memory_order_relaxed)));
  }
  bool is_for_failover() const { return left_for_failover() > Millis(0); }
  bool is_by_command(UnixMillis now) const { return lasts(all_until_, now) || lasts(writes_until_, now); }

  // CLIENT PAUSE, inside the exclusive section. As in redis-server, two pauses have the later end and the stricter
  // kind.
  void pause_by_command(UnixMillis now, UnixMillis until, bool all) {
    const UnixMillis end = std::max({until, all_until_.load(), writes_until_.load()});
    (all || lasts(all_until_, now) ? all_until_ : writes_until_).store(end);
  }
  void unpause_by_command() {
    all_until_.store({});
    writes_until_.store({});
  }
  void pause_for_failover(Instant until) { failover_until_.store(until); }
  // Inside the exclusive section, as commands::ClientsHost says.
  bool hold_for_backup(uint64_t client, UnixMillis now, Millis longest) {
    if (lasts(backup_until_, now)) return false;
    backup_client_ = client;
    backup_until_.store(now + longest);
    return true;
  }
  bool release_for_backup(uint64_t client, UnixMillis now) {
    return client == backup_client_ && now < backup_until_.exchange({});
  }
  UnixMillis end_of_backup_hold() const { return backup_until_.load(std::memory_order_relaxed); }
  // Writes wait until the process ends, or the shutdown is given up.
  void pause_for_shutdown(bool paused) { for_shutdown_.store(paused); }

  metrics::PausePart measure(UnixMillis now) const {
    const metrics::PausePart pauses[] = {{"client_pause", "all", (all_until_.load() - now).count()},
                                         {"client_pause", "write", (writes_until_.load() - now).count()},
                                         {"failover_in_progress", "write", left_for_failover().count()}};
    for (const metrics::PausePart& pause : pauses) {
      if (pause.millis_left > 0) return pause;
    }
    return for_shutdown_.load() ? metrics::PausePart{"shutdown_in_progress", "write", 0} : metrics::PausePart();
  }

 private:
  // A replica may win by this pause, so a jump of the wall clock must not end it.
  Millis left_for_failover() const {
    const Instant until = failover_until_.load(std::memory_order_relaxed);
    return until == Instant() ? Millis(0) : std::chrono::ceil<Millis>(until - monotonic_now());
  }
  static bool lasts(const std::atomic<UnixMillis>& until, UnixMillis now) {
    return now < until.load(std::memory_order_relaxed);
  }

  std::atomic<UnixMillis> all_until_{};
  std::atomic<UnixMillis> writes_until_{};
  std::atomic<Instant> failover_until_{};
  std::atomic<UnixMillis> backup_until_{};
  uint64_t backup_client_ = 0;
  std::atomic<bool> for_shutdown_{false};
};

}  // namespace guccho::runtime
