// The last change of each setting wins.
#include "node/runtime/state/shared_settings.h"

#include <algorithm>
#include <charconv>

#include "node/config/directives.h"
#include "node/config/live_settings.h"

namespace guccho::runtime {
namespace {

// `users` is null for none.
std::string value_in(const SharedSetting& setting, const config::Config& config, const acl::Users* users) {
  if (const auto name = setting.user()) {
    const acl::UserRef user = users != nullptr ? users->find(*name) : nullptr;
    return user ? user->describe() : "";
  }
  const config::Directive* directive = config::find_directive(setting.name);
  return directive != nullptr ? directive->print(*directive, config) : "";
}

}  // namespace

std::optional<std::string_view> SharedSetting::user() const {
  if (!name.starts_with(kUserPrefix)) return std::nullopt;
  return std::string_view(name).substr(kUserPrefix.size());
}

bool SharedSetting::is_ruled_by_resource(const config::Config& config) const {
  if (!config.live) return false;
  if (user()) return config.live->users.contains(std::string(*user()));
  const auto is_this = [this](const auto& entry) {
    return config::find_directive(entry.first) == config::find_directive(name);
  };
  return std::ranges::any_of(config.live->directives, is_this);
}

std::vector<std::string> words_of(std::span<const SharedSetting> settings) {
  std::vector<std::string> words;
  for (const SharedSetting& setting : settings)
    words.insert(words.end(), {setting.name, std::to_string(setting.stamp), setting.value});
  return words;
}

std::vector<SharedSetting> settings_in(std::span<const std::string_view> words) {
  std::vector<SharedSetting> settings;
  for (; words.size() >= 3; words = words.subspan(3)) {
    SharedSetting setting{.name = std::string(words[0]), .value = std::string(words[2])};
    std::from_chars(words[1].begin(), words[1].end(), setting.stamp);
    if (setting.stamp > 0 && setting.stamp < INT64_MAX / 2) settings.push_back(std::move(setting));
  }
  return settings;
}

void SharedSettings::add_newest(std::span<SharedSetting> settings, UnixMillis now) {
  std::unique_lock lock(mutex_);
  const int64_t stamp = newest_ = std::max<int64_t>(now.time_since_epoch().count(), newest_ + 1);
  lock.unlock();
  for (SharedSetting& setting : settings) {
    setting.stamp = stamp;
    merge(setting);
  }
}

bool SharedSettings::merge(const SharedSetting& setting) {
  const std::scoped_lock lock(mutex_);
  SharedSetting& known = by_name_[setting.name];
  if (std::tie(known.stamp, known.value) >= std::tie(setting.stamp, setting.value)) return false;
  known = setting;
  newest_ = std::max(newest_, setting.stamp);
  if (by_name_.size() > kMaxSettings)
    by_name_.erase(std::ranges::min_element(by_name_, {}, [](const auto& entry) { return entry.second.stamp; }));
  return true;
}

std::optional<SharedSetting> SharedSettings::find(const std::string& name) const {
  const std::scoped_lock lock(mutex_);
  const auto found = by_name_.find(name);
  return found != by_name_.end() ? std::optional(found->second) : std::nullopt;
}

std::vector<SharedSetting> SharedSettings::in_effect(const config::Config& config, const acl::Users& users) const {
  const std::scoped_lock lock(mutex_);
  std::vector<SharedSetting> settings;
  for (const auto& [name, setting] : by_name_) {
    if (setting.value == value_in(setting, config, &users) && !setting.is_ruled_by_resource(config))
      settings.push_back(setting);
  }
  return settings;
}

std::vector<std::string> SharedSettings::names_to_show(const config::Config& config, const acl::Users& users) const {
  static const config::Config defaults;
  std::vector<std::string> names;
  for (const SharedSetting& setting : in_effect(config, users)) {
    if (setting.value != value_in(setting, defaults, nullptr)) names.push_back(setting.name);
  }
  return names;
}

}  // namespace guccho::runtime
