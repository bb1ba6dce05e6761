// A file that gets its real name only when it is whole and on disk. Until then it has a temporary one, and is removed
// with this object. The first error is kept, and all later calls do nothing.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "node/files/disk.h"

namespace guccho::files {

class NewFile {
 public:
  // Removes what an earlier process left under the temporary name.
  NewFile(Disk& disk, std::string directory, const std::string& temporary_name);
  ~NewFile();
  NewFile(const NewFile&) = delete;
  NewFile& operator=(const NewFile&) = delete;

  const Status& status() const { return status_; }
  uint64_t size() const { return size_; }
  // An append beyond this size fails with `reason`.
  void limit_size(uint64_t bytes, std::string reason);
  void append(std::string_view bytes);
  // Syncs the bytes. commit() does it unless it was done before.
  Status finish();
  // Renames the file and syncs the directory. After an error the name has its old file or this one.
  Status commit(const std::string& name);

 private:
  Disk& disk_;
  const std::string directory_;
  const std::string path_;
  std::unique_ptr<File> file_;
  Status status_;
  uint64_t size_ = 0;
  uint64_t max_size_ = UINT64_MAX;
  std::string beyond_max_size_;
};

}  // namespace guccho::files
