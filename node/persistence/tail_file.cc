// Copies commands from the replication log or from the incremental files of the AOF.
#include "node/persistence/tail_file.h"

#include <algorithm>
#include <vector>

#include "node/commands/log_notes.h"
#include "node/persistence/aof_reader.h"
#include "node/resp/parser.h"
#include "node/resp/writer.h"

namespace guccho::persistence {
namespace {

struct OpenPart {
  files::Readable file;
  int64_t offset;
};

// The parts from the one that has `fork`. Returns nullopt if a listed file is gone.
std::optional<std::vector<OpenPart>> open_parts(const AofNames& aof, const Manifest& manifest, int64_t fork) {
  std::vector<OpenPart> parts;
  for (const Manifest::Entry& entry : manifest.parts) {
    Result<files::Readable> file = files::open_for_reading(aof.path(entry.name));
    if (!file) return std::nullopt;
    const std::optional<Mark> mark = read_mark_line(*file);
    if (!mark || mark->offset <= fork) parts.clear();
    if (mark) parts.push_back({std::move(*file), mark->offset});
  }
  return parts;
}

}  // namespace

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
  // The writer replaces an empty part at each change of the mark, and a rewrite replaces all. It removes a file only
  // after a new manifest is in place.
  constexpr int kMostManifests = 8;
  std::optional<std::vector<OpenPart>> parts;
  for (int reads = 0; !parts && reads < kMostManifests; ++reads) {
    const Result<std::optional<Manifest>> manifest = read_manifest(aof);
    if (!manifest || !*manifest) return false;
    between_();
    parts = open_parts(aof, **manifest, fork);
  }
  if (!parts || parts->empty() || parts->front().offset > fork) return false;
  for (const OpenPart& part : *parts) {
    const Result<Replayed> copied = replay_from(part.file, std::max<int64_t>(fork - part.offset, 0), *this);
    if (!copied) return fail(copied.error().text);
  }
  return true;
}

Status TailFile::commit(const std::string& name) {
  return file_.commit(name);
}

}  // namespace guccho::persistence
