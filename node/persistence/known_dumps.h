// Which snapshot files the node may replace: those that it loaded or wrote, and those that the loaded AOF continues.
// Any other one may be somebody's only backup.
//
// A note in the AOF's directory names the snapshot file that goes with the AOF. So a start can tell that file from an
// older one that an administrator has put in its place.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "node/config/config.h"
#include "node/files/disk.h"

namespace guccho::persistence {

// Tells snapshot files apart by their size, their head with its time and mark, and their end with its checksum.
std::string fingerprint_of(const files::Readable& dump);
// The fingerprint in the note, or a word that is none. Nothing without a note, as in the files of Redis.
std::optional<std::string> read_dump_note(const config::Config& config);

// One thread at a time.
class KnownDumps {
 public:
  explicit KnownDumps(files::Disk& disk) : disk_(disk) {}

  // The file with this fingerprint may be replaced under the configured name.
  void add(const config::Config& config, std::string fingerprint);
  // The same for the file that has that name now, since the node has just written it.
  void add_present(const config::Config& config);
  // Gives a file of the configured name another name, unless it may be replaced.
  Status make_way(const config::Config& config);
  // Does nothing without an AOF. A failure is only logged: without the note, a start keeps both files all the same.
  void write_note(const config::Config& config);

 private:
  files::Disk& disk_;
  std::map<std::string, std::string> by_path_;
};

}  // namespace guccho::persistence
