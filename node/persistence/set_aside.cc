// Names, lists and removes the files that were set aside.
#include "node/persistence/set_aside.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/commands/log_notes.h"

namespace guccho::persistence {
namespace {

constexpr Millis kReviewPeriod{1000};

// No such name leaves the folder.
bool is_set_aside_name(std::string_view name) {
  constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
  if (name.find_first_not_of(kLetters) != std::string_view::npos) return false;
  if (name.starts_with("tail-") && name.ends_with(".aof")) return true;
  return (name.starts_with("tail-") || name.starts_with("copy-") || name.starts_with("slots-")) &&
         name.ends_with(".rdb");
}

// PINGs and restarts change the end of a history, but not its last write.
uint64_t timeline_of_last_write(const timelines::TimelineHistory& copy) {
  timelines::TimelineName name = copy.is_known() ? copy.timelines.front().name : timelines::TimelineName();
  for (const timelines::Timeline& timeline : copy.timelines) {
    if (timeline.start < copy.last_write) name = timeline.name;
  }
  return name.value;
}

std::unexpected<Error> no_such_name() {
  return fail("That is not the name of a file that is set aside");
}

}  // namespace

rdb::AuxFields SetAsideFolder::Order::fields() const {
  return {{std::string(commands::kSetAsideField), reason}};
}

std::string SetAsideFolder::name_of_copy(const timelines::TimelineHistory& copy) {
  return fmt::format("copy-{:016x}-{}.rdb", timeline_of_last_write(copy), copy.last_write.value);
}

std::string SetAsideFolder::name_of_tail(const timelines::TimelineHistory& copy, ReplOffset fork) {
  return fmt::format("tail-{:016x}-{}-{}.rdb", timeline_of_last_write(copy), fork.value, copy.last_write.value);
}

std::string SetAsideFolder::name_of_slots(UnixMillis now) {
  return fmt::format("slots-{}.rdb", now.time_since_epoch().count());
}

std::string SetAsideFolder::name_of_record(const std::string& tail) {
  return tail.substr(0, tail.rfind('.')) + ".aof";
}

bool SetAsideFolder::has(const std::string& name) const {
  return files::open_for_reading(path_ + "/" + name).has_value();
}

Status SetAsideFolder::add(const std::string& name, const std::function<Status()>& write) {
  if (has(name)) return fail(fmt::format("'{}/{}' exists", path_, name));
  Status added = disk_.make_directory(path_);
  if (added) added = disk_.sync_directory(parent_);
  if (added) added = write();
  if (added) (void)list();
  return added;
}

void SetAsideFolder::limit(files::NewFile& file) {
  SetAsideRoom room = room_for_file(list().value_or(known_entries()), limits_(), files::space_at(parent_));
  file.limit_size(room.bytes, std::move(room.reason));
}

void SetAsideFolder::report(const Order& order) const {
  if (order.name.starts_with("tail-")) {
    log::notice("TailSetAside: {}. The keys are in '{}/{}', which `guccho recover` reads.", order.reason, path_,
                order.name);
  } else {
    log::warning("CopySetAside: {}. The keys are in '{}/{}', which `guccho recover` reads.", order.reason, path_,
                 order.name);
  }
}

std::vector<SetAsideEntry> SetAsideFolder::known_entries() const {
  const std::lock_guard lock(mutex_);
  return entries_;
}

// The names are sorted, so the record of a tail comes just before its RDB.
Result<std::vector<SetAsideEntry>> SetAsideFolder::list() {
  const std::lock_guard listing(listing_mutex_);
  const Result<std::vector<std::string>> names = files::list_directory(path_);
  if (!names) return std::unexpected(names.error());
  const std::vector<SetAsideEntry> known = known_entries();
  const Instant now = monotonic_now();
  std::vector<SetAsideEntry> entries;
  for (const std::string& name : *names) {
    struct stat facts{};
    if (!is_set_aside_name(name) || ::stat((path_ + "/" + name).c_str(), &facts) != 0) continue;
    const auto before = std::ranges::find(known, name, &SetAsideEntry::name);
    const bool has_record = !entries.empty() && entries.back().name == name_of_record(name);
    const SetAsideEntry entry{
        .name = name,
        .bytes = static_cast<uint64_t>(facts.st_size),
        .record_bytes = has_record ? entries.back().bytes : 0,
        .written = UnixMillis(config::Seconds(facts.st_mtim.tv_sec) + Millis(facts.st_mtim.tv_nsec / 1'000'000)),
        .first_seen = before != known.end() ? before->first_seen : now};
    (has_record ? entries.back() : entries.emplace_back()) = entry;
  }
  const std::lock_guard lock(mutex_);
  entries_ = entries;
  return entries;
}

Result<std::string> SetAsideFolder::read(const std::string& name, uint64_t offset, size_t size) const {
  if (!is_set_aside_name(name)) return no_such_name();
  const Result<files::Readable> file = files::open_for_reading(path_ + "/" + name);
  if (!file) return std::unexpected(file.error());
  std::string piece(std::min<uint64_t>(size, file->size - std::min(file->size, offset)), '\0');
  const Result<size_t> count =
      piece.empty() ? 0 : files::read_at(file->descriptor.get(), offset, piece.data(), piece.size());
  if (!count) return std::unexpected(count.error());
  piece.resize(*count);
  return piece;
}

// A record that stayed alone would pass for a tail of 0.4.0, so it goes first.
Status SetAsideFolder::remove(const std::string& name) {
  const Status removed = name.starts_with("tail-") ? disk_.remove(path_ + "/" + name_of_record(name)) : Status();
  return removed ? disk_.remove(path_ + "/" + name) : removed;
}

Result<bool> SetAsideFolder::discard(const std::string& name) {
  if (!is_set_aside_name(name)) return no_such_name();
  if (!has(name)) return false;
  // This precedes the removal, so the replication thread sees either the file or the note.
  if (const std::lock_guard lock(mutex_); name == last_copy_name_) is_last_copy_discarded_ = true;
  Status removed = remove(name);
  if (removed) removed = disk_.sync_directory(path_);
  (void)list();
  if (!removed) return std::unexpected(removed.error());
  log::notice("Removed '{}/{}' on a client's order", path_, name);
  return true;
}

void SetAsideFolder::remove_leftovers() {
  for (const std::string& name : files::list_directory(path_).value_or(std::vector<std::string>())) {
    if (name.starts_with("temp-")) (void)disk_.remove(path_ + "/" + name);
  }
  (void)list();
}

void SetAsideFolder::review() {
  const Instant now = monotonic_now();
  if (known_entries().empty() || (reviewed_ && now - *reviewed_ < kReviewPeriod)) return;
  reviewed_ = now;
  const auto removals = files_to_remove(list().value_or(std::vector<SetAsideEntry>()), limits_(), wall_now(), now);
  for (const auto& [name, is_old] : removals) {
    if (!remove(name)) continue;
    log::notice("Removed '{}/{}', since {}", path_, name,
                is_old ? "it is older than set-aside-max-age" : "newer files follow it");
  }
  if (!removals.empty()) (void)list();
}

std::vector<metrics::SetAsideFile> SetAsideFolder::files() const {
  std::vector<metrics::SetAsideFile> out;
  for (const SetAsideEntry& entry : known_entries()) {
    const auto age = std::chrono::floor<config::Seconds>(std::max(wall_now() - entry.written, Millis(0)));
    out.push_back({.path = path_ + "/" + entry.name,
                   .is_tail = entry.is_tail(),
                   .bytes = entry.bytes + entry.record_bytes,
                   .age_seconds = static_cast<uint64_t>(age.count())});
  }
  return out;
}

void SetAsideFolder::order_copy(Order order) {
  const std::lock_guard lock(mutex_);
  last_copy_name_ = order.name;
  is_last_copy_discarded_ = false;
  ordered_copy_ = std::move(order);
}

SetAsideFolder::Order SetAsideFolder::ordered_copy() const {
  const std::lock_guard lock(mutex_);
  return ordered_copy_;
}

void SetAsideFolder::end_copy(const Status& outcome) {
  const std::lock_guard lock(mutex_);
  ordered_copy_ = {};
  last_copy_ = outcome;
}

Status SetAsideFolder::take_failure() {
  const std::lock_guard lock(mutex_);
  return std::exchange(last_copy_, Status());
}

bool SetAsideFolder::take_discard(const std::string& name) {
  const std::lock_guard lock(mutex_);
  const bool was_last = std::exchange(last_copy_name_, {}) == name;
  return std::exchange(is_last_copy_discarded_, false) && was_last;
}

}  // namespace guccho::persistence
