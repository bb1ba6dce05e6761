// The file has the backup's time, a blank, and its ID.
#include "operator/app/last_backup.h"

#include "node/supervise/files.h"
#include "operator/model/print.h"

namespace guccho::ops::app {
namespace {

constexpr const char* kLastBackupFile = "/last-backup";

}  // namespace

Status note_backup(const local::StateDir& state, const std::string& id, UnixMillis time) {
  return supervise::write_atomically(state.path() + kLastBackupFile, time_text(time) + " " + id);
}

std::optional<BackupStatus> last_backup(const local::StateDir& state) {
  const std::string text = supervise::read_file(state.path() + kLastBackupFile).value_or("");
  const size_t blank = text.find(' ');
  const Result<UnixMillis> time = parse_time(text.substr(0, blank));
  if (!time || blank == text.npos) return std::nullopt;
  return BackupStatus{text.substr(blank + 1), *time, std::nullopt};
}

}  // namespace guccho::ops::app
