// The folder of data that a full sync or a loss of slots would have destroyed. See docs/internals/timelines.md.
//
// A file's name says which writes it holds. So a node that restarts before its sync does not write the file again.
#pragma once

#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/files/new_file.h"
#include "node/metrics/snapshot.h"
#include "node/persistence/set_aside_limits.h"
#include "node/rdb/writer.h"
#include "node/timelines/history.h"

namespace guccho::persistence {

inline constexpr const char* kSetAsideFolder = "set-aside";

// Any thread. files() and the functions about the ordered copy do not wait for the disk.
class SetAsideFolder {
 public:
  struct Order {
    std::string name;
    std::string reason;  // a clause for a person, which the file keeps

    rdb::AuxFields fields() const;
  };

  static std::string name_of_copy(const timelines::TimelineHistory& copy);
  static std::string name_of_tail(const timelines::TimelineHistory& copy, ReplOffset fork);
  static std::string name_of_slots(UnixMillis now);
  // The file with the commands of a tail.
  static std::string name_of_record(const std::string& tail);

  SetAsideFolder(files::Disk& disk, const std::string& data_directory, std::function<SetAsideLimits()> limits)
      : disk_(disk),
        parent_(data_directory),
        path_(data_directory + "/" + kSetAsideFolder),
        limits_(std::move(limits)) {}

  const std::string& path() const { return path_; }
  bool has(const std::string& name) const;
  // Makes the folder, and calls `write`, which commits the file or leaves none.
  Status add(const std::string& name, const std::function<Status()>& write);
  // Lets the new file grow only as far as the limits allow.
  void limit(files::NewFile& file);
  // Logs that the file was written.
  void report(const Order& order) const;
  // At the start: removes what an earlier process did not finish.
  void remove_leftovers();
  // Notices files that a person has removed, and removes the files that exceed a limit. Call it about once a second.
  void review();
  std::vector<metrics::SetAsideFile> files() const;

  // For a person's commands, whose names may be any text.
  Result<std::vector<SetAsideEntry>> list();
  Result<std::string> read(const std::string& name, uint64_t offset, size_t size) const;
  // Returns whether the file was there.
  Result<bool> discard(const std::string& name);

  // The saver's thread writes a whole copy, while the replication thread waits for it.
  void order_copy(Order order);
  // Its name is empty if no copy is to be written.
  Order ordered_copy() const;
  void end_copy(const Status& outcome);
  // Returns the error of the last copy once.
  Status take_failure();
  // Returns true once if this was the last ordered copy, and a person has discarded its file since.
  bool take_discard(const std::string& name);

 private:
  std::vector<SetAsideEntry> known_entries() const;
  Status remove(const std::string& name);

  files::Disk& disk_;
  const std::string parent_;
  const std::string path_;
  const std::function<SetAsideLimits()> limits_;
  std::mutex listing_mutex_;         // held while the folder is read
  std::optional<Instant> reviewed_;  // by the one thread that calls review()

  mutable std::mutex mutex_;
  std::vector<SetAsideEntry> entries_;
  Order ordered_copy_;
  Status last_copy_;
  std::string last_copy_name_;
  bool is_last_copy_discarded_ = false;
};

}  // namespace guccho::persistence
