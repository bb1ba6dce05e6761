// A small file that a node must be able to replace when the machine has nothing left to give: nodes.conf and our own
// file beside it. A vote depends on them.
//
// A second file, NAME.spare, has room reserved and stays open. A new text is written into it and synced, and then the
// two exchange their names. So a save takes no new block, inode or descriptor, and NAME is whole at every moment.
// Nobody reads the spare. File systems that copy on write, or cannot exchange names, still need free room.
#pragma once

#include <string>
#include <string_view>

#include "node/base/descriptor.h"
#include "node/base/result.h"

namespace guccho::files {

class StateFile {
 public:
  // `path` is absolute. Nothing is opened yet.
  explicit StateFile(std::string path);

  // Atomic and durable. After an error the file has the old text or the new one.
  Status replace(std::string_view text);
  // Whether replace() can be expected to succeed. Changes nothing that is read, and does not wait for the disk.
  Status check();

 private:
  // These leave the reason of a failure in errno.
  bool open_spare();
  bool write_spare(std::string_view text);
  bool exchange();
  bool sync_directory();
  Status outcome(bool done) const;

  const std::string path_;
  const std::string spare_path_;
  Descriptor directory_;
  Descriptor current_;
  Descriptor spare_;
  // Until the last exchange is on disk, a crash may give the spare its former name back: it must stay as it is.
  bool directory_synced_ = false;
};

}  // namespace guccho::files
