// A node runs under the operator if it has live settings.
#include "node/runtime/state/setting_rules.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "node/base/encoding.h"
#include "node/commands/permission.h"
#include "node/config/edit.h"
#include "node/config/live_settings.h"

namespace guccho::runtime {
namespace {

using settings::Kind;

// The resource has a field for each of these, also where it leaves that field out.
constexpr std::pair<std::string_view, std::string_view> kFields[] = {
    {"requirepass", "spec.auth"},
    {"masterauth", "spec.auth"},
    {"masteruser", "spec.auth"},
    {"user default", "spec.auth"},
    {"appendonly", "spec.persistence.mode"},
    {"save", "spec.persistence.mode"},
    {"acknowledge", "spec.durability.acknowledge"},
    {"linearizable-reads", "spec.durability.linearizableReads"},
    {"await-data", "spec.bootstrap or spec.follow"},
};

Status try_directives(SettingChange& change, std::span<const std::string_view> args) {
  std::vector<std::pair<std::string_view, std::string_view>> pairs;
  for (size_t i = 2; i + 1 < args.size(); i += 2) pairs.emplace_back(args[i], args[i + 1]);
  Result<config::Config> changed = config::set(change.config, pairs, false);
  if (!changed) return fail(changed.error().text);
  if (changed->requirepass != change.config.requirepass)
    change.users.set_default_password(commands::acl_rules(*changed), changed->requirepass);
  change.config = std::move(*changed);
  return {};
}

bool changes_passwords(std::string_view setting, const acl::Users& before, const acl::Users& after) {
  if (settings::kind_of(setting) != Kind::kUser) return setting == "requirepass";
  const acl::UserRef old = before.find(settings::user_in(setting));
  const acl::UserRef fresh = after.find(settings::user_in(setting));
  return old && fresh &&
         (old->no_password() != fresh->no_password() || !std::ranges::equal(old->passwords(), fresh->passwords()));
}

}  // namespace

bool is_about_one_node(const config::Directive& directive) {
  constexpr std::string_view kBeginnings[] = {
      "availability-zone", "bind",        "cluster-announce-",  "memory-limit",         "port", "replica-announce",
      "replica-priority",  "router-port", "router-reader-port", "router-sentinel-port", "tls-", "cluster-enabled"};
  return directive.has(config::kProtected) ||
         std::ranges::any_of(kBeginnings, [&](std::string_view text) { return directive.name.starts_with(text); });
}

std::vector<std::string> settings_of_directive(std::string_view directive) {
  const config::Directive* found = config::find_directive(directive);
  if (found == nullptr || is_about_one_node(*found)) return {};
  if (found->name == "requirepass") return {std::string(found->name), settings::name_of_user(acl::kDefaultUser)};
  return {std::string(found->name)};
}

std::vector<std::string> settings_of_command(const commands::CommandSpec& spec,
                                             std::span<const std::string_view> args) {
  std::vector<std::string> names;
  if (spec.fanout == commands::Fanout::kSetConfig) {
    for (size_t i = 2; i < args.size(); i += 2) std::ranges::move(settings_of_directive(args[i]), back_inserter(names));
    return names;
  }
  for (const std::string_view user : spec.fanout == commands::Fanout::kSetUser ? args.subspan(2, 1) : args.subspan(2))
    names.push_back(settings::name_of_user(user));
  return names;
}

std::string value_of(std::string_view setting, const config::Config& config, const acl::Users& users) {
  if (settings::kind_of(setting) == Kind::kUser) {
    const acl::UserRef user = users.find(settings::user_in(setting));
    return user ? user->describe() : "";
  }
  const config::Directive* directive = config::find_directive(setting);
  return directive != nullptr ? directive->print(*directive, config) : "";
}

std::string owner_of(std::string_view setting, const config::Config& config) {
  if (!config.live) return {};
  const auto* field = std::ranges::find(kFields, setting, [](const auto& row) { return row.first; });
  if (field != std::end(kFields)) return fmt::format("{} of the RedisCluster", field->second);
  if (settings::kind_of(setting) == Kind::kUser)
    return config.live->users.contains(std::string(settings::user_in(setting))) ? "its RedisUser" : "";
  for (const auto& [name, value] : config.live->directives) {
    const config::Directive* directive = config::find_directive(name);
    if (directive != nullptr && directive->name == setting)
      return fmt::format("spec.config.{} of the RedisCluster", name);
  }
  return {};
}

Result<SettingChange> try_change(const commands::CommandSpec& spec, std::span<const std::string_view> args,
                                 const config::Config& config, const acl::Users& users) {
  SettingChange change{settings_of_command(spec, args), config, users};
  if (spec.fanout == commands::Fanout::kSetConfig) {
    if (const Status tried = try_directives(change, args); !tried) return fail(tried.error().text);
  } else if (spec.fanout == commands::Fanout::kSetUser) {
    if (const Status tried = change.users.set(commands::acl_rules(config), args[2], args.subspan(3)); !tried)
      return fail("ERR " + tried.error().text);
  } else {
    for (const std::string_view name : args.subspan(2)) change.users.remove(name);
  }
  return change;
}

// A program may set the value that the resource has anyway.
Status check_owners(const SettingChange& change, const config::Config& config, const acl::Users& users,
                    bool is_for_cluster) {
  for (const std::string& setting : change.settings) {
    const std::string owner = owner_of(setting, config);
    if (owner.empty() || value_of(setting, change.config, change.users) == value_of(setting, config, users)) continue;
    if (is_for_cluster || changes_passwords(setting, users, change.users))
      return fail(
          fmt::format("ERR The operator manages '{}', so nothing was changed. Edit {}", printable(setting), owner));
  }
  return {};
}

std::vector<std::string> names_to_show(const settings::Table& table, const config::Config& config) {
  static const config::Config defaults;
  static const acl::Users no_users(commands::acl_rules(defaults));
  std::vector<std::string> names;
  table.for_each_after(0, [&](settings::Sequence /*sequence*/, const settings::Setting& s) {
    if (settings::kind_of(s.name) != Kind::kBus && s.value != value_of(s.name, defaults, no_users) &&
        owner_of(s.name, config).empty()) {
      names.push_back(s.name);
    }
    return true;
  });
  return names;
}

void append_words(std::vector<std::string>& words, const settings::Setting& setting) {
  if (setting.is_shared() && settings::kind_of(setting.name) != Kind::kBus && !config::is_sensitive(setting.name))
    words.insert(words.end(), {setting.name, std::to_string(setting.version.stamp), setting.value});
}

void merge_words(settings::Table& table, std::span<const std::string_view> words) {
  for (; words.size() >= 3; words = words.subspan(3)) {
    std::string_view number = words[1];
    const uint64_t stamp = settings::take_number(number).value_or(0);
    if (stamp == 0 || stamp > settings::Version::kGreatest || settings::kind_of(words[0]) == Kind::kBus) continue;
    table.merge(settings::make_setting(std::string(words[0]), static_cast<int64_t>(stamp), std::string(words[2])));
  }
}

}  // namespace guccho::runtime
