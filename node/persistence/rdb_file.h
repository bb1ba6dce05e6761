// An RDB file in the making: the snapshot file, or a base of the AOF.
#pragma once

#include <functional>
#include <string>

#include "node/dataset/snapshot.h"
#include "node/files/new_file.h"
#include "node/persistence/mark.h"

namespace guccho::persistence {

class RdbFile final : public files::NewFile, private rdb::ByteSink {
 public:
  RdbFile(files::Disk& disk, const std::string& directory, const std::string& temporary_name, bool checksum)
      : NewFile(disk, directory, temporary_name), writer_(*this, checksum) {}

  // Writes the head; the keys go to the writer that it returns.
  rdb::StreamWriter& begin(const dataset::Summary& summary, const Mark& mark, rdb::AuxFields more = {});
  // Instead: the bytes of another RDB file. Calls `between` after each chunk.
  Status copy(int fd, const std::function<void()>& between);

 private:
  void write(std::string_view bytes) override { append(bytes); }

  rdb::StreamWriter writer_;
};

}  // namespace guccho::persistence
