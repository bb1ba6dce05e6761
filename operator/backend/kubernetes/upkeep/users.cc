// The Secret and the status of each RedisUser.
#include <fmt/format.h>

#include "node/base/clock.h"
#include "operator/backend/kubernetes/access_objects.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/upkeep/access.h"
#include "operator/backend/kubernetes/upkeep/home.h"
#include "operator/model/fields.h"
#include "operator/model/print.h"

namespace guccho::ops::kubernetes {
namespace {

bool has_made_secret(const Upkeep& upkeep, const RedisUser& user) {
  const std::optional<SettingsRecord>& record = upkeep.memory.settings.record;
  if (!record || user.has_own_password() || user.login() == kDefaultLogin || !record->has_login_of(user)) return false;
  const Login& login = record->logins.at(user.login());
  // Until then the published one may be from a Secret that the RedisUser's author must not read.
  return !login.generated.empty() && login.published == login.generated;
}

// A verdict that replaces the one of the settings; nothing: there is none.
std::optional<UserVerdict> keep_user_secret(Upkeep& upkeep, const RedisUser& user) {
  const RedisCluster& cluster = upkeep.cluster;
  const std::string name = user_secret_name(cluster.key.name, user.name);
  const auto present = upkeep.find(kube::kSecrets, upkeep.objects.secrets, name);
  if (!present) return std::nullopt;
  if (*present && !is_secret_of(**present, cluster, user)) {
    return UserVerdict{user.generation, false, "NameTaken", fmt::format("Secret {} belongs to something else", name)};
  }
  const Trouble refused{"UserNotReady", "SecretRefused", ""};
  const size_t troubles = upkeep.troubles().size();
  const json wanted = user_secret(cluster, *upkeep.memory.settings.record, user, present->get());
  if (upkeep.keep_checked(kube::kSecrets, *present, wanted, {}, &refused)) report_other_namespace(upkeep, *present);
  if (upkeep.troubles().size() == troubles) return std::nullopt;
  return UserVerdict{user.generation, false, refused.reason, upkeep.troubles().back().message};
}

json status_of_user(const json& before, const UserVerdict& verdict) {
  json ready = {{"type", "Ready"},
                {"status", verdict.ready ? "True" : "False"},
                {"reason", verdict.reason},
                {"message", verdict.message},
                {"lastTransitionTime", time_text(wall_now())}};
  for (const json& old : member_at(before, {"conditions"})) {
    if (member_at(old, {"status"}) == ready["status"])
      ready["lastTransitionTime"] = string_at(old, {"lastTransitionTime"});
  }
  return {{"observedGeneration", verdict.generation}, {"conditions", json::array({ready})}};
}

void write_user_status(Upkeep& upkeep, const json& object, const RedisUser& user, const UserVerdict& verdict) {
  const json& before = member_at(object, {"status"});
  json status = status_of_user(before, verdict);
  if (!user.has_own_password()) status["secretName"] = user_secret_name(upkeep.cluster.key.name, user.name);
  if (status == before) return;
  json changed = object;
  changed["status"] = std::move(status);
  upkeep.replace(kube::kRedisUsers, std::move(changed), "status");
}

std::optional<UserVerdict> verdict_on(const Upkeep& upkeep, const RedisUser& user) {
  const UserVerdicts& verdicts = upkeep.memory.settings.verdicts;
  const auto found = verdicts.find(user.name);
  return found == verdicts.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace

std::optional<json> user_without_cluster(const json& user) {
  const json& before = member_at(user, {"status"});
  for (const json& condition : member_at(before, {"conditions"})) {
    if (string_at(condition, {"reason"}) == "NoCluster") return std::nullopt;
  }
  json changed = user;
  changed["status"] = status_of_user(
      before, {user_of(user).generation, false, "NoCluster", "the RedisCluster of spec.clusterName does not exist"});
  return changed;
}

void keep_users(Upkeep& upkeep) {
  if (!upkeep.objects.users) return;
  std::set<std::string> with_secret;
  for (const kube::Object& object : *upkeep.objects.users) {
    const RedisUser user = user_of(*object);
    if (!user.has_own_password()) with_secret.insert(user.name);
    std::optional<UserVerdict> verdict = has_made_secret(upkeep, user) ? keep_user_secret(upkeep, user) : std::nullopt;
    if (!verdict) verdict = verdict_on(upkeep, user);
    if (verdict) write_user_status(upkeep, *object, user, *verdict);
  }
  // The user has its own password by now, or names another cluster.
  for (const auto& [name, secret] : upkeep.objects.secrets) {
    const std::string user = kube::label_of(*secret, kUserLabel);
    const bool is_owned = !member_at(*secret, {"metadata", "ownerReferences"}).empty();
    if (is_owned && name == user_secret_name(upkeep.cluster.key.name, user) && !with_secret.contains(user)) {
      upkeep.remove(kube::kSecrets, *secret);
    }
  }
}

}  // namespace guccho::ops::kubernetes
