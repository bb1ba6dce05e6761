// The node's own reader parses them, and the import's Replay sends them to their shards.
#include "operator/transfer/restore/aof_commands.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <algorithm>

#include "node/commands/dialects.h"
#include "node/commands/log_notes.h"
#include "node/commands/room.h"
#include "node/persistence/aof_reader.h"
#include "operator/transfer/import/replay.h"

namespace guccho::transfer {
namespace {

class AofCommandTaker final : public dataset::LoadTarget {
 public:
  explicit AofCommandTaker(const TakeCommand& take) : take_(take) {}
  void command(uint64_t, Arguments args) override {
    if (status_) status_ = take_(args);
  }
  Status pace() override { return status_; }
  Status finish_file() override { return status_; }
  // These are for an RDB.
  void record(uint64_t, rdb::Record&&, size_t) override {}
  Status select(uint64_t) override { return {}; }
  Status library(std::string_view) override { return {}; }

 private:
  const TakeCommand& take_;
  Status status_;
};

}  // namespace

Result<uint64_t> read_aof_commands(const std::string& path, const Spool& bytes, uint64_t size, const Run& run,
                                   const TakeCommand& take, bool checks_sums) {
  if (size == 0) return 0;
  const files::Readable file{Descriptor(::fcntl(bytes.descriptor(), F_DUPFD_CLOEXEC, 0)), size, path};
  AofCommandTaker taker(take);
  const auto progress = [&](size_t count) {
    run.progress.add(count);
    return run.stop.stop_requested() ? fail(std::string(kStopped)) : Status();
  };
  using enum persistence::WrongChecksum;
  const Result<persistence::Replayed> read =
      persistence::replay(file, 0, taker, progress, checks_sums ? kStops : kIsPassed);
  if (!read) return fail(fmt::format("{}: {}", path, read.error().text));
  if (checks_sums && !read->wrong_checksum.empty())
    return fail(fmt::format("{}: {}. --wrong-checksum-ok takes an edited file", path, read->wrong_checksum));
  return read->whole_size;
}

Status AofCommands::add_file(const std::string& path, Spool&& bytes, bool is_last, const Run& run) {
  run.progress.expect_more(bytes.size());
  const Result<uint64_t> whole =
      read_aof_commands(path, bytes, bytes.size(), run, std::bind_front(&AofCommands::check, this), checks_sums_);
  if (!whole) return error_of(whole);
  torn_bytes_ = bytes.size() - *whole;
  if (torn_bytes_ != 0 && !is_last) return fail(path + ": it ends inside a command, and other files follow it");
  if (is_last && is_of_partial_shard_)
    return fail(path + ": it is the AOF of a shard that a restore or an import had not filled");
  bytes_ += *whole;
  if (*whole != 0) files_.push_back({path, std::move(bytes), *whole});
  return {};
}

Status AofCommands::check(Arguments command) {
  if (writes_foreign_data(origin_, command)) {
    const std::string_view subject = command.size() > 1 ? command[1] : "";
    if (selection_ != nullptr && !selection_->has_name(subject)) return {};
    if (!skips_modules_)
      return module_refusal(
          fmt::format("{} of {} writes the data of a module", quoted_key(command[0]), quoted_key(subject)));
    ++skipped_.commands;
    skipped_.add_name(quoted_key(command[0]));
    return {};
  }
  ++count_;
  need_.add_command(command);
  if (const auto catalog = commands::logged_catalog(command)) return need_.set_catalog(*catalog);
  const commands::CommandSpec* spec = commands::resolve(command);
  // Replay judges these, in the rehearsal and the trial.
  if (spec == nullptr || !commands::arity_fits(*spec, command.size())) return {};
  if (has_foreign_meaning(origin_, spec, command)) {
    return fail(
        fmt::format("Valkey's {} of {} may mean something else in Guccho. Run BGREWRITEAOF or SAVE at that "
                    "server and restore the new files, or use `guccho import`",
                    quoted_key(command[0]), quoted_key(command[1])));
  }
  if (spec->named_databases != nullptr) {
    for (const std::string_view number : spec->named_databases(command)) {
      const uint64_t database = std::min<uint64_t>(static_cast<uint64_t>(number_in(number)), UINT32_MAX);
      need_.databases = std::max(need_.databases, database + 1);
    }
  }
  if (spec->role == commands::Role::kPing && command.back().starts_with(kIntakePing))
    is_of_partial_shard_ = IntakeMark::read(command.back().substr(kIntakePing.size())).is_partial();
  uint64_t bytes = 0;
  for (const std::string_view word : command.subspan(1)) {
    bytes += word.size() + commands::kElementOverhead;
    need_.longest_argument = std::max<uint64_t>(need_.longest_argument, word.size());
  }
  if (spec->has(commands::kDenyOom) && !spec->keys.empty() && commands::find_keys(*spec, command, keys_)) {
    for (const commands::KeyPosition& key : keys_) growth_[key_slot(command[key.index]).value] += bytes / keys_.size();
  }
  return {};
}

Status AofCommands::read(const Run& run, const TakeCommand& take) const {
  for (const File& file : files_) {
    if (const auto whole = read_aof_commands(file.path, file.bytes, file.whole_size, run, take); !whole)
      return error_of(whole);
  }
  return {};
}

Status AofCommands::write(Feed& feed, const Run& run,
                          const std::function<bool(std::string_view key)>& is_wanted) const {
  if (skips_modules_ || selection_ != nullptr)
    feed.tolerate("ERR no such key");  // to RENAME of a key that was left out
  const SlotSet slots = all_slots();
  for (const File& file : files_) {
    Replay replay(feed);
    replay.set_origin(origin_);
    replay.set_filter(is_wanted);
    const auto read = read_aof_commands(file.path, file.bytes, file.whole_size, run, [&](Arguments command) {
      if (!feed.status() || writes_foreign_data(origin_, command)) return feed.status();
      return status_of(replay.apply(commands::resolve(command), command, slots));
    });
    if (!read) return error_of(read);
  }
  return {};
}

}  // namespace guccho::transfer
