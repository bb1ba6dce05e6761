// Names, lists and prunes the files that were set aside.
#include "node/persistence/set_aside.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "node/base/clock.h"
#include "node/base/log.h"

namespace guccho::persistence {
namespace {

constexpr Millis kReviewPeriod{1000};
// A wrong clock must not delete a file before an alert could tell of it.
constexpr config::Seconds kLeastTimeSeen = std::chrono::hours(1);

bool is_tail(std::string_view name) {
  return name.starts_with("tail-") && name.ends_with(".aof");
}

bool is_copy(std::string_view name) {
  return (name.starts_with("copy-") || name.starts_with("slots-")) && name.ends_with(".rdb");
}

}  // namespace

std::string SetAsideFolder::name_of_copy(const timelines::TimelineHistory& copy) {
  return fmt::format("copy-{:016x}-{}.rdb", copy.timelines.back().name.value, copy.end.value);
}

std::string SetAsideFolder::name_of_tail(const timelines::TimelineHistory& copy, ReplOffset fork) {
  return fmt::format("tail-{:016x}-{}-{}.aof", copy.timelines.back().name.value, fork.value, copy.end.value);
}

std::string SetAsideFolder::name_of_slots(UnixMillis now) {
  return fmt::format("slots-{}.rdb", now.time_since_epoch().count());
}

bool SetAsideFolder::has(const std::string& name) const {
  return files::open_for_reading(path_ + "/" + name).has_value();
}

Status SetAsideFolder::add(const std::string& name, const std::function<Status()>& write) {
  if (has(name)) return fail(fmt::format("'{}/{}' exists", path_, name));
  Status added = disk_.make_directory(path_);
  if (added) added = disk_.sync_directory(parent_);
  if (added) added = write();
  if (!added) return added;
  const std::lock_guard listing(listing_mutex_);
  Entries entries = read_entries(entries_);
  const std::lock_guard lock(mutex_);
  entries_ = std::move(entries);
  return {};
}

SetAsideFolder::Entries SetAsideFolder::read_entries(const Entries& known) const {
  const Result<std::vector<std::string>> names = files::list_directory(path_);
  if (!names) return known;
  const Instant now = monotonic_now();
  Entries entries;
  for (const std::string& name : *names) {
    struct stat facts{};
    if ((!is_tail(name) && !is_copy(name)) || ::stat((path_ + "/" + name).c_str(), &facts) != 0) continue;
    const auto before = known.find(name);
    entries[name] = {.bytes = static_cast<uint64_t>(facts.st_size),
                     .written = UnixMillis(config::Seconds(facts.st_mtim.tv_sec)),
                     .first_seen = before != known.end() ? before->second.first_seen : now};
  }
  return entries;
}

// With set-aside-copies 0 no file is added, and only their age removes the files that exist.
void SetAsideFolder::remove_excess(Entries& entries, const config::Config& config) {
  std::vector<std::pair<std::string, Entry>> newest_first(entries.begin(), entries.end());
  std::ranges::sort(newest_first, std::greater(),
                    [](const auto& file) { return std::tuple(file.second.first_seen, file.second.written); });
  size_t tails = 0;
  size_t copies = 0;
  for (const auto& [name, entry] : newest_first) {
    const bool is_excess = is_tail(name) ? ++tails > kMostTails
                                         : config.set_aside_copies != 0 && ++copies > size_t{config.set_aside_copies};
    const bool is_old = wall_now() - entry.written > config.set_aside_max_age &&
                        monotonic_now() - entry.first_seen > std::min(config.set_aside_max_age, kLeastTimeSeen);
    if ((!is_excess && !is_old) || !disk_.remove(path_ + "/" + name)) continue;
    log::notice("Removed '{}/{}', since {}", path_, name,
                is_old ? "it is older than set-aside-max-age" : "newer files follow it");
    entries.erase(name);
  }
}

void SetAsideFolder::remove_leftovers() {
  for (const std::string& name : files::list_directory(path_).value_or(std::vector<std::string>())) {
    if (name.starts_with("temp-")) (void)disk_.remove(path_ + "/" + name);
  }
}

void SetAsideFolder::review(const config::Config& config) {
  const std::lock_guard listing(listing_mutex_);
  const Instant now = monotonic_now();
  if (reviewed_ && (entries_.empty() || now - *reviewed_ < kReviewPeriod)) return;
  reviewed_ = now;
  Entries entries = read_entries(entries_);
  remove_excess(entries, config);
  const std::lock_guard lock(mutex_);
  entries_ = std::move(entries);
}

std::vector<metrics::SetAsideFile> SetAsideFolder::files() const {
  const std::lock_guard lock(mutex_);
  std::vector<metrics::SetAsideFile> out;
  for (const auto& [name, entry] : entries_) {
    const auto age = std::chrono::floor<config::Seconds>(std::max(wall_now() - entry.written, Millis(0)));
    out.push_back({.path = path_ + "/" + name,
                   .is_tail = is_tail(name),
                   .bytes = entry.bytes,
                   .age_seconds = static_cast<uint64_t>(age.count())});
  }
  return out;
}

void SetAsideFolder::order_copy(std::string name) {
  const std::lock_guard lock(mutex_);
  ordered_copy_ = std::move(name);
}

std::string SetAsideFolder::ordered_copy() const {
  const std::lock_guard lock(mutex_);
  return ordered_copy_;
}

void SetAsideFolder::end_copy(const Status& outcome) {
  const std::lock_guard lock(mutex_);
  ordered_copy_.clear();
  last_copy_ = outcome;
}

Status SetAsideFolder::take_failure() {
  const std::lock_guard lock(mutex_);
  return std::exchange(last_copy_, Status());
}

}  // namespace guccho::persistence
