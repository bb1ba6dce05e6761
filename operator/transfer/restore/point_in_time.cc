// Each shard is replayed on its own, since its log also has the keys that moved to it.
#include "operator/transfer/restore/point_in_time.h"

#include "operator/transfer/import/replay.h"
#include "operator/transfer/restore/aof_commands.h"
#include "operator/transfer/restore/decisions.h"
#include "operator/transfer/restore/scratch_node.h"
#include "operator/transfer/target/key_writer.h"

namespace guccho::transfer {

void PointInTime::describe(Restored& result) const {
  result.id = base_.id();
  if (logs_.shards.empty()) return;
  result.checkpoint = logs_.checkpoint;
  result.keys = logs_.keys;
  result.commands = 0;
  for (const Checked& each : checked_) result.commands += each.survey.command_count();
}

uint64_t PointInTime::bytes() const {
  uint64_t sum = 0;
  for (const ShardLog& log : logs_.shards) sum += log.bytes();
  return sum;
}

Status PointInTime::fetch(Attempt& attempt) {
  Result<ShardLogs> logs =
      fetch_shard_logs(store_, base_, checkpoint_, identity_, {attempt.stop(), attempt.progress()});
  if (!logs) return error_of(logs);
  logs_ = std::move(*logs);
  attempt.progress().begin("checking", Progress::Unit::kBytes, bytes());
  return {};
}

Status PointInTime::read_keys(const ShardLog& log, KeySink& sink, Attempt& attempt) const {
  const Run run{attempt.stop(), attempt.progress()};
  return log.base ? read_input(store_, *log.base, sink, run) : read_spooled_snapshot(log.snapshot, sink, run);
}

Status PointInTime::read_commands(const ShardLog& log, Attempt& attempt,
                                  const std::function<Status(Arguments)>& take) const {
  const std::string path = store_.path_of(base_.name_of(kLogFolder));
  const Result<uint64_t> whole =
      read_aof_commands(path, log.commands, log.commands.size(), {attempt.stop(), attempt.progress()}, take);
  return !whole || *whole == log.commands.size() ? status_of(whole)
                                                 : fail(path + ": a checkpoint lies inside a command");
}

Status PointInTime::replay(const ShardLog& log, const SlotSet& slots, const IsWanted& is_wanted, Feed& feed,
                           Attempt& attempt) const {
  KeyWriter writer(feed, slots, KeyWriter::Keys::kAbsent);
  if (is_wanted) writer.set_filter([&](Database /*db*/, std::string_view key) { return is_wanted(key); });
  if (Status read = read_keys(log, writer, attempt); !read) return read;
  writer.flush();
  return replay_commands(log, slots, is_wanted, feed, attempt);
}

Status PointInTime::replay_commands(const ShardLog& log, const SlotSet& slots, const IsWanted& is_wanted, Feed& feed,
                                    Attempt& attempt) const {
  Replay replay(feed);
  replay.set_filter(is_wanted);
  // A command that spans the slots is a SWAPDB, after which the survey has left no key to this replay.
  return read_commands(log, attempt, [&](Arguments command) {
    return feed.status() ? status_of(replay.apply(commands::resolve(command), command, slots)) : feed.status();
  });
}

Result<Spool> PointInTime::replay_apart(const ShardLog& log, const IsWanted& is_wanted, Attempt& attempt,
                                        uint64_t maxmemory) const {
  return run_in_scratch_node([&](Feed& feed) { return replay(log, all_slots(), is_wanted, feed, attempt); }, attempt,
                             {.memory_limit = replay_memory_, .maxmemory = maxmemory});
}

Status PointInTime::check_shard(const ShardLog& log, Checked& checked, Attempt& attempt) const {
  Status status = read_keys(log, checked.census, attempt);
  if (status) status = read_commands(log, attempt, std::bind_front(&LogSurvey::add, &checked.survey));
  checked.survey.finish();
  checked.growth = log.memory - std::min(log.memory, Census::need_of({&checked.census}, log.slots).bytes);
  return status;
}

Status PointInTime::check(const std::optional<store::PackedLimits>& packing, Attempt& attempt) {
  if (const Status fetched = fetch(attempt); !fetched) return attempt.give_up_unless(fetched);
  for (const ShardLog& log : logs_.shards) {
    const auto is_own = [&log](std::string_view key) { return log.slots.contains(key_slot(key)); };
    checked_.push_back({Census(log.slots, packing), LogSurvey(is_own, logs_.shards.size() == 1, written_)});
  }
  Status status = attempt.run_at_once(readers(), [&](size_t reader) {
    Status read;
    for (size_t i = reader; i < checked_.size() && read; i += readers())
      read = check_shard(logs_.shards[i], checked_[i], attempt);
    return attempt.give_up_unless(read);
  });
  // One node at a time, since each holds keys in memory.
  for (size_t i = 0; i < checked_.size() && status; ++i) status = replay_linked(logs_.shards[i], checked_[i], attempt);
  return status;
}

// Between two primaries, each link costs round trips and a copy of its keys. So many links are also replayed apart, if
// their keys take little memory.
Status PointInTime::replay_linked(const ShardLog& log, Checked& checked, Attempt& attempt) const {
  constexpr uint64_t kFewLinks = 20;
  constexpr uint64_t kSpareMemory = uint64_t{256} << 20;
  const bool must = checked.survey.needs_other_keys();
  if (!must && checked.survey.links_over_slots() <= kFewLinks) return {};
  attempt.progress().expect_more(log.bytes());
  const Run run{attempt.stop(), attempt.progress()};
  Attempt own(run);
  Result<Spool> linked =
      replay_apart(log, std::bind_front(&LogSurvey::is_linked, &checked.survey), own, must ? 0 : kSpareMemory);
  if (linked) checked.linked = std::move(*linked);
  return must ? attempt.give_up_unless(status_of(linked)) : Status();
}

// The checkpoints have measured the indexes with the source's workers. A base of 0.4.0 does not name those, so they
// count as the target's.
Status PointInTime::count_indexes_of_shard(const ShardLog& log, Checked& checked, const IndexPlan& plan,
                                           Attempt& attempt) {
  const uint16_t workers = checked.census.source_workers();
  const std::vector<PrimaryWorkers> source = {{log.slots, workers != 0 ? workers : plan.primaries.front().workers}};
  IndexFootprint at_source(source);
  IndexFootprint at_target(plan.primaries);
  IndexCounter counter(log.slots, plan, {&at_source, &at_target});
  if (Status read = read_keys(log, counter, attempt); !read) return read;
  checked.growth -= std::min(checked.growth, at_source.bytes_in(log.slots));
  const uint64_t shared_in_base = at_source.shared_bytes_in(log.slots);
  const IndexFootprint base = at_target;
  if (Status read = read_commands(log, attempt, std::bind_front(&IndexCounter::add_command, &counter)); !read)
    return read;
  const uint64_t shared = at_source.shared_bytes_in(log.slots);
  checked.growth_of_dictionaries = shared - std::min(shared, shared_in_base);
  const std::lock_guard lock(indexes_mutex_);
  indexes_ += base;
  indexes_after_commands_ += at_target;
  return {};
}

Status PointInTime::count_indexes(const IndexPlan& plan, Attempt& attempt) {
  attempt.progress().expect_more(bytes());
  return attempt.run_at_once(readers(), [&](size_t reader) {
    Status read;
    for (size_t i = reader; i < checked_.size() && read; i += readers())
      read = count_indexes_of_shard(logs_.shards[i], checked_[i], plan, attempt);
    return attempt.give_up_unless(read);
  });
}

Status PointInTime::select_in_shard(const ShardLog& log, Payloads& payloads, Attempt& attempt) const {
  const IsWanted is_selected = [&](std::string_view key) {
    return payloads.selection().has_name(key) && log.slots.contains(key_slot(key));
  };
  // SWAPDB and MOVE keep a key's name, and the node here has it in all databases.
  LogSurvey survey(is_selected, true);
  if (Status read = read_commands(log, attempt, std::bind_front(&LogSurvey::add, &survey)); !read) return read;
  if (!survey.changes_wanted_keys()) return read_keys(log, *payloads.sink(log.slots), attempt);
  attempt.progress().expect_more(log.commands.size());
  const Result<Spool> snapshot = replay_apart(
      log,
      [&](std::string_view key) { return is_selected(key) || (survey.needs_other_keys() && survey.is_linked(key)); },
      attempt);
  if (!snapshot) return error_of(snapshot);
  attempt.progress().expect_more(snapshot->size());
  return read_spooled_snapshot(*snapshot, *payloads.sink(log.slots), {attempt.stop(), attempt.progress()});
}

Status PointInTime::select(Payloads& payloads, Attempt& attempt) {
  Status status = fetch(attempt);
  for (const ShardLog& log : logs_.shards) status = status ? select_in_shard(log, payloads, attempt) : status;
  return status;
}

Need PointInTime::need_in(const Room& room) const {
  std::vector<const Census*> counts;
  for (const Checked& each : checked_) counts.push_back(&each.census);
  Need need = need_of(room, counts);
  for (const Checked& each : checked_) each.survey.raise(need);
  if (logs_.shards.size() > 1) need.split_rule.reset();  // it has stopped in the source too
  need.bytes += indexes_.bytes_in(room.slots);
  need.keys = 0;
  for (const ShardLog& log : logs_.shards) need.keys += share_of(log.keys, log.slots, room.slots);
  return need;
}

uint64_t PointInTime::growth_in(const Room& room) const {
  // Only the difference between both clusters' dictionaries is added, since each also has the terms of deleted
  // documents.
  uint64_t growth = indexes_after_commands_.shared_bytes_in(room.slots);
  uint64_t counted_before = indexes_.shared_bytes_in(room.slots);
  for (size_t i = 0; i < checked_.size(); ++i)
    counted_before += share_of(checked_[i].growth_of_dictionaries, logs_.shards[i].slots, room.slots);
  growth -= std::min(growth, counted_before);
  for (size_t i = 0; i < checked_.size(); ++i)
    growth += share_of_growth(checked_[i].growth, logs_.shards[i].slots, room.slots, written_);
  return growth;
}

Status PointInTime::try_commands(Feed& feed, Attempt& /*attempt*/) const {
  std::map<uint16_t, std::vector<std::string>> samples;
  for (const Checked& each : checked_) samples.insert(each.survey.samples().begin(), each.survey.samples().end());
  for (const auto& [id, words] : samples) feed.add_to_all(std::vector<std::string_view>(words.begin(), words.end()));
  // A command on keys of several primaries runs on copies.
  const auto needs_copies = [](const Checked& each) { return !each.linked && each.survey.links_over_slots() != 0; };
  if (!feed.has_one_shard() && std::ranges::any_of(checked_, needs_copies)) {
    for (const std::string_view command : {"DUMP", "PTTL"}) feed.add_to_all(Words{command, "guccho-import"});
  }
  return feed.status();
}

ReplayedLog PointInTime::log_of(const ShardLog& log, const LogSurvey& survey) const {
  const auto write_commands = [this, &log](const IsWanted& is_wanted, Feed& feed, Attempt& attempt) {
    feed.tolerate(std::string(kFunctionExists));
    return replay_commands(log, all_slots(), is_wanted, feed, attempt);
  };
  const auto is_replayed = [&log, &survey](std::string_view key) {
    return log.slots.contains(key_slot(key)) || (survey.needs_other_keys() && survey.is_linked(key));
  };
  return {.bytes = log.bytes(),
          .read_base = [this, &log](KeySink& sink, Attempt& attempt) { return read_keys(log, sink, attempt); },
          .read_commands = [this, &log](const TakeCommand& take,
                                        Attempt& attempt) { return read_commands(log, attempt, take); },
          .write_commands = write_commands,
          .is_replayed = is_replayed};
}

std::vector<ReplayedLog> PointInTime::logs() const {
  std::vector<ReplayedLog> out;
  for (size_t i = 0; i < checked_.size(); ++i) {
    if (checked_[i].survey.command_count() != 0) out.push_back(log_of(logs_.shards[i], checked_[i].survey));
  }
  return out;
}

// The linked keys come last, since a FLUSHALL in the log would remove them.
Status PointInTime::write_shard(const ShardLog& log, const Checked& checked, Feed& feed, Attempt& attempt) const {
  if (!checked.linked) return replay(log, log.slots, {}, feed, attempt);
  const auto is_unlinked = [&](std::string_view key) { return !checked.survey.is_linked(key); };
  if (Status replayed = replay(log, log.slots, is_unlinked, feed, attempt); !replayed) return replayed;
  KeyWriter writer(feed, log.slots, KeyWriter::Keys::kAbsent);
  Status read = read_spooled_snapshot(*checked.linked, writer, {attempt.stop(), attempt.progress()});
  writer.flush();
  return read;
}

Status PointInTime::write(size_t reader, Feed& feed, Attempt& attempt) const {
  feed.tolerate(std::string(kFunctionExists));
  Status read;
  for (size_t i = reader; i < checked_.size() && read; i += readers())
    read = write_shard(logs_.shards[i], checked_[i], feed, attempt);
  return end_writing(read, feed, attempt);
}

}  // namespace guccho::transfer
