// Each digest is the XOR of one hash for each entry, so a change costs the same in a table of any size.
#include "node/settings/table.h"

#include <algorithm>
#include <utility>

#include "node/base/crc.h"
#include "node/base/random.h"

namespace guccho::settings {
namespace {

// A CRC is linear, so the same change of two entries would cancel out without the second step.
uint64_t hash_of(std::string_view name, std::string_view text) {
  return Rng(crc64(crc64(name.size(), name), text)).next();
}

}  // namespace

const Setting* Table::find(std::string_view name) const {
  const auto found = entries_.find(name);
  return found != entries_.end() ? &found->second.setting : nullptr;
}

void Table::for_each_after(Sequence sequence, const std::function<bool(Sequence, const Setting&)>& visit) const {
  for (auto at = by_sequence_.upper_bound(sequence); at != by_sequence_.end(); ++at) {
    if (!visit(at->first, at->second->setting)) return;
  }
}

void Table::toggle_digests(const Entry& entry) {
  const Setting& s = entry.setting;
  const uint64_t version = hash_of(s.name, std::to_string(s.version.stamp) + " " + std::to_string(s.version.tie));
  if (s.is_shared()) versions_ ^= version;
  if (entry.is_refused) refusals_ ^= version;
  if (entry.is_in_force && kind_of(s.name) != Kind::kBus && !s.is_deleted_user()) values_ ^= hash_of(s.name, s.value);
}

void Table::unlist(const Entry& entry) {
  toggle_digests(entry);
  by_sequence_.erase(entry.sequence);
  pending_.erase(entry.sequence);
  refused_.erase(entry.sequence);
  if (entry.setting.is_deleted_user()) --deleted_users_;
}

void Table::put(Setting setting, bool is_in_force) {
  const auto [at, is_new] = entries_.try_emplace(setting.name);
  Entry& entry = at->second;
  if (!is_new) unlist(entry);
  entry = {std::move(setting), ++head_, is_in_force};
  toggle_digests(entry);
  by_sequence_[entry.sequence] = &entry;
  if (!is_in_force) pending_.insert(entry.sequence);
  if (entry.setting.is_deleted_user()) ++deleted_users_;
  newest_stamp_ = std::max(newest_stamp_, entry.setting.version.stamp);
}

void Table::set(std::string name, std::string value, UnixMillis now) {
  const int64_t stamp = std::max<int64_t>(now.time_since_epoch().count(), newest_stamp_ + 1);
  put(make_setting(std::move(name), std::min(stamp, Version::kGreatest), std::move(value)), true);
}

bool Table::merge(Setting setting) {
  const Setting* known = find(setting.name);
  if (known != nullptr && known->version >= setting.version) return false;
  const bool needs_no_work = kind_of(setting.name) == Kind::kBus;
  put(std::move(setting), needs_no_work);
  return true;
}

// A pending entry is about to replace the local value.
void Table::note_local_value(std::string_view name, std::string value) {
  const auto found = entries_.find(name);
  if (found == entries_.end() || pending_.contains(found->second.sequence)) return;
  const Entry& entry = found->second;
  if (entry.is_in_force && entry.setting.value == value) return;
  put({entry.setting.name, entry.setting.version, std::move(value)}, true);
}

void Table::unshare() {
  for (const auto& [name, entry] : entries_) {
    if (kind_of(name) != Kind::kBus && entry.setting.is_shared())
      put(make_setting(name, Version::kUnshared, entry.setting.value), entry.is_in_force);
  }
}

void Table::erase_if(const std::function<bool(const Setting&)>& is_erased) {
  std::erase_if(entries_, [&](const Entries::value_type& named) {
    if (!is_erased(named.second.setting)) return false;
    unlist(named.second);
    return true;
  });
}

void Table::forget_deleted_users(const std::function<bool(const Setting&)>& may_go) {
  if (deleted_users_ <= 2 * kKeptDeletedUsers || has_pending()) return;
  const auto is_candidate = [&](const Setting& s) { return s.is_deleted_user() && may_go(s); };
  std::vector<Version> versions;
  for (const auto& [name, entry] : entries_) {
    if (is_candidate(entry.setting)) versions.push_back(entry.setting.version);
  }
  if (versions.size() <= kKeptDeletedUsers) return;
  const auto oldest_kept = versions.end() - kKeptDeletedUsers;
  std::ranges::nth_element(versions, oldest_kept);
  erase_if([&](const Setting& s) { return is_candidate(s) && s.version < *oldest_kept; });
}

std::vector<Setting> Table::pending() const {
  std::vector<Setting> settings;
  settings.reserve(pending_.size());
  for (const Sequence sequence : pending_) settings.push_back(by_sequence_.at(sequence)->setting);
  return settings;
}

void Table::settle(const Setting& tried, bool is_in_force) {
  const auto found = entries_.find(tried.name);
  if (found == entries_.end() || found->second.setting != tried) return;
  Entry& entry = found->second;
  if (pending_.erase(entry.sequence) == 0) return;
  if (!is_in_force) refused_.insert(entry.sequence);
  toggle_digests(entry);
  entry.is_in_force = is_in_force;
  entry.is_refused = !is_in_force;
  toggle_digests(entry);
}

void Table::retry_refused() {
  pending_.merge(refused_);
}

}  // namespace guccho::settings
