// Reading the commands of one file of an AOF.
#pragma once

#include <optional>

#include "node/dataset/load.h"
#include "node/files/disk.h"
#include "node/persistence/mark.h"
#include "node/timelines/history_text.h"

namespace guccho::persistence {

struct Replayed {
  // Of the file. Behind it is only the beginning of a command or of a transaction, and zeros.
  uint64_t whole_size = 0;
  int64_t command_bytes = 0;
  std::optional<int64_t> end_mark;  // the offset in its last line
  bool selects = false;             // it has a SELECT such as redis-server begins to append with
  int64_t bytes_to_last_write = 0;  // of the command bytes; 0: it has no write
  std::optional<timelines::EpochRecord> last_epoch_record;
  std::string wrong_checksum = {};  // names the first place that has one
};

// What a replay does at a wrong checksum. The target has got the commands before it by then.
enum class WrongChecksum : bool { kStops, kIsPassed };

// The mark in the first line.
std::optional<Mark> read_mark_line(const files::Readable& file);
// Reads only the end of the file. The result is exact if that is one of our lines, and otherwise an upper bound.
int64_t estimate_end(const files::Readable& file, const Mark& mark);
// Reads the whole file for Replayed::command_bytes.
Result<int64_t> count_command_bytes(const files::Readable& file);

// Gives the target the commands from `begin` on. The error names offset and reason.
Result<Replayed> replay(const files::Readable& file, uint64_t begin, dataset::LoadTarget& target,
                        const dataset::OnProgress& progress, WrongChecksum wrong_checksum);

// The same for the commands of an incremental file that follow its first `skipped` command bytes.
Result<Replayed> replay_from(const files::Readable& file, int64_t skipped, dataset::LoadTarget& target);

}  // namespace guccho::persistence
