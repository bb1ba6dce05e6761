// The folder of data that a full sync or a loss of slots would have destroyed. See docs/internals/timelines.md.
//
// A file's name says which copy it holds. So a node that restarts before its sync does not write the file again.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "node/base/time.h"
#include "node/config/config.h"
#include "node/files/disk.h"
#include "node/metrics/snapshot.h"
#include "node/timelines/history.h"

namespace guccho::persistence {

// Any thread. files() and the functions about the ordered copy do not wait for the disk.
class SetAsideFolder {
 public:
  // set-aside-copies limits the other files.
  static constexpr size_t kMostTails = 16;

  static std::string name_of_copy(const timelines::TimelineHistory& copy);
  static std::string name_of_tail(const timelines::TimelineHistory& copy, ReplOffset fork);
  static std::string name_of_slots(UnixMillis now);

  SetAsideFolder(files::Disk& disk, const std::string& data_directory)
      : disk_(disk), parent_(data_directory), path_(data_directory + "/set-aside") {}

  const std::string& path() const { return path_; }
  bool has(const std::string& name) const;
  // Makes the folder, and calls `write`, which commits the file or leaves none.
  Status add(const std::string& name, const std::function<Status()>& write);
  // At the start: removes what an earlier process did not finish.
  void remove_leftovers();
  // Notices files that a person has removed, and removes the files that exceed a limit. Call it about once a second.
  void review(const config::Config& config);
  std::vector<metrics::SetAsideFile> files() const;

  // The saver's thread writes a whole copy, while the replication thread waits for it.
  void order_copy(std::string name);
  // Empty if no copy is to be written.
  std::string ordered_copy() const;
  void end_copy(const Status& outcome);
  // Returns the error of the last copy once.
  Status take_failure();

 private:
  struct Entry {
    uint64_t bytes = 0;
    UnixMillis written{};
    Instant first_seen{};
  };
  using Entries = std::map<std::string, Entry>;

  Entries read_entries(const Entries& known) const;
  void remove_excess(Entries& entries, const config::Config& config);

  files::Disk& disk_;
  const std::string parent_;
  const std::string path_;
  std::mutex listing_mutex_;  // held while the folder is read
  std::optional<Instant> reviewed_;

  mutable std::mutex mutex_;
  Entries entries_;
  std::string ordered_copy_;
  Status last_copy_;
};

}  // namespace guccho::persistence
