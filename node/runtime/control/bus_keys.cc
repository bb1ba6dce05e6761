// A user's key has the user's name. The secret has the empty name, which no user can have.
#include "node/runtime/control/bus_keys.h"

#include <algorithm>

#include "node/acl/password.h"
#include "node/commands/permission.h"
#include "node/config/live_settings.h"
#include "node/guard/standing.h"
#include "node/net/peer_login.h"

namespace guccho::runtime {
namespace {

// Each key that fails costs a connection.
constexpr size_t kMostOfferedKeys = 8;

bool is_administrator(const acl::UserRef& user) {
  constexpr std::string_view kMeet[] = {"CLUSTER", "MEET", "", ""};
  return user && user->enabled() && commands::check_permission(*user, *commands::resolve(kMeet), kMeet);
}

std::vector<std::string> keys_of_user(const acl::Users& users, std::string_view name) {
  const acl::UserRef user = users.find_login(name);
  if (!is_administrator(user)) return {};
  std::vector<std::string> keys(user->passwords().begin(), user->passwords().end());
  if (user->no_password() || (name == acl::kDefaultUser && !users.password_required()))
    keys.push_back(acl::hash_password(""));
  return keys;
}

}  // namespace

bool uses_bus_secret(const config::Config& config) {
  return config::live_of(config).node_passwords.empty();
}

std::optional<settings::Setting> bus_secret(const NodeState& node) {
  if (!uses_bus_secret(*node.config())) return std::nullopt;
  return node.shared_settings.read([](const settings::Table& table) {
    const settings::Setting* secret = table.find(settings::kBusSecret);
    return secret != nullptr ? std::optional(*secret) : std::nullopt;
  });
}

net::NamedKey key_of_secret(const settings::Setting& secret) {
  return {"", secret.value};
}

std::vector<std::string> accepted_keys(const NodeState& node, std::string_view name) {
  if (!name.empty()) return keys_of_user(*node.users.current(), name);
  const std::optional<settings::Setting> secret = bus_secret(node);
  return secret ? std::vector{secret->value} : std::vector<std::string>();
}

std::vector<net::NamedKey> offered_keys(const NodeState& node, bool may_lack_password) {
  const auto config = node.config();
  const auto users = node.users.current();
  std::vector<net::NamedKey> keys;
  const auto add = [&keys](net::NamedKey key) {
    if (keys.size() < kMostOfferedKeys && std::ranges::count(keys, key) == 0) keys.push_back(std::move(key));
  };
  const auto add_user = [&](std::string_view name) {
    for (std::string& key : keys_of_user(*users, name)) add({std::string(name), std::move(key)});
  };
  if (const auto secret = bus_secret(node)) add(key_of_secret(*secret));
  add_user(kNodeUser);
  const net::Credentials login = net::peer_credentials(*config, net::LinkPurpose::kRouter);
  if (login.password) add({login.user.value_or(std::string(acl::kDefaultUser)), acl::hash_password(*login.password)});
  add_user(acl::kDefaultUser);
  if (!is_administrator(users->default_user())) {
    for (const acl::UserRef& user : users->all()) add_user(user->name());
  }
  if (may_lack_password) keys.push_back({std::string(acl::kDefaultUser), acl::hash_password("")});
  return keys;
}

bool needs_certificates(const config::Config& config) {
  return config.tls_cluster || config::live_of(config).bus == config::BusTls::kRequired;
}

BusProtection bus_protection(const NodeState& node) {
  const auto config = node.config();
  if (needs_certificates(*config)) return {"certificate"};
  if (!node.users.password_required()) return {config->protected_mode ? "loopback" : "open"};
  const auto view = node.routes.view();
  const auto unproven = static_cast<size_t>(node.shared_settings.read([&](const settings::Table& table) {
    return std::ranges::count_if(view->nodes, [&](const cluster::NodeView& member) {
      return !member.has(bus::kFlagMyself | bus::kFlagHandshake) &&
             guard::standing_of(table, member.id) != guard::Standing::kProven;
    });
  }));
  return {unproven == 0 ? "secret" : "open", unproven};
}

}  // namespace guccho::runtime
