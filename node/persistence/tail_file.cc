// Copies commands from the replication log or from the incremental files of the AOF.
#include "node/persistence/tail_file.h"

#include <algorithm>
#include <vector>

#include "node/commands/log_notes.h"
#include "node/persistence/aof_reader.h"
#include "node/resp/parser.h"
#include "node/resp/writer.h"

namespace guccho::persistence {

void TailFile::command(uint64_t /*position*/, std::span<const std::string_view> args) {
  if (commands::is_log_note(args)) return;
  resp::append_request(pending_, args);
  ++commands_;
}

Status TailFile::pace() {
  file_.append(pending_.view());
  pending_.clear();
  between_();
  return file_.status();
}

Result<bool> TailFile::take_from(const oplog::ReplicationLog& log, int64_t fork) {
  if (!log.active() || log.first() > fork) return false;
  resp::ParserLimits limits;
  limits.max_bulk_length = UINT32_MAX;
  resp::CommandParser parser;
  resp::Buffer input;
  for (int64_t at = fork, end = log.committed(); at < end;) {
    const std::string_view bytes = log.read(at, end);
    input.append(bytes);
    at += std::ssize(bytes);
    resp::ParseStatus status = parser.next(input.view(), limits);
    for (; status == resp::ParseStatus::kCommand; status = parser.next(input.view(), limits)) {
      command(0, parser.args());
      input.consume(parser.consumed());
    }
    if (status == resp::ParseStatus::kError) return fail("the replication log is malformed: " + parser.error());
    if (const Status written = pace(); !written) return fail(written.error().text);
  }
  return true;
}

Result<bool> TailFile::take_from(const AofNames& aof, int64_t fork) {
  const Result<std::optional<Manifest>> manifest = read_manifest(aof);
  if (!manifest || !*manifest) return false;
  struct Part {
    files::Readable file;
    int64_t offset;
  };
  // A rewrite may remove the files meanwhile, so they are all opened first.
  std::vector<Part> parts;
  for (const Manifest::Entry& entry : (*manifest)->parts) {
    Result<files::Readable> file = files::open_for_reading(aof.path(entry.name));
    const std::optional<Mark> mark = file ? read_mark_line(*file) : std::nullopt;
    if (!mark || mark->offset <= fork) parts.clear();
    if (mark) parts.push_back({std::move(*file), mark->offset});
  }
  if (parts.empty() || parts.front().offset > fork) return false;
  for (const Part& part : parts) {
    const Result<Replayed> copied = replay_from(part.file, std::max<int64_t>(fork - part.offset, 0), *this);
    if (!copied) return fail(copied.error().text);
  }
  return true;
}

Status TailFile::commit(const std::string& name) {
  return file_.commit(name);
}

}  // namespace guccho::persistence
