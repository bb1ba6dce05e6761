// Choosing between snapshot file and AOF, and loading them file by file.
#include "node/persistence/restore.h"

#include <algorithm>
#include <compare>
#include <map>

#include "node/base/log.h"
#include "node/persistence/aof_files.h"
#include "node/persistence/aof_reader.h"
#include "node/persistence/known_dumps.h"

namespace guccho::persistence {
namespace {

using timelines::TimelineHistory;

std::unexpected<Error> bad_file(const files::Readable& file, std::string_view why) {
  return fail(fmt::format("'{}': {}", file.path, why));
}

std::map<std::string, std::string> fields_of(const files::Readable& rdb) {
  const rdb::AuxFields fields = dataset::read_aux_fields(rdb.descriptor.get());
  return {fields.begin(), fields.end()};
}

std::optional<Mark> mark_of(const files::Readable& rdb) {
  return parse_mark(fields_of(rdb)[std::string(kMarkField)]);
}

// A file of release 0.3.0 has a mark and no history.
TimelineHistory history_of(const files::Readable& rdb) {
  auto fields = fields_of(rdb);
  TimelineHistory history = timelines::parse_history(fields[std::string(timelines::kHistoryField)]);
  if (history.is_known() && history.end.value == parse_count(fields["repl-offset"])) return history;
  const std::optional<Mark> mark = parse_mark(fields[std::string(kMarkField)]);
  if (!mark) return {};
  return TimelineHistory::with_unknown_root(timelines::name_of(mark->replication_id), ReplOffset(mark->offset));
}

// The history after an incremental file of ours, which replicas know by `id`.
TimelineHistory continue_history(const TimelineHistory& before, const Mark& mark, const Replayed& replayed,
                                 std::string_view id) {
  const ReplOffset end(mark.offset + replayed.command_bytes);
  TimelineHistory after = mark.lineage;
  if (!after.is_known()) after = TimelineHistory::with_unknown_root(timelines::name_of(id), end);
  if (mark.lineage.is_known()) timelines::EpochRecord{before.epoch, before.root}.apply_to(after);
  if (replayed.last_epoch_record) replayed.last_epoch_record->apply_to(after);
  const bool keeps_last_write = replayed.bytes_to_last_write == 0 && before.is_known();
  after.last_write = keeps_last_write ? before.last_write : ReplOffset(mark.offset + replayed.bytes_to_last_write);
  return after.ending_at(end);
}

Result<Sources> open_aof(const AofNames& names) {
  const auto manifest = read_manifest(names);
  if (!manifest) return fail(manifest.error().text);
  Sources sources;
  if (!*manifest) return sources;
  if (const auto& base = (*manifest)->base) {
    auto file = files::open_for_reading(names.path(base->name));
    if (!file) return fail(file.error().text + " (the manifest lists it)");
    sources.base = std::move(*file);
  }
  for (const Manifest::Entry& part : (*manifest)->parts) {
    auto file = files::open_for_reading(names.path(part.name));
    if (!file) return fail(file.error().text + " (the manifest lists it)");
    sources.parts.push_back(std::move(*file));
  }
  return sources;
}

// Greater: the AOF is newer. Unordered: the marks do not tell.
std::partial_ordering compare_ages(const files::Readable& last_part, const Mark& aof, const Mark& dump) {
  if (aof.origin.node != dump.origin.node) return std::partial_ordering::unordered;
  if (aof.era != dump.era) return aof.era <=> dump.era;
  if (aof.offset > dump.offset) return std::partial_ordering::greater;
  const Result<int64_t> bytes = count_command_bytes(last_part);
  if (!bytes) return std::partial_ordering::unordered;
  return aof.offset + *bytes <=> dump.offset;
}

struct BothFiles {
  std::partial_ordering aof_age = std::partial_ordering::unordered;
  bool dump_was_in_aof = false;       // Mark::in_aof
  std::optional<bool> dump_is_noted;  // nothing: there is no note
};

struct Choice {
  bool takes_aof = false;
  std::string_view why;
};

Choice choose_between(const BothFiles& both, bool appendonly) {
  if (both.aof_age < 0 && appendonly && both.dump_was_in_aof) {
    return {true, "appendonly is yes, and the AOF was shortened or replaced after the last save"};
  }
  if (both.aof_age > 0 && !appendonly && both.dump_is_noted == false) {
    return {false, "appendonly is no, and the snapshot file was replaced after the last save"};
  }
  if (both.aof_age < 0 || both.aof_age > 0) return {both.aof_age > 0, "it is newer"};
  return {appendonly, appendonly ? "appendonly is yes" : "appendonly is no"};
}

bool aof_continues_dump(const BothFiles& both) {
  return !(both.aof_age < 0) && both.dump_is_noted.value_or(both.aof_age >= 0);
}

class Restorer {
 public:
  Restorer(dataset::LoadTarget& target, const dataset::OnProgress& progress, WrongChecksum wrong_checksum)
      : target_(target), progress_(progress), wrong_checksum_(wrong_checksum) {}

  Status load_dump(const files::Readable& file) {
    if (const Result<uint64_t> end = load_rdb(file); !end) return fail(end.error().text);
    if (const std::optional<Mark> mark = mark_of(file)) {
      restored.origin = mark->origin;
      restored.complete = mark->complete;
    }
    return {};
  }

  // An RDB, commands, or the one and then the other.
  Status load_base(const files::Readable& file) {
    char first = 0;
    (void)files::read_at(file.descriptor.get(), 0, &first, 1);
    const bool is_text = first == '*' || first == '#' || (file.size == 0 && !file.path.ends_with(".rdb"));
    const Result<uint64_t> begin = is_text ? Result<uint64_t>(0) : load_rdb(file);
    if (!begin) return fail(begin.error().text);
    const Result<Replayed> replayed = load_commands(file, *begin, "only the last incremental file may");
    if (!replayed) return fail(replayed.error().text);
    if (replayed->command_bytes == 0) return {};
    restored.replication_id.clear();
    restored.history = {};
    return {};
  }

  // `why_whole`: why it may not be torn; empty when it may.
  Status load_part(const files::Readable& file, std::string_view why_whole) {
    const std::optional<Mark> mark = read_mark_line(file);
    if (mark && next_offset_ && mark->offset != *next_offset_) {
      return bad_file(file, fmt::format("offset 0: it continues the replication log at {}, but the file before it ends "
                                        "at {} (to load it all the same, remove its first line)",
                                        mark->offset, *next_offset_));
    }
    const Result<Replayed> replayed = load_commands(file, 0, why_whole);
    if (!replayed) return fail(replayed.error().text);
    restored.last_part_size = replayed->whole_size;
    // A file that has lost all its bytes leaves the history of the files before it.
    if (!mark && replayed->command_bytes == 0) {
      restored.origin = Origin();
      restored.complete = false;
      restored.kernel = 0;
      if (restored.history.is_known()) next_offset_ = restored.offset;
      return {};
    }
    const int64_t end = (mark ? mark->offset : restored.offset) + replayed->command_bytes;
    // A primary of ours writes no such SELECT: redis-server has appended to its file.
    const bool ours = mark && !(replayed->selects && mark->origin.generation != 0);
    const bool unedited = ours && replayed->end_mark.value_or(end) == end && !restored.had_wrong_checksum;
    // More replicas know the older ID, which holds as long as nothing was written under the newer one.
    const bool keeps_id = unedited && !restored.replication_id.empty() && end == restored.offset;
    if (!keeps_id) restored.replication_id = unedited ? mark->replication_id : "";
    restored.history =
        unedited ? continue_history(restored.history, *mark, *replayed, restored.replication_id) : TimelineHistory();
    restored.offset = end;
    restored.origin = ours ? mark->origin : Origin();
    restored.complete = ours && (mark->complete || replayed->end_mark);
    restored.kernel = unedited ? mark->kernel : 0;
    next_offset_ = unedited ? std::optional(end) : std::nullopt;
    return {};
  }

  Restored restored;

 private:
  Result<uint64_t> load_rdb(const files::Readable& file) {
    Result<uint64_t> end = dataset::read_rdb(file.descriptor.get(), target_, progress_);
    if (!end) return bad_file(file, end.error().text);
    auto fields = fields_of(file);
    if (const auto offset = parse_count(fields["repl-offset"]); offset && NodeId::parse(fields["repl-id"])) {
      restored.replication_id = fields["repl-id"];
      restored.offset = *offset;
      restored.history = history_of(file);
    }
    return end;
  }

  Result<Replayed> load_commands(const files::Readable& file, uint64_t begin, std::string_view why_whole) {
    Result<Replayed> replayed = replay(file, begin, target_, progress_, wrong_checksum_);
    if (!replayed) return bad_file(file, replayed.error().text);
    if (const std::string& wrong = replayed->wrong_checksum; !wrong.empty()) {
      if (wrong_checksum_ == WrongChecksum::kStops) {
        return bad_file(file, wrong +
                                  " (if a replica has the data, move this node's data files away. To load an edited "
                                  "file all the same, set aof-load-wrong-checksum yes)");
      }
      log::warning("'{}': {}. They are loaded, since aof-load-wrong-checksum is yes.", file.path, wrong);
      restored.had_wrong_checksum = true;
    }
    if (replayed->whole_size == file.size) return replayed;
    const std::string torn =
        fmt::format("offset {}: the file ends inside a command or a transaction", replayed->whole_size);
    if (!why_whole.empty()) return bad_file(file, fmt::format("{} ({})", torn, why_whole));
    log::warning("'{}': {}. Its last {} bytes are dropped.", file.path, torn, file.size - replayed->whole_size);
    return replayed;
  }

  dataset::LoadTarget& target_;
  const dataset::OnProgress& progress_;
  const WrongChecksum wrong_checksum_;
  std::optional<int64_t> next_offset_;
};

}  // namespace

uint64_t Sources::bytes() const {
  uint64_t sum = (dump ? dump->size : 0) + (base ? base->size : 0);
  for (const files::Readable& part : parts) sum += part.size;
  return sum;
}

TimelineHistory Sources::estimate_history() const {
  if (parts.empty()) return dump ? history_of(*dump) : TimelineHistory();
  const std::optional<Mark> mark = read_mark_line(parts.back());
  if (!mark) return {};
  const ReplOffset end(estimate_end(parts.back(), *mark));
  if (!mark->lineage.is_known())
    return TimelineHistory::with_unknown_root(timelines::name_of(mark->replication_id), end);
  TimelineHistory history = mark->lineage;
  history.last_write = end;
  return history.ending_at(end);
}

Result<Sources> choose_sources(const config::Config& config, bool with_dump) {
  const AofNames names(config);
  Result<Sources> aof = open_aof(names);
  if (!aof && config.appendonly) return aof;
  if (!aof) {
    log::warning("appendonly is no, so this is ignored: {}", aof.error().text);
    aof = Sources();
  }
  Sources dump;
  if (const std::string path = config.dir + "/" + config.dbfilename; with_dump && files::may_exist(path)) {
    auto file = files::open_for_reading(path);
    if (!file) return fail(file.error().text);
    dump.known_dump = fingerprint_of(*file);
    dump.dump = std::move(*file);
  }
  const std::optional<Mark> aof_mark = aof->parts.empty() ? std::nullopt : read_mark_line(aof->parts.back());
  const std::optional<Mark> dump_mark = dump.dump ? mark_of(*dump.dump) : std::nullopt;
  aof->last_era = dump.last_era = std::max(aof_mark ? aof_mark->era : 0, dump_mark ? dump_mark->era : 0);
  if (!aof->is_aof()) return dump;

  if (!dump.dump) {
    // Who changes from the AOF to save points wants to keep the data.
    if (config.appendonly || (aof_mark && !config.save.empty())) return aof;
    log::warning("appendonly is no, so the AOF in '{}' is ignored", names.directory);
    return dump;
  }
  BothFiles both;
  if (aof_mark && dump_mark) both.aof_age = compare_ages(aof->parts.back(), *aof_mark, *dump_mark);
  both.dump_was_in_aof = dump_mark && dump_mark->in_aof;
  if (const std::optional<std::string> note = read_dump_note(config)) both.dump_is_noted = *note == dump.known_dump;
  const Choice choice = choose_between(both, config.appendonly);
  log::notice("There are a snapshot file and an AOF. Loading the {}, since {}",
              choice.takes_aof ? "AOF" : "snapshot file", choice.why);
  if (aof_continues_dump(both)) aof->known_dump = dump.known_dump;
  return choice.takes_aof ? std::move(*aof) : std::move(dump);
}

Result<Restored> restore(const Sources& sources, Tolerance tolerance, dataset::LoadTarget& target,
                         const dataset::OnProgress& progress) {
  Restorer restorer(target, progress, tolerance.wrong_checksum ? WrongChecksum::kIsPassed : WrongChecksum::kStops);
  Status loaded;
  if (sources.dump) loaded = restorer.load_dump(*sources.dump);
  if (sources.base) loaded = restorer.load_base(*sources.base);
  for (const files::Readable& part : sources.parts) {
    const std::string_view of_last = tolerance.torn_end ? "" : "aof-load-truncated is no";
    if (loaded) loaded = restorer.load_part(part, &part == &sources.parts.back() ? of_last : "only the last file may");
  }
  if (!loaded) return fail(loaded.error().text);
  restorer.restored.found = sources.dump || sources.is_aof();
  restorer.restored.from_aof = sources.is_aof();
  return restorer.restored;
}

}  // namespace guccho::persistence
