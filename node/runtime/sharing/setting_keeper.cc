// Of a client's setting and an administrator's edit of the configuration, the later one wins.
#include "node/runtime/sharing/setting_keeper.h"

#include <algorithm>
#include <ranges>

#include "node/base/clock.h"
#include "node/base/crc.h"
#include "node/base/log.h"
#include "node/commands/permission.h"
#include "node/runtime/node.h"
#include "node/runtime/state/setting_rules.h"

namespace guccho::runtime {
namespace {

using settings::Kind;
using settings::Setting;
using settings::Table;

Status apply_user(const Setting& setting, const config::Config& config, acl::Users& users) {
  const std::string_view name = settings::user_in(setting.name);
  if (setting.is_deleted_user()) {
    users.remove(name);
    return {};
  }
  if (acl::has_blanks(name)) return fail("a name cannot hold blanks or zero bytes");
  std::vector<std::string_view> rules = {"reset"};
  for (const auto word : std::views::split(setting.value, ' ')) rules.emplace_back(word.begin(), word.end());
  return users.set(commands::acl_rules(config), name, rules);
}

}  // namespace

SettingKeeper::Values SettingKeeper::in_force() const {
  return {state_.config(), state_.users.current()};
}

// A default has the hash 0, so a release with another default does not look like an edit.
uint64_t SettingKeeper::hash_of(std::string_view setting, const Values& values) const {
  const std::string value = value_of(setting, *values.config, *values.users);
  return value == value_of(setting, *defaults_.config, *defaults_.users) ? 0 : crc64(0, value) | 1;
}

settings::Configured SettingKeeper::describe(std::string_view setting) const {
  return {hash_of(setting, at_start_), hash_of(setting, *as_written_.load())};
}

// ---- the start ----

Status SettingKeeper::load() {
  const config::Config& defaults = node_.options().defaults;
  defaults_ = {std::make_shared<const config::Config>(defaults),
               std::make_shared<const acl::Users>(default_users(defaults))};
  at_start_ = in_force();
  as_written_.store(std::make_shared<const Values>(at_start_));
  const std::string path = node_.data_dir().file(state_.config()->cluster_config_file + ".settings");
  if (node_.data_dir().exists(path)) {
    const Result<std::string> text = node_.data_dir().read(path);
    auto records = text ? settings::read_journal(*text) : fail(text.error().text);
    if (!records) {
      return fail("'" + path + "': " + records.error().text +
                  " (remove only this file: the node then has the directives and users of its configuration, until "
                  "its peers send those that clients have set)");
    }
    restore(std::move(*records));
  }
  file_.emplace(path, state_.shared_settings, [this](std::string_view setting) { return describe(setting); });
  file_->save_changes();
  return {};
}

// The operator writes the configuration anew at any time, so under the operator a difference is no edit.
void SettingKeeper::restore(std::vector<settings::Record> records) {
  for (auto& [setting, configured] : records) {
    const uint64_t hash = hash_of(setting.name, at_start_);
    const bool is_edited = !at_start_.config->live && hash != configured.at_start && hash != configured.as_written;
    const std::string own = value_of(setting.name, *at_start_.config, *at_start_.users);
    if (is_edited && std::exchange(setting.value, own) != own)
      log::notice("The configuration of {:?} has changed, and replaces the value that a client had set", setting.name);
    state_.shared_settings.use([&moved = setting](Table& table) { table.merge(std::move(moved)); });
  }
  apply_pending(true);
}

// ---- from the table to the node ----

void SettingKeeper::catch_up() {
  const auto [head, has_pending] =
      state_.shared_settings.read([](const Table& table) { return std::pair(table.head(), table.has_pending()); });
  const SharedSettings::Progress progress = state_.shared_settings.progress();
  if (head != progress.saved && progress.save_error.empty()) file_->save_changes();
  if (!has_pending || is_applying_.exchange(true)) return;
  state_.exclusive.request([this] {
    is_applying_.store(false);
    apply_pending(false);
  });
}

void SettingKeeper::apply_pending(bool is_starting) {
  const Values now = in_force();
  Pending directives;
  Pending users;
  bool has_owned = false;
  for (Setting& setting : state_.shared_settings.read([](const Table& table) { return table.pending(); })) {
    const bool is_owned = !owner_of(setting.name, *now.config).empty();
    has_owned |= is_owned;
    if (!is_owned && settings::kind_of(setting.name) == Kind::kUser) {
      users.push_back(std::move(setting));
    } else if (is_owned || settings_of_directive(setting.name).empty() ||
               setting.value == value_of(setting.name, *now.config, *now.users)) {
      settle(setting, {});
    } else {
      directives.push_back(std::move(setting));
    }
  }
  apply_directives(directives, is_starting);
  // requirepass has replaced the default user's passwords, but that user's own entry is never the older one.
  if (now.config->requirepass != state_.config()->requirepass) {
    state_.shared_settings.read([&](const Table& table) {
      if (const Setting* user = table.find(settings::name_of_user(acl::kDefaultUser))) users.push_back(*user);
    });
  }
  apply_users(users, is_starting);
  if (has_owned) note_live_settings();
}

// Some directives are valid only together, and one that is refused must not hold the others up.
void SettingKeeper::apply_directives(const Pending& directives, bool is_starting) {
  const auto apply = [&](std::span<const Setting> some) {
    std::vector<std::pair<std::string, std::string>> pairs;
    for (const Setting& setting : some) pairs.emplace_back(setting.name, setting.value);
    return is_starting ? node_.settings().change_before_start(pairs) : node_.settings().change(pairs);
  };
  const bool is_done = directives.size() > 1 && apply(directives);
  for (const Setting& setting : directives) settle(setting, is_done ? Status() : apply({&setting, 1}));
}

void SettingKeeper::apply_users(const Pending& users, bool is_starting) {
  const Values now = in_force();
  acl::Users changed = *now.users;
  std::vector<Status> outcomes;
  bool has_changed = false;
  for (const Setting& setting : users) {
    const bool differs = setting.value != value_of(setting.name, *now.config, changed);
    outcomes.push_back(differs ? apply_user(setting, *now.config, changed) : Status());
    has_changed |= differs;
  }
  if (has_changed) is_starting ? state_.users.replace(std::move(changed)) : node_.users().replace(std::move(changed));
  for (size_t i = 0; i < users.size(); ++i) settle(users[i], outcomes[i]);
}

void SettingKeeper::settle(const Setting& setting, const Status& outcome) {
  if (outcome) {
    refused_.erase(setting.name);
  } else if (refused_.insert(setting.name).second) {
    log::warning("SettingRefused: a client has set {:?} for the cluster, but this node cannot apply it yet: {}",
                 setting.name, outcome.error().text);
  }
  state_.shared_settings.change([&](Table& table) { table.settle(setting, outcome.has_value()); });
}

// ---- from the node to the table ----

void SettingKeeper::share(std::span<const std::string> settings) {
  const Values now = in_force();
  state_.shared_settings.change([&](Table& table) {
    for (const std::string& name : settings) {
      if (owner_of(name, *now.config).empty()) table.set(name, value_of(name, *now.config, *now.users), wall_now());
    }
  });
}

void SettingKeeper::note_local_change(std::span<const std::string> settings) {
  const Values now = in_force();
  const auto is_noted = [&](const std::string& name) {
    return state_.shared_settings.read([&](const Table& table) { return table.find(name) != nullptr; }) &&
           owner_of(name, *now.config).empty();
  };
  for (const std::string& name : settings | std::views::filter(is_noted)) {
    state_.shared_settings.change(
        [&](Table& table) { table.note_local_value(name, value_of(name, *now.config, *now.users)); });
  }
}

// The client's value must not return when the resource drops the field or the RedisUser. So the entry gets the value
// that the node will have then.
void SettingKeeper::note_live_settings() {
  const auto config = state_.config();
  state_.shared_settings.change([&](Table& table) {
    std::vector<std::string> owned;
    table.for_each_after(0, [&](settings::Sequence /*sequence*/, const Setting& setting) {
      if (!owner_of(setting.name, *config).empty()) owned.push_back(setting.name);
      return true;
    });
    for (const std::string& name : owned)
      table.note_local_value(name, value_of(name, node_.options().base, *defaults_.users));
  });
}

void SettingKeeper::note_written(bool has_directives, bool has_users) {
  const Values now = in_force();
  const auto before = as_written_.load();
  as_written_.store(std::make_shared<const Values>(
      Values{has_directives ? now.config : before->config, has_users ? now.users : before->users}));
  file_->save_whole();
}

}  // namespace guccho::runtime
