// Checking a new configuration, and putting it in force in all parts.
#include "node/runtime/settings.h"

#include <algorithm>

#include "node/base/clock.h"
#include "node/base/encoding.h"
#include "node/base/log.h"
#include "node/commands/permission.h"
#include "node/config/directives.h"
#include "node/config/edit.h"
#include "node/machine/machine.h"
#include "node/replication/replication.h"
#include "node/runtime/control/bus_keys.h"
#include "node/runtime/control/cluster_config.h"
#include "node/runtime/control/control.h"
#include "node/runtime/node.h"
#include "node/runtime/state/setting_rules.h"

namespace guccho::runtime {
namespace {

// The values to which live settings return. The default of maxmemory follows a resize of the container.
config::Config base_of(const Node& node) {
  config::Config base = node.options().base;
  if (base.maxmemory != node.options().defaults.maxmemory) return base;
  if (const uint64_t now = machine::defaults_of_this_machine().maxmemory; now != 0) base.maxmemory = now;
  return base;
}

// A node that started alone may enable the cluster at any time, and disable it again until it has slots or peers.
bool may_set_cluster_enabled(const NodeState& state, bool value) {
  return state.may_be_lone && (value || state.view()->lone);
}

}  // namespace

Status Settings::reload_tls() {
  Result<std::shared_ptr<const net::TlsContexts>> contexts = net::load_tls(*state_.config());
  if (!contexts) return fail(contexts.error().text);
  state_.set_tls(*contexts);
  return {};
}

Status Settings::check_change(const config::Config& old, const config::Config& fresh) const {
  if (fresh.appendonly != old.appendonly && node_.files().is_restoring()) {
    return fail(config::set_failed("appendonly", "the files are being loaded"));
  }
  if (fresh.acknowledge == config::Acknowledge::kReplica && old.acknowledge != fresh.acknowledge) {
    const Status possible = cluster::check_in_sync_sets(*state_.view());
    if (!possible) return fail(config::set_failed("acknowledge", possible.error().text));
  }
  // The other nodes would send their password to that address.
  if (config::live_of(old).logs_in_as_node && (fresh.cluster_announce_ip != old.cluster_announce_ip ||
                                               fresh.cluster_announce_hostname != old.cluster_announce_hostname)) {
    return fail(config::set_failed("cluster-announce-ip", "the operator chooses this node's address and host name"));
  }
  if (fresh.maxclients > old.maxclients) {
    if (const uint32_t room = machine::make_room_for_clients(fresh.maxclients); room < fresh.maxclients) {
      return fail(config::set_failed("maxclients",
                                     "The operating system is not able to handle the specified number of clients, "
                                     "try with " +
                                         std::to_string(room)));
    }
  }
  return {};
}

Status Settings::take_live_settings(const config::LiveSettings& settings, bool only_check) {
  const auto old = state_.config();
  if (!old->live) return fail("the node was started without live-settings-file");
  Result<config::Config> changed = config::with_changed_settings(base_of(node_), *old, settings);
  if (!changed) return fail(changed.error().text);
  const auto fresh = std::make_shared<const config::Config>(std::move(*changed));
  if (Status s = check_change(*old, *fresh); !s) return s;
  Result<acl::Users> users = node_.users().with_live_users(*fresh);
  if (!users) return fail(users.error().text);
  const Result<std::shared_ptr<const net::TlsContexts>> contexts = net::load_tls(*fresh);
  if (!contexts) return fail(contexts.error().text);
  if (only_check) return {};
  if (Status s = node_.ports().reopen(*old, *fresh); !s) return s;
  put_in_force(fresh, *contexts);
  node_.users().replace(std::move(*users));
  node_.setting_keeper().note_live_settings();
  if (settings.refuses_plaintext && !old->live->refuses_plaintext) close_plain_clients();
  log::notice("Live settings {} are in force", config::digest_of(settings));
  return {};
}

// The links of other nodes stay until their commands have ended.
void Settings::close_plain_clients() {
  node_.sessions().for_each_session([&](commands::Session& s) {
    const bool of_node = s.of_router || s.importing || s.kind == commands::SessionKind::kReplica ||
                         s.kind == commands::SessionKind::kPrimary || s.user == nullptr || s.user->name() == kNodeUser;
    if (!s.tls && !of_node) node_.sessions().close_session(s, false);
  });
}

Status Settings::check_setting(const commands::Context& context) {
  if (!context.config.live) return {};
  const auto users = state_.users.current();
  const Result<SettingChange> change = try_change(context.spec, context.args, context.config, *users);
  return change ? check_owners(*change, context.config, *users, context.caller.router) : Status();
}

void Settings::share_setting(const commands::Context& context) {
  node_.setting_keeper().share(settings_of_command(context.spec, context.args));
}

Status Settings::renew_bus_secret() {
  if (!uses_bus_secret(*state_.config()))
    return fail(
        "ERR The operator manages the nodes' password. Annotate the RedisCluster with guccho.io/rotate-authority");
  if (!bus_secret(state_)) return fail("ERR The bus has no secret. See bus_protection in INFO guccho");
  state_.shared_settings.change(
      [](settings::Table& table) { table.set(std::string(settings::kBusSecret), net::make_secret(), wall_now()); });
  return {};
}

Status Settings::config_set(std::span<const std::pair<std::string, std::string>> pairs) {
  if (Status changed = change(pairs); !changed) return changed;
  for (const auto& [name, value] : pairs) node_.setting_keeper().note_local_change(settings_of_directive(name));
  return {};
}

Status Settings::change_before_start(std::span<const std::pair<std::string, std::string>> pairs) {
  const std::vector<std::pair<std::string_view, std::string_view>> views(pairs.begin(), pairs.end());
  const auto old = state_.config();
  Result<config::Config> changed = config::set(*old, views, false);
  if (!changed) return fail(changed.error().text);
  if (changed->maxclients > old->maxclients) changed->maxclients = machine::make_room_for_clients(changed->maxclients);
  if (changed->requirepass != old->requirepass) {
    acl::Users users = *state_.users.current();
    users.set_default_password(commands::acl_rules(*changed), changed->requirepass);
    state_.users.replace(std::move(users));
  }
  publish(std::make_shared<const config::Config>(std::move(*changed)));
  return {};
}

Status Settings::change(std::span<const std::pair<std::string, std::string>> pairs) {
  std::vector<std::pair<std::string_view, std::string_view>> views(pairs.begin(), pairs.end());
  const auto old = state_.config();
  Result<config::Config> changed = config::set(*old, views, false);
  if (!changed) return fail(changed.error().text);
  auto fresh = std::make_shared<const config::Config>(std::move(*changed));
  for (const auto& [name, value] : pairs) {
    if (config::find_directive(name)->name == "cluster-enabled" &&
        !may_set_cluster_enabled(state_, fresh->cluster_enabled)) {
      return fail(config::set_failed(name, "can't set immutable config"));
    }
  }
  if (Status s = check_change(*old, *fresh); !s) return s;
  std::shared_ptr<const net::TlsContexts> contexts = state_.tls();
  if (net::wants_tls(*fresh) || fresh->live) {
    // Certificates are read again on any change of theirs, also under the same name.
    const bool touched = std::any_of(pairs.begin(), pairs.end(), [](const auto& p) {
      return config::find_directive(p.first)->name.starts_with("tls-");  // p.first: in any case of letters
    });
    if (touched) {
      Result<std::shared_ptr<const net::TlsContexts>> read = net::load_tls(*fresh);
      if (!read) return fail(config::set_failed(pairs.front().first, read.error().text));
      contexts = *read;
    }
  }
  if (Status s = node_.ports().reopen(*old, *fresh); !s) return s;
  put_in_force(fresh, contexts);
  return {};
}

void Settings::publish(const std::shared_ptr<const config::Config>& config) {
  if (config->loglevel != state_.config()->loglevel) log::set_level(static_cast<log::Level>(config->loglevel));
  log::set_format(static_cast<log::Format>(config->log_format),
                  static_cast<log::TimeFormat>(config->log_timestamp_format));
  state_.set_config(config);
  for (auto& w : state_.workers.all()) w->set_config(config);
}

// The exclusive section parks only the workers, and other threads read the configuration at any time. So this function
// publishes the certificates before the configuration that needs them, and tells other threads only after both.
void Settings::put_in_force(const std::shared_ptr<const config::Config>& config,
                            const std::shared_ptr<const net::TlsContexts>& contexts) {
  const auto old = state_.config();
  state_.set_tls(contexts);
  publish(config);
  if (config->requirepass != old->requirepass) node_.users().set_requirepass(*config);
  node_.persistence().reconfigure(*old, *config);
  if (old->appendonly && !config->appendonly) {
    node_.replication().aof_ended();
    state_.host.tell_core(cluster::FilesEnded{});
  }
  cluster::Config fresh = cluster_config_of(*config, node_.bus_port(), state_.may_be_lone);
  if (fresh != cluster_config_of(*old, node_.bus_port(), state_.may_be_lone))
    node_.control().post(cluster::ConfigChanged{std::move(fresh)});
}

config::Config Settings::shown_config() const {
  config::Config shown = *state_.config();
  shown.cluster_enabled |= !state_.routes.current().first->is_alone;
  return shown;
}

Status Settings::config_rewrite() {
  if (node_.options().config_file.empty()) return fail("ERR The server is running without a config file");
  Result<std::string> old = node_.data_dir().read(node_.options().config_file);
  if (old) {
    old = text_of_file(*old);
    if (!old) old = fail(node_.options().config_file + ": " + old.error().text);
  }
  // A file that cannot be read must not be replaced, since its content would be lost.
  if (!old && node_.data_dir().exists(node_.options().config_file)) {
    log::warning("CONFIG REWRITE failed: {}", old.error().text);
    return fail("ERR Rewriting config file: " + old.error().text);
  }
  const auto config = state_.config();
  // With an aclfile users are saved there.
  const std::vector<std::string> users =
      config->aclfile.empty() ? node_.users().config_lines() : std::vector<std::string>();
  // The file must not keep a value after the live settings have dropped it.
  Result<config::Config> own =
      config->live ? config::with_changed_settings(node_.options().base, shown_config(), {}) : shown_config();
  if (!own) return fail("ERR Rewriting config file: " + own.error().text);
  // With that directive in its file, a lone node would wait for slots after a restart, and serve none of its keys.
  if (state_.view()->lone) own->cluster_enabled = false;
  const std::string text = config::rewrite(old ? *old : std::string(), *own, node_.options().defaults, users);
  if (Status s = node_.data_dir().replace(node_.options().config_file, text); !s) {
    log::warning("CONFIG REWRITE failed: {}", s.error().text);
    return fail("ERR Rewriting config file: " + s.error().text);
  }
  node_.setting_keeper().note_written(true, config->aclfile.empty());
  log::notice("CONFIG REWRITE executed with success.");
  return {};
}

std::vector<std::pair<std::string, std::string>> Settings::config_get(std::span<const std::string_view> patterns) {
  return config::get(shown_config(), patterns);
}

}  // namespace guccho::runtime
