// A disk that records every change, and makes the states that a power cut may leave at any point of the record.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "node/base/random.h"
#include "node/files/disk.h"

namespace guccho::persistence {

// The changes also go to the real disk, where the code under test reads them. The syncs do not.
class RecordedDisk final : public files::Disk {
 public:
  enum class Kind : uint8_t { kAppend, kTruncate, kSync, kCreate, kRename, kRemove, kMakeDirectory, kSyncDirectory };
  enum class Fate : uint8_t { kDone, kFails, kSkipped };
  // An append that fails writes half. A sync that fails loses what it was to write, as Linux does.
  using Faults = std::function<Fate(Kind kind, const std::string& path)>;

  RecordedDisk(std::string root, Faults faults) : root_(std::move(root)), faults_(std::move(faults)) {}

  Result<std::unique_ptr<files::File>> create(const std::string& path) override;
  Result<std::unique_ptr<files::File>> open(const std::string& path) override;
  Status rename(const std::string& from, const std::string& to) override;
  Status remove(const std::string& path) override;
  Status make_directory(const std::string& path) override;
  Status sync_directory(const std::string& path) override;

  size_t changes() const;
  // Writes one state after the first `point` changes into an empty directory. Of each file's unsynced bytes it keeps a
  // prefix, perhaps with zeros behind it; of the unsynced changes of directories any subset.
  void cut_power(size_t point, Rng& rng, const std::string& directory) const;

 private:
  class RecordedFile;
  struct Change {
    Kind kind = Kind::kAppend;
    std::string path;
    size_t file = 0;
    std::string text;  // the bytes, or the old path
    uint64_t size = 0;
    bool failed = false;
  };

  Status record(Change change, const std::function<Status(const Change&)>& real);
  std::string content(size_t file, size_t point, Rng& rng) const;

  const std::string root_;
  const Faults faults_;
  mutable std::recursive_mutex mutex_;
  std::vector<Change> changes_;
  std::map<std::string, size_t> files_;  // by their present paths
};

}  // namespace guccho::persistence
