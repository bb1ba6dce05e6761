// The password of a cluster whose record of live settings is not stored yet, or lost: as the user gives it, and as
// nodes and applications read it.
#include <fmt/format.h>

#include <algorithm>

#include "node/base/words.h"
#include "operator/backend/kubernetes/encoding.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/login_addresses.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/pods.h"
#include "operator/backend/kubernetes/rendering.h"
#include "operator/backend/kubernetes/settings_sources.h"
#include "operator/backend/kubernetes/upkeep/credentials.h"
#include "operator/backend/kubernetes/upkeep/home.h"

namespace guccho::ops::kubernetes {
namespace {

// Empty: nodes need none. Nothing: it is not known.
using Password = std::optional<std::string>;

bool is_readable(const kube::Object& secret, const RedisCluster& cluster) {
  if (!secret) return false;
  const Ownership ownership = ownership_of(*secret, cluster);
  return ownership == Ownership::kOurs || ownership == Ownership::kOrphan;
}

// Only from a file that is exactly as the operator writes it.
Password password_of_nodes(const kube::Object& secret, const RedisCluster& cluster) {
  auto file = is_readable(secret, cluster) ? value_in(*secret, kAuthFile) : std::nullopt;
  if (!file || file->empty()) return file;
  const auto words = split_line(file->substr(0, file->find('\n')));
  if (!words || words->size() != 2) return std::nullopt;
  return auth_secret(cluster, words->back())["stringData"][kAuthFile] == *file ? Password(words->back()) : std::nullopt;
}

Password remembered_password(const Upkeep& upkeep, const kube::Object& auth) {
  if (upkeep.memory.password) return upkeep.memory.password;
  if (Password stored = password_of_nodes(auth, upkeep.cluster)) return stored;
  // The Secret changes its name when spec.auth.secretName takes or leaves the usual one.
  const std::string usual = auth_secret_name(upkeep.cluster.key.name);
  for (const std::string& name : {usual, name_beside(usual, usual)}) {
    if (Password stored = password_of_nodes(find_named(upkeep.objects.secrets, name), upkeep.cluster)) return stored;
  }
  return std::nullopt;
}

Password password_of_user(Upkeep& upkeep) {
  const std::string& name = upkeep.cluster.spec.auth.secret_name;
  if (upkeep.stopped()) return std::nullopt;
  const auto secret = upkeep.parts.user_secrets.get({upkeep.cluster.key.namespace_name, name}, upkeep.call);
  if (!secret) {
    upkeep.failed(secret.error());
    return std::nullopt;
  }
  const auto password = given_password(upkeep.cluster, *secret);
  if (!password) upkeep.trouble(password.error());
  return password ? Password(*password) : std::nullopt;
}

// With a new password, a restarted node could not copy the data of those that run.
Password new_password(Upkeep& upkeep) {
  const auto runs = [](const auto& pod) {
    return !is_being_deleted(*pod.second) && member_at(node_status_in(*pod.second), {"state"}).contains("running");
  };
  if (std::ranges::none_of(upkeep.objects.pods, runs)) {
    const auto made = make_password();
    if (!made) upkeep.stop(Answer::unanswered(made.error().text));
    return made ? Password(*made) : std::nullopt;
  }
  // Without a StatefulSet the pods may be an earlier cluster's, which end soon.
  if (upkeep.objects.sets.empty()) return std::nullopt;
  const std::string& name = upkeep.cluster.key.name;
  upkeep.trouble(
      {"PasswordLost", "SecretsDeleted",
       fmt::format("Secrets {1} and {2} are gone, and only the running nodes have the password. If you know "
                   "it: {0} create secret generic {3}-password --from-literal=password=PASSWORD, and name "
                   "that Secret in spec.auth.secretName. For a new one, which loses keys that are on no "
                   "claim: {0} delete pods -l {4}={3}",
                   kubectl_in(upkeep.cluster), app_secret_name(name), auth_secret_name(name), name, kClusterLabel)});
  return std::nullopt;
}

// Keeps NAME-app, and returns its password.
Password password_of_operator(Upkeep& upkeep, const Password& known, bool has_nodes) {
  const RedisCluster& cluster = upkeep.cluster;
  const auto app = upkeep.find(kube::kSecrets, upkeep.objects.secrets, app_secret_name(cluster.key.name));
  if (!app || (*app && !upkeep.may_use(kube::kSecrets, **app))) return std::nullopt;
  std::string password = *app ? value_in(**app, "password").value_or("") : "";
  const auto wanted = [&] { return with_addresses(app_secret(cluster, password), cluster, nullptr, app->get()); };
  // If both Secrets are whole and differ, only an operator that saw them before knows which one was edited.
  const bool whole = *app && value_in(**app, "uri") == string_at(wanted(), {"stringData", "uri"});
  const bool edited = has_nodes && (upkeep.memory.password || !whole);
  if (known && !known->empty() && (password.empty() || edited)) password = *known;
  if (password.empty()) password = new_password(upkeep).value_or("");
  if (password.empty()) return std::nullopt;
  const bool kept = upkeep.keep(kube::kSecrets, *app, wanted());
  if (kept) report_other_namespace(upkeep, *app);
  return kept || *app ? Password(password) : std::nullopt;
}

Password wanted_password(Upkeep& upkeep, const Password& known, bool has_nodes) {
  const RedisClusterSpec& spec = upkeep.cluster.spec;
  if (!spec.auth.secret_name.empty()) return password_of_user(upkeep);
  if (wants_no_password(spec)) return std::string();
  return password_of_operator(upkeep, known, has_nodes);
}

}  // namespace

void keep_password(Upkeep& upkeep) {
  const RedisCluster& cluster = upkeep.cluster;
  const auto auth = upkeep.find(kube::kSecrets, upkeep.objects.secrets, nodes_auth_secret(cluster));
  if (!auth) return;
  const auto stays = [](const auto& pod) { return !is_being_deleted(*pod.second); };
  const bool has_nodes = !upkeep.objects.sets.empty() || std::ranges::any_of(upkeep.objects.pods, stays);
  const Password known = remembered_password(upkeep, *auth);
  const Password wanted = wanted_password(upkeep, known, has_nodes);
  const Password in_force = known && (has_nodes || !wanted) ? known : wanted;
  if (!in_force) return;
  const bool disputed = wanted && wanted != in_force && cluster.spec.auth.secret_name.empty();
  if (!disputed) upkeep.memory.password = in_force;
  upkeep.keep(kube::kSecrets, *auth, auth_secret(cluster, *in_force));
}

std::string missing_secret(const Upkeep& upkeep) {
  const RedisCluster& cluster = upkeep.cluster;
  for (const std::string& name : {authority_secret(cluster), nodes_admin_secret(cluster), nodes_auth_secret(cluster)}) {
    const kube::Object found = find_named(upkeep.objects.secrets, name);
    if (upkeep.memory.secrets.contains(name) || (found && ownership_of(*found, cluster) == Ownership::kOurs)) continue;
    return fmt::format("Secret {} is not there yet", name);
  }
  // The Secret is made before the first record, which has the seed.
  const std::optional<SettingsRecord>& record = upkeep.memory.settings.record;
  const kube::Object auth = find_named(upkeep.objects.secrets, nodes_auth_secret(cluster));
  if (record && !record->hash_seed.empty() && !(auth && value_in(*auth, kHashSeedFile))) {
    return fmt::format("Secret {} has no hash seed yet", nodes_auth_secret(cluster));
  }
  return {};
}

}  // namespace guccho::ops::kubernetes
