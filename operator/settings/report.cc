// Each fact is read from the stored record, since no node has a later one.
#include "operator/settings/report.h"

#include <algorithm>

#include "operator/model/render.h"
#include "operator/settings/step.h"

namespace guccho::ops {
namespace {

template <class Map>
bool same_entry(const Map& one, const Map& other, const std::string& name) {
  return one.contains(name) && other.contains(name) && one.at(name) == other.at(name);
}

bool is_in_force(const UserSource& source, const SettingsRecord& stored, const SettingsRecord& next) {
  const std::string& name = source.user.login();
  if (!same_entry(stored.live.users, next.live.users, name) || !same_entry(stored.logins, next.logins, name))
    return false;
  const Login& login = stored.logins.at(name);
  const std::vector<std::string>& given = source.password.given;
  return source.password.shown && login.published == (given.empty() ? login.generated : given.front());
}

}  // namespace

LiveStatus live_status(const SettingsRecord& stored, const Situation& situation) {
  const config::LiveSettings& live = stored.live;
  LiveStatus out{.digest = config::digest_of(live), .client_tls = "None"};
  if (live.bus == config::BusTls::kRequired) out.node_tls = live.links_tls ? NodeTls::kAll : NodeTls::kBus;
  if (const auto end = end_of_certificate(live.clients.certificate)) {
    out.client_tls = live.refuses_plaintext ? "Required" : "Allowed";
    out.certificate_serial = serial_of(live.clients.certificate);
    out.certificate_end = *end;
  }
  for (const auto& [timer, began] : stored.timers) {
    if (!timer.starts_with(timers_of_user(kDefaultLogin) + "/")) continue;
    out.old_password_end = std::max(out.old_password_end.value_or(began), began + grace_of(situation.cluster.spec));
  }
  if (!situation.sources.listeners) return out;
  for (const auto& [name, listener] : *situation.sources.listeners) {
    if (!listener.first || !live.listeners.contains(name)) continue;
    out.listeners[name] = address_text(listener.first->host, listener.first->port);
  }
  return out;
}

std::vector<std::string> directives_that_wait(const SettingsRecord& stored, const RedisClusterSpec& spec) {
  std::set<std::string> names;
  for (const auto* directives : {&stored.started_with, &spec.config}) {
    for (const auto& [name, value] : *directives) {
      if (needs_restart(name) && !same_entry(stored.started_with, spec.config, name)) names.insert(name);
    }
  }
  return {names.begin(), names.end()};
}

UserVerdicts user_verdicts(const SettingsRecord& stored, const Advanced& advanced, const Situation& situation) {
  UserVerdicts out;
  if (!situation.sources.users) return out;
  for (const UserSource& source : *situation.sources.users) {
    UserVerdict verdict{source.user.generation, false, "Pending", "not every node has the user as asked for yet"};
    if (const auto problem = advanced.user_problems.find(source.user.name); problem != advanced.user_problems.end()) {
      verdict.reason = problem->second.reason;
      verdict.message = problem->second.message;
    } else if (source.password.kind == PasswordSource::Kind::kUnknown) {
      continue;
    } else if (is_in_force(source, stored, advanced.record)) {
      // The last verdict stays while a node restarts.
      if (!situation.agreed) continue;
      verdict = {source.user.generation, true, "OnEveryNode", "every node has the user"};
    }
    out.emplace(source.user.name, std::move(verdict));
  }
  return out;
}

std::set<int> shards_without_address(const SettingsRecord& stored, const SettingsSources& sources) {
  std::set<int> out;
  for (const auto& [port, nodes] : stored.live.addresses) {
    for (const auto& [place, host_name] : sources.host_names) {
      if (!nodes.contains(host_name) && !nodes.contains(config::kAllNodes)) out.insert(place.shard);
    }
  }
  return out;
}

}  // namespace guccho::ops
