// The times to which a chain of the archive can be restored, and the events that a user looks for. Pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/base/time.h"

namespace guccho::transfer {

struct Coverage {
  // A longer time without a checkpoint is a gap.
  static constexpr Millis kLongestInterval{15'000};
  static constexpr size_t kMostFlushes = 100;
  static constexpr size_t kMostDeletions = 50;

  // Both ends are checkpoints. In a chain of 0.3.0, a checkpoint outside of all windows was undone by a failover.
  struct Window {
    UnixMillis first{};
    UnixMillis last{};
  };
  // It ran between these two checkpoints.
  struct Flush {
    bool of_all_databases = true;
    UnixMillis before{};
    UnixMillis after{};
    std::optional<uint64_t> database = std::nullopt;  // of a FLUSHDB; a chain of 0.3.0 does not know it

    const char* command() const { return of_all_databases ? "FLUSHALL" : "FLUSHDB"; }
  };
  // The number of keys fell at each checkpoint between these two. Flushed keys do not count.
  struct Deletion {
    UnixMillis before{};
    UnixMillis after{};
    uint64_t keys_before = 0;
    uint64_t keys_after = 0;
    std::set<uint64_t> databases = {};

    uint64_t keys() const { return keys_before - keys_after; }
    bool is_mass() const;
  };

  std::vector<Window> windows = {};
  std::vector<Flush> flushes = {};
  std::vector<Deletion> deletions = {};  // only the last may be too small for is_mass(), since it can still grow
  std::vector<std::string> left_timelines = {};  // by failovers, restarts and scaling, the oldest first
  UnixMillis newest{};                           // of all checkpoints
  uint64_t keys = 0;                             // at that checkpoint
  uint64_t lost_keys = 0;                        // the most keys that the cluster had before a flush or a sharp fall

  using DeletedKeys = std::map<uint64_t, uint64_t>;  // by database

  bool contains(UnixMillis time) const;
  // Call it before add_checkpoint(`after`). Without a database it is a FLUSHALL.
  void add_flush(std::optional<uint64_t> database, UnixMillis after);
  // `time` is later than `newest`. `deleted` has about the keys that DEL and UNLINK have named since then.
  void add_checkpoint(UnixMillis time, uint64_t key_count, const DeletedKeys& deleted = {});
  void leave_timeline(const std::string& name);

 private:
  void note_fall(UnixMillis time, uint64_t key_count, const DeletedKeys& deleted);
};

using Windows = std::vector<Coverage::Window>;

// Sorted, and with a gap between any two.
Windows merge_windows(Windows windows);

}  // namespace guccho::transfer
