// The two readings.
#include "operator/transfer/restore/contents.h"

#include <fmt/format.h>

#include <map>

#include "node/base/clock.h"
#include "node/scripting/catalog.h"
#include "operator/transfer/restore/data_file.h"
#include "operator/transfer/restore/decisions.h"
#include "operator/transfer/restore/key_hashes.h"
#include "operator/transfer/restore/scratch_node.h"
#include "operator/transfer/target/key_writer.h"

namespace guccho::transfer {
namespace {

class KeyNameSink final : public KeySink {
 public:
  using Take = std::function<void(Database, const std::string&)>;
  explicit KeyNameSink(Take take) : KeySink(all_slots()), take_(std::move(take)) {}
  Status function(std::string_view) override { return {}; }

 private:
  Status take(Slot, rdb::Record&& record) override {
    if (record.first) take_(database(), record.key);
    return {};
  }
  const Take take_;
};

}  // namespace

// By the threads of check().
struct Contents::Shared {
  std::unique_ptr<KeyHashes> hashes;  // null for a backup, whose manifest gives each slot to one file
  std::mutex mutex;
  scripting::Catalog libraries;  // guarded by mutex
};

class Contents::Checker final : public Census {
 public:
  Checker(const SlotSet& slots, const std::optional<store::PackedLimits>& packing, Shared& shared)
      : Census(slots, packing), shared_(shared) {}

  uint64_t expired() const { return expired_; }
  Status function(std::string_view code) override {
    const std::lock_guard lock(shared_.mutex);
    const Result<std::string> name = shared_.libraries.load(code, scripting::Catalog::OnCollision::kReplace, false);
    return name ? Status() : fail("a function library does not load: " + name.error().text);
  }

 private:
  Status take(Slot slot, rdb::Record&& record) override {
    const Status noted = record.last ? note(record.key, record.expiry) : Status();
    return noted ? Census::take(slot, std::move(record)) : noted;
  }
  Status take_string(Slot slot, std::string_view key, std::string_view value,
                     std::optional<UnixMillis> expiry) override {
    const Status noted = note(key, expiry);
    return noted ? Census::take_string(slot, key, value, expiry) : noted;
  }
  Status note(std::string_view key, std::optional<UnixMillis> expiry) {
    expired_ += expiry && *expiry < now_ ? 1 : 0;
    return shared_.hashes ? shared_.hashes->add(KeyHashes::hash_of(database(), key)) : Status();
  }

  Shared& shared_;
  const UnixMillis now_ = wall_now();
  uint64_t expired_ = 0;
};

Status Contents::check(const std::optional<store::PackedLimits>& packing, Attempt& attempt) {
  const Run run{attempt.stop(), attempt.progress()};
  Shared shared;
  if (origin_.id.empty()) shared.hashes = std::make_unique<KeyHashes>();
  censuses_.resize(origin_.inputs.size());
  run.progress.begin("checking", Progress::Unit::kBytes, origin_.bytes());
  Status status = attempt.run_at_once(readers(), [&](size_t reader) {
    Status checked;
    for (size_t i = reader; i < origin_.inputs.size() && checked; i += readers()) {
      Checker checker(origin_.inputs[i].slots(), packing, shared);
      checked = check_input(i, checker, run);
    }
    return attempt.give_up_unless(checked);
  });
  if (!status || !shared.hashes) return status;
  const Result<std::set<uint64_t>> suspects = shared.hashes->repeated();
  status = suspects ? find_doubled_key(*suspects, run) : error_of(suspects);
  if (status) warn_of_parts(run.progress);
  return attempt.give_up_unless(status);
}

// Only the first file before commands may have an RDB.
std::vector<ReplayedLog> Contents::logs() const {
  if (commands_.count() == 0) return {};
  const auto read_base = [this](KeySink& sink, Attempt& attempt) {
    return read_keys(0, sink, {attempt.stop(), attempt.progress()});
  };
  const auto read = [this](const TakeCommand& take, Attempt& attempt) {
    return commands_.read({attempt.stop(), attempt.progress()}, take);
  };
  const auto replay = [this](const ReplayedLog::IsWanted& is_wanted, Feed& feed, Attempt& attempt) {
    return commands_.write(feed, {attempt.stop(), attempt.progress()}, is_wanted);
  };
  return {{.bytes = origin_.bytes() + commands_.bytes(),
           .read_base = read_base,
           .read_commands = read,
           .write_commands = replay}};
}

Status Contents::check_input(size_t index, Checker& checker, const Run& run) {
  const Input& input = origin_.inputs[index];
  const std::string path = store_.path_of(input.file.name);
  const bool may_have_commands = !input.promised && (origin_.is_aof_folder || origin_.inputs.size() == 1);
  checker.skip_modules(skips_modules_);
  checker.ignore_modules_outside(selection_);
  Spool commands;
  Result<bool> has_rdb = true;
  if (input.promised) {
    if (Status read = read_input(store_, input, checker, run); !read) return read;
  } else {
    has_rdb = read_data_file(store_, input.file, run, checker, [&](std::string_view bytes) {
      return may_have_commands ? commands.append(bytes) : fail("it is an AOF, which a restore takes only alone");
    });
  }
  if (!has_rdb) return error_of(has_rdb);
  if (*has_rdb && origin_.is_aof_folder && index != 0) return fail(path + ": only the base of an AOF may be an RDB");
  expired_ += checker.expired();
  if (*has_rdb) censuses_[index].emplace(static_cast<const Census&>(checker));
  if (*has_rdb) commands_.set_origin(checker.origin());
  if (may_have_commands) {
    if (Status added = commands_.add_file(path, std::move(commands), index + 1 == origin_.inputs.size(), run); !added)
      return added;
  }
  // An AOF's files of commands begin empty.
  const bool may_be_empty = origin_.is_aof_folder && !input.file.name.contains(".base.rdb");
  const bool has_commands = commands_.bytes() != 0 && commands_.count() != 0;
  return *has_rdb || has_commands || may_be_empty ? Status() : fail(path + ": it has no RDB and no command");
}

Status Contents::find_doubled_key(const std::set<uint64_t>& suspects, const Run& run) const {
  if (suspects.empty()) return {};
  run.progress.expect_more(origin_.bytes());
  std::map<std::pair<uint16_t, std::string>, std::string> seen_in;
  Status status;
  for (size_t i = 0; i < origin_.inputs.size() && status; ++i) {
    const std::string path = store_.path_of(origin_.inputs[i].file.name);
    KeyNameSink names([&](Database db, const std::string& key) {
      if (!status || !suspects.contains(KeyHashes::hash_of(db, key))) return;
      const auto [first, is_new] = seen_in.try_emplace({db.value, key}, path);
      if (is_new) return;
      const std::string files = first->second == path
                                    ? path + " has the same keys twice"
                                    : fmt::format("{} and {} have the same keys", first->second, path);
      status = fail(fmt::format("{}, such as {} in database {}", files, quoted_key(key), db.value));
    });
    if (Status read = read_keys(i, names, run); !read) return read;
  }
  return status;
}

void Contents::warn_of_parts(Progress& progress) const {
  const std::vector<const Census*> all = counts();
  const SlotSet with_keys = SlotSet::where([&](Slot slot) {
    return commands_.growth(slot) != 0 ||
           std::ranges::any_of(all, [&](const Census* count) { return count->keys_in(slot) != 0; });
  });
  if (const std::optional<SlotRange> gap = missing_slots(with_keys)) {
    progress.say(fmt::format("no key lies in the slots {}-{}: the file of a shard seems to be missing",
                             gap->first.value, gap->last.value));
  }
  if (!origin_.is_aof_folder && commands_.count() == 0 && std::ranges::any_of(all, &Census::is_base_of_aof))
    progress.say("a file is the base of an AOF: it lacks the writes since that AOF's last rewrite");
  if (commands_.torn_bytes() != 0) {
    progress.say(fmt::format("the AOF ends inside a command or a transaction: its last {} bytes are left out",
                             commands_.torn_bytes()));
  }
}

std::vector<const Census*> Contents::counts() const {
  std::vector<const Census*> out;
  for (const std::optional<Census>& census : censuses_) {
    if (census) out.push_back(&*census);
  }
  return out;
}

uint64_t Contents::keys() const {
  uint64_t sum = 0;
  for (const Census* count : counts()) sum += count->keys();
  return sum;
}

std::optional<uint64_t> Contents::expected_keys() const {
  return commands_.count() == 0 ? std::optional(keys()) : std::nullopt;
}

void Contents::describe(Restored& result) const {
  result.id = origin_.id;
  if (censuses_.empty()) return;
  result.commands = commands_.count();
  // A command may give a key more time.
  result.expired = result.commands == 0 ? expired_.load() : 0;
  result.keys = keys() - result.expired;
  result.skipped = commands_.skipped();
  for (const Census* count : counts()) result.skipped += count->skipped();
}

Status Contents::count_indexes(const IndexPlan& plan, Attempt& attempt) {
  const Run run{attempt.stop(), attempt.progress()};
  run.progress.expect_more(origin_.bytes() + commands_.bytes());
  std::vector<IndexFootprint> of_readers(readers(), IndexFootprint(plan.primaries));
  Status status = attempt.run_at_once(readers(), [&](size_t reader) {
    Status read;
    for (size_t i = reader; i < origin_.inputs.size() && read; i += readers()) {
      IndexCounter counter(origin_.inputs[i].slots(), plan, {&of_readers[reader]});
      read = read_keys(i, counter, run);
    }
    return attempt.give_up_unless(read);
  });
  if (!status) return status;
  indexes_ = IndexFootprint(plan.primaries);
  for (const IndexFootprint& footprint : of_readers) indexes_ += footprint;
  indexes_after_commands_ = indexes_;
  IndexCounter counter(all_slots(), plan, {&indexes_after_commands_});
  return attempt.give_up_unless(commands_.read(run, std::bind_front(&IndexCounter::add_command, &counter)));
}

Need Contents::need_in(const Room& room) const {
  Need need = need_of(room, counts());
  need.bytes += indexes_.bytes_in(room.slots);
  commands_.raise(need);
  return need;
}

uint64_t Contents::growth_in(const Room& room) const {
  const uint64_t in_indexes = indexes_after_commands_.bytes_in(room.slots);
  uint64_t growth = in_indexes - std::min(in_indexes, indexes_.bytes_in(room.slots));
  room.slots.for_each([&](Slot slot) { growth += commands_.growth(slot); });
  return growth;
}

// One reading checks a backup, since its manifest has the checksums and gives each slot to one file.
Status Contents::select(Payloads& payloads, Attempt& attempt) {
  const Run run{attempt.stop(), attempt.progress()};
  selection_ = &payloads.selection();
  commands_.ignore_modules_outside(*selection_);
  Status status = origin_.id.empty() ? check(std::nullopt, attempt) : Status();
  run.progress.begin("selecting", Progress::Unit::kBytes, origin_.bytes());
  if (status && commands_.count() != 0) {
    const Result<Spool> snapshot = run_in_scratch_node([&](Feed& feed) { return write(0, feed, attempt); }, attempt,
                                                       {.memory_limit = replay_memory_});
    return snapshot ? read_spooled_snapshot(*snapshot, *payloads.sink(all_slots()), run) : error_of(snapshot);
  }
  for (size_t i = 0; i < origin_.inputs.size() && status; ++i)
    status = read_keys(i, *payloads.sink(origin_.inputs[i].slots()), run);
  return status;
}

Status Contents::read_keys(size_t index, KeySink& sink, const Run& run) const {
  const Input& input = origin_.inputs[index];
  sink.skip_modules(skips_modules_);
  sink.ignore_modules_outside(selection_);
  if (input.promised) return read_input(store_, input, sink, run);
  if (censuses_[index])
    return status_of(read_data_file(store_, input.file, run, sink, [](std::string_view) { return Status(); }));
  run.progress.add(input.file.size);
  return {};
}

Status Contents::write(size_t reader, Feed& feed, Attempt& attempt) const {
  Status read;
  for (size_t i = reader; i < origin_.inputs.size() && read && feed.status(); i += readers()) {
    KeyWriter writer(feed, origin_.inputs[i].slots(), KeyWriter::Keys::kAbsent);
    read = read_keys(i, writer, {attempt.stop(), attempt.progress()});
    writer.flush();
  }
  const Status written = end_writing(read, feed, attempt);
  // Files with commands have one reader.
  return written && commands_.count() != 0 ? write_commands(feed, attempt) : written;
}

Status Contents::write_commands(Feed& feed, Attempt& attempt) const {
  attempt.progress().expect_more(commands_.bytes());
  const Status read = commands_.write(feed, {attempt.stop(), attempt.progress()});
  return end_writing(read, feed, attempt);
}

}  // namespace guccho::transfer
