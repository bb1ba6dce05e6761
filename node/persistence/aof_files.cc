// Parts, bases and manifests, each in its order.
#include "node/persistence/aof_files.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/log.h"
#include "node/files/data_dir.h"

namespace guccho::persistence {
namespace {

// The very first manifest is written under this temporary name before the files that it lists get their names. It
// tells an AOF that was never finished from one that lost its manifest.
constexpr const char* kFirstManifest = "first";

// STEM.NUMBER.base.rdb and its kin.
bool is_data_file(const AofNames& names, std::string_view name) {
  if (!name.starts_with(names.stem + ".")) return name == names.stem;
  name.remove_prefix(names.stem.size() + 1);
  const size_t dot = std::min(name.find('.'), name.size());
  const std::string_view kind = name.substr(dot);
  return parse_count(name.substr(0, dot)) && (kind == ".base.rdb" || kind == ".base.aof" || kind == ".incr.aof");
}

bool is_temporary(const AofNames& names, std::string_view name) {
  constexpr std::string_view kPrefix = "temp-";
  return name == names.temporary("base") || name == names.temporary("manifest") ||
         (name.starts_with(kPrefix) && is_data_file(names, name.substr(kPrefix.size())));
}

Result<std::unique_ptr<files::File>> create_synced(files::Disk& disk, const std::string& path, std::string_view text) {
  auto file = disk.create(path);
  if (!file) return file;
  Status written = (*file)->append(text);
  if (written) written = (*file)->sync();
  if (written) return file;
  (void)disk.remove(path);
  return fail(written.error().text);
}

}  // namespace

Result<std::optional<Manifest>> read_manifest(const AofNames& names) {
  const std::string path = names.path(names.manifest());
  if (files::may_exist(path)) {
    const Result<std::string> text = files::read_whole_file(path);
    Result<Manifest> manifest = text ? parse_manifest(*text) : Result<Manifest>(fail(text.error().text));
    if (!manifest) return fail(fmt::format("'{}': {}", path, manifest.error().text));
    return std::optional(std::move(*manifest));
  }
  if (const std::string old = names.parent + "/" + names.stem; files::may_exist(old)) {
    return fail(
        fmt::format("'{}' is an AOF of Redis 6 or older (start redis-server 7 on it once, which converts it)", old));
  }
  Result<std::vector<std::string>> found = files::list_directory(names.directory);
  if (!found) return fail(found.error().text);
  std::erase_if(*found, [&](const std::string& name) { return !is_data_file(names, name); });
  if (found->empty() || files::may_exist(names.path(names.temporary(kFirstManifest)))) return std::optional<Manifest>();
  return fail(fmt::format("'{}' is missing, but the directory has {} (restore the manifest, or move the files away)",
                          path, fmt::join(*found, ", ")));
}

Status AofFiles::open() {
  if (lock_) return {};
  if (Status s = disk_.make_directory(names_.directory); !s) return s;
  if (Status s = disk_.sync_directory(names_.parent); !s) return s;
  Result<Descriptor> lock = files::lock_name(names_.path(names_.stem));
  if (!lock) return fail(lock.error().text);
  const auto manifest = read_manifest(names_);
  if (!manifest) return fail(manifest.error().text);
  listed_ = manifest->value_or(Manifest());
  loaded_ = !manifest->has_value();
  if (listed_.base) base_sequence_ = listed_.base->sequence;
  if (!listed_.parts.empty()) part_sequence_ = listed_.parts.back().sequence;
  if (Status s = remove_leftovers(manifest->has_value()); !s) return s;
  lock_ = std::move(*lock);
  return {};
}

Status AofFiles::remove_leftovers(bool has_manifest) {
  const Result<std::vector<std::string>> found = files::list_directory(names_.directory);
  if (!found) return fail(found.error().text);
  for (const std::string& name : *found) {
    if (listed_.lists(name)) continue;
    const bool unfinished = has_manifest ? name == names_.temporary(kFirstManifest) : is_data_file(names_, name);
    if (unfinished || is_temporary(names_, name)) {
      if (Status s = disk_.remove(names_.path(name)); !s) return s;
    } else if (is_data_file(names_, name)) {
      log::warning("'{}' is not in the manifest and is ignored", names_.path(name));
    }
  }
  // The process before this one may have been killed between a rename and its sync.
  return disk_.sync_directory(names_.directory);
}

Status AofFiles::resume(uint64_t last_part_size) {
  note_loaded();
  if (!listed_.parts.empty()) {
    const auto last = disk_.open(names_.path(listed_.parts.back().name));
    if (!last) return fail(last.error().text);
    if (Status s = (*last)->truncate(last_part_size); !s) return s;
    if (Status s = (*last)->sync(); !s) return s;
  }
  for (const std::string& path : history()) (void)disk_.remove(path);
  listed_.history.clear();
  attached_ = true;
  return {};
}

void AofFiles::detach() {
  attached_ = false;
  part_.reset();
  for (const Manifest::Entry& part : std::exchange(unlisted_, {})) (void)disk_.remove(unlisted_path(part));
}

Manifest::Entry AofFiles::unused_name(int64_t& sequence, std::string_view kind) {
  // A directory that cannot be listed cannot be written either, and that error is the one to report.
  const auto taken = files::list_directory(names_.directory).value_or(std::vector<std::string>());
  std::erase_if(named_, [&](const Manifest::Entry& entry) { return !std::ranges::binary_search(taken, entry.name); });
  for (;;) {
    std::string name = fmt::format("{}.{}.{}", names_.stem, ++sequence, kind);
    if (!std::ranges::binary_search(taken, name) && !listed_.lists(name))
      return named_.emplace_back(Manifest::Entry{std::move(name), sequence});
  }
}

Result<int64_t> AofFiles::begin_part(const Mark& mark) {
  const bool replaces_empty = part_ && part_is_empty_;
  if (part_ && !part_is_empty_) {
    if (Status s = sync(); !s) return fail(s.error().text);
  }
  const Manifest::Entry entry = unused_name(part_sequence_, "incr.aof");
  const std::string head = fmt::format("{}{}\r\n", kMarkLine, print_mark(mark));
  auto file = create_synced(disk_, attached_ ? names_.path(entry.name) : unlisted_path(entry), head);
  if (!file) return fail(file.error().text);
  part_ = std::move(*file);
  end_ = whole_end_ = {head.size(), mark.offset};
  checksum_.reset();
  whole_checksum_.reset();
  noted_time_ = 0;
  part_is_empty_ = true;
  if (!attached_) {
    unlisted_.push_back(entry);
    return entry.sequence;
  }

  Manifest next = listed_;
  const std::string empty = replaces_empty ? next.parts.back().name : "";
  if (replaces_empty) next.parts.pop_back();
  next.parts.push_back(entry);
  if (Status s = disk_.sync_directory(names_.directory); !s) return fail(s.error().text);
  if (Status s = write_manifest(std::move(next)); !s) return fail(s.error().text);
  if (replaces_empty) (void)disk_.remove(names_.path(empty));
  return entry.sequence;
}

Status AofFiles::append_bytes(std::string_view bytes) {
  part_is_empty_ = false;
  if (attached_) size_ += bytes.size();
  end_.size += bytes.size();
  return part_->append(bytes);
}

Status AofFiles::append(std::string& commands, bool is_last) {
  checksum_.add(commands);
  end_.offset += std::ssize(commands);
  if (is_last) checksum_.append_line(commands, end_.offset);
  if (Status s = append_bytes(commands); !s || !is_last) return s;
  whole_end_ = end_;
  whole_checksum_.copy_from(checksum_);
  return {};
}

Status AofFiles::note_time(int64_t seconds) {
  if (std::exchange(noted_time_, seconds) == seconds) return {};
  return append_bytes(fmt::format("#TS:{}\r\n", seconds));
}

Status AofFiles::cut_back() {
  end_ = whole_end_;
  checksum_.copy_from(whole_checksum_);
  noted_time_ = 0;
  Status cut = part_->truncate(end_.size);
  measure();
  return cut;
}

Status AofFiles::mark_end(int64_t offset) {
  if (Status s = sync(); !s) return s;
  if (Status s = part_->append(fmt::format("{}{}\r\n", kEndLine, offset)); !s) return s;
  return sync();
}

Status AofFiles::install_base(files::NewFile& base, int64_t first_part) {
  if (Status s = loaded_ || kept_ ? Status() : keep_listed_files(); !s) return s;
  Manifest next{.base = unused_name(base_sequence_, "base.rdb"), .parts = {}, .history = listed_.history};
  if (listed_.base && loaded_) next.history.push_back(*listed_.base);
  for (const auto* parts : {&listed_.parts, &unlisted_}) {
    if (parts == &listed_.parts && !loaded_) continue;
    for (const Manifest::Entry& part : *parts) (part.sequence < first_part ? next.history : next.parts).push_back(part);
  }
  for (const Manifest::Entry& entry : named_) {
    if (!next.lists(entry.name)) next.history.push_back(entry);
  }
  if (listed_.base || !listed_.parts.empty()) {
    if (Status s = name_files(base, next.base->name); !s) return s;
    if (Status s = write_manifest(std::move(next)); !s) return s;
  } else if (Status s = write_first_manifest(std::move(next), base); !s) {
    return s;
  }
  attached_ = loaded_ = true;
  return {};
}

Status AofFiles::keep_listed_files() {
  const std::string kept = files::path_to_keep(names_.path(names_.manifest()));
  files::NewFile file(disk_, names_.directory, names_.temporary("manifest"));
  file.append(print_manifest({.base = listed_.base, .parts = listed_.parts, .history = {}}));
  if (Status s = file.commit(kept.substr(names_.directory.size() + 1)); !s) return s;
  kept_ = true;
  log::warning(
      "This node has not loaded the AOF that it found, and keeps it. '{}' lists the files. Remove them if you do not "
      "need them.",
      kept);
  return {};
}

Status AofFiles::write_first_manifest(Manifest next, files::NewFile& base) {
  const std::string first = names_.path(names_.temporary(kFirstManifest));
  // An earlier attempt may have left it, and then the files of that attempt need it.
  const auto file = files::may_exist(first) ? disk_.open(first) : disk_.create(first);
  if (!file) return fail(file.error().text);
  Status s = (*file)->truncate(0);
  if (s) s = (*file)->append(print_manifest(next));
  if (s) s = (*file)->sync();
  if (s) s = disk_.sync_directory(names_.directory);
  if (s) s = name_files(base, next.base->name);
  if (s) s = disk_.rename(first, names_.path(names_.manifest()));
  if (!s) return s;
  listed_ = std::move(next);
  measure();
  return disk_.sync_directory(names_.directory);
}

Status AofFiles::name_files(files::NewFile& base, const std::string& base_name) {
  for (const Manifest::Entry& part : unlisted_) {
    named_.push_back(part);
    if (Status s = disk_.rename(unlisted_path(part), names_.path(part.name)); !s) return s;
  }
  unlisted_.clear();
  return base.commit(base_name);
}

std::vector<std::string> AofFiles::history() const {
  std::vector<std::string> paths;
  for (const Manifest::Entry& entry : listed_.history) paths.push_back(names_.path(entry.name));
  return paths;
}

Status AofFiles::forget_history() {
  if (!attached_ || listed_.history.empty()) return {};
  return write_manifest({.base = listed_.base, .parts = listed_.parts, .history = {}});
}

Status AofFiles::write_manifest(Manifest next) {
  files::NewFile file(disk_, names_.directory, names_.temporary("manifest"));
  file.append(print_manifest(next));
  if (Status s = file.commit(names_.manifest()); !s) return s;
  listed_ = std::move(next);
  measure();
  return {};
}

void AofFiles::measure() {
  const auto size_of = [this](const Manifest::Entry& entry) {
    const auto file = files::open_for_reading(names_.path(entry.name));
    return file ? file->size : 0;
  };
  size_ = base_size_ = listed_.base ? size_of(*listed_.base) : 0;
  for (const Manifest::Entry& part : listed_.parts) size_ += size_of(part);
}

}  // namespace guccho::persistence
