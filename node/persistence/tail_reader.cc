// The commands come from the replication log, or from the incremental files of the AOF.
#include "node/persistence/tail_reader.h"

#include <algorithm>

#include "node/commands/command.h"
#include "node/commands/log_notes.h"
#include "node/commands/numbers.h"
#include "node/persistence/aof_reader.h"
#include "node/resp/parser.h"

namespace guccho::persistence {
namespace {

// Tells clients' writes from the rest of the log.
class TailCommands final : public dataset::LoadTarget {
 public:
  explicit TailCommands(TailVisitor& visitor) : visitor_(visitor) {}

  void command(uint64_t /*position*/, std::span<const std::string_view> args) override {
    using enum commands::Role;
    const commands::Role role = args.empty() ? kPing : commands::role_of(commands::resolve(args));
    if (role == kMulti || role == kExec) {
      is_cleaning_up_ = false;
      visitor_.transaction(role == kMulti);
    } else if (role == kSelect) {
      db_ = Database(static_cast<uint16_t>(commands::parse_integer(args.back()).value_or(0)));
    } else if (commands::is_log_note(args)) {
      is_cleaning_up_ |= args.size() == 2 && args[1] == commands::kCleanUpPing;
    } else {
      is_cleaning_up_ ? visitor_.clean_up(key_slot(args.back())) : visitor_.write(db_, args);
    }
  }
  Status pace() override { return visitor_.pace(); }
  Status finish_file() override { return pace(); }
  // An incremental file has none of these.
  Status select(uint64_t /*database*/) override { return {}; }
  void record(uint64_t /*position*/, rdb::Record&& /*record*/, size_t /*size*/) override {}
  Status library(std::string_view /*code*/) override { return {}; }

 private:
  TailVisitor& visitor_;
  Database db_;
  bool is_cleaning_up_ = false;
};

Status read_log_from(const oplog::ReplicationLog& log, int64_t fork, TailCommands& commands) {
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
      commands.command(0, parser.args());
      input.consume(parser.consumed());
    }
    if (status == resp::ParseStatus::kError) return fail("the replication log is malformed: " + parser.error());
    if (Status paced = commands.pace(); !paced) return paced;
  }
  return {};
}

}  // namespace

std::optional<TailReader> TailReader::of_log(const oplog::ReplicationLog& log, int64_t fork) {
  if (!log.active() || log.first() > fork) return std::nullopt;
  TailReader reader(fork);
  reader.log_ = &log;
  return reader;
}

bool TailReader::open_parts(const AofNames& aof, const Manifest& manifest) {
  parts_.clear();
  for (const Manifest::Entry& entry : manifest.parts) {
    Result<files::Readable> file = files::open_for_reading(aof.path(entry.name));
    if (!file) return false;
    const std::optional<Mark> mark = read_mark_line(*file);
    if (!mark || mark->offset <= fork_) parts_.clear();
    if (mark) parts_.push_back({std::move(*file), mark->offset});
  }
  return true;
}

// The writer replaces an empty part at each change of the mark, and a rewrite replaces all. It removes a file only
// after a new manifest is in place.
std::optional<TailReader> TailReader::of_aof(const AofNames& aof, int64_t fork, const std::function<void()>& between) {
  constexpr int kMaxManifests = 8;
  TailReader reader(fork);
  for (int reads = 0; reads < kMaxManifests; ++reads) {
    const std::optional<Manifest> manifest = read_manifest(aof).value_or(std::nullopt);
    if (!manifest) break;
    between();
    if (!reader.open_parts(aof, *manifest)) continue;
    if (reader.parts_.empty() || reader.parts_.front().offset > fork) break;
    return reader;
  }
  return std::nullopt;
}

Status TailReader::read(TailVisitor& visitor) const {
  TailCommands commands(visitor);
  if (log_ != nullptr) return read_log_from(*log_, fork_, commands);
  for (const Part& part : parts_) {
    const Result<Replayed> replayed = replay_from(part.file, std::max<int64_t>(fork_ - part.offset, 0), commands);
    if (!replayed) return fail(replayed.error().text);
  }
  return {};
}

}  // namespace guccho::persistence
