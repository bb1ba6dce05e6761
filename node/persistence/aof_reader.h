// Reading the commands of one file of an AOF.
#pragma once

#include <optional>

#include "node/dataset/load.h"
#include "node/files/disk.h"
#include "node/persistence/mark.h"

namespace guccho::persistence {

struct Replayed {
  // Of the file. Behind it is only the beginning of a command or of a transaction, and zeros.
  uint64_t whole_size = 0;
  int64_t command_bytes = 0;
  std::optional<int64_t> end_mark;  // the offset in its last line
  bool selects = false;             // it has a SELECT such as redis-server begins to append with
};

// The mark in the first line.
std::optional<Mark> read_mark_line(const files::Readable& file);
// Reads the whole file for Replayed::command_bytes.
Result<int64_t> count_command_bytes(const files::Readable& file);

// Gives the target the commands from `begin` on. The error names offset and reason.
Result<Replayed> replay(const files::Readable& file, uint64_t begin, dataset::LoadTarget& target,
                        const dataset::OnProgress& progress);

}  // namespace guccho::persistence
