// Secrets, Services and budgets.
#include "operator/backend/kubernetes/belongings.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "operator/backend/kubernetes/certificates.h"
#include "operator/backend/kubernetes/encoding.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/pods.h"
#include "operator/backend/kubernetes/rendering.h"
#include "operator/backend/kubernetes/volumes.h"
#include "operator/model/print.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr const char* kConfigPrefix = "-config-";
// A configuration that nothing uses yet may belong to a StatefulSet that is not in our copy yet.
constexpr Millis kConfigurationKept = std::chrono::minutes(10);

kube::Object own(const Copies& copies, const RedisCluster& cluster, const std::string& name) {
  const kube::Object found = copies.secrets().get({cluster.key.namespace_name, name});
  return found && owned_by(*found, cluster) ? found : nullptr;
}

// A certificate that ends soon, or is none.
bool ends_soon(const std::optional<std::string>& certificate, UnixMillis now) {
  const auto end = certificate ? end_of_certificate(*certificate) : Result<UnixMillis>(fail("none"));
  return !end || *end - now < std::chrono::days(kRenewWithDaysLeft);
}

std::unexpected<kube::ApiError> local_failure(const Error& error) {
  return kube::fail(kube::Failure::kUnavailable, error.text);
}

}  // namespace

void Belongings::trouble(const char* type, const char* reason, std::string message) {
  troubles_.push_back({type, reason, std::move(message)});
}

// Null: there is none. What the copy lacks may have been made a moment ago, and must not be made anew.
kube::ApiResult<kube::Object> Belongings::own_secret(const std::string& name) const {
  if (kube::Object found = own(copies_, cluster_, name)) return found;
  auto present = client_.get(kube::kSecrets, {cluster_.key.namespace_name, name}, call_);
  if (!present && present.error().kind != kube::Failure::kNotFound) return std::unexpected(present.error());
  return present && owned_by(*present, cluster_) ? kube::object_of(std::move(*present)) : nullptr;
}

Answer Belongings::maintain() {
  const auto services = [this] {
    for (const json& wanted : {nodes_service(cluster_), service(cluster_)}) {
      if (auto done = keep(kube::kServices, copies_.services(), wanted); !done) return done;
    }
    return Done();
  };
  for (const auto& part : std::initializer_list<std::function<Done()>>{
           services, [this] { return keep_certificates(); }, [this] { return keep_password(); },
           [this] { return keep_budgets(); }, [this] { return keep_claims(); },
           [this] { return drop_old_configurations(); }}) {
    const Done done = part();
    if (done) continue;
    if (done.error().kind == kube::Failure::kForbidden) {
      const bool quota = done.error().text.find("exceeded quota") != std::string::npos;
      trouble(quota ? "QuotaExceeded" : "PermissionMissing", "Forbidden", done.error().text);
    }
    return kube::answer_of(done.error());
  }
  return Answer::accepted();
}

Belongings::Done Belongings::keep(const kube::ResourceKind& kind, const kube::Reflector& copy, const json& wanted) {
  const ObjectKey key = kube::key_of(wanted);
  kube::Object present = copy.get(key);
  if (!present) {
    auto made = client_.create_or_get(kind, as_stored(wanted), call_);
    if (!made) return std::unexpected(made.error());
    if (made->created) {
      kept_.insert(key.name);
      return {};
    }
    present = kube::object_of(std::move(made->object));  // not in our copy: without our labels, or made just now
  }
  if (!owned_by(*present, cluster_)) {
    trouble("NameTaken", "NotOurs",
            fmt::format("{} {} exists and does not belong to this RedisCluster: delete or rename it, or give the "
                        "RedisCluster another name",
                        kind.kind, key.name));
    return {};
  }
  json stored = as_stored(wanted);
  if (!has_all_of(*present, stored)) {
    stored["metadata"]["uid"] = present->at("metadata").at("uid");
    stored["metadata"]["resourceVersion"] = kube::version_of(*present);
    if (auto applied = client_.apply(kind, std::move(stored), call_); !applied) return std::unexpected(applied.error());
  }
  kept_.insert(key.name);
  return {};
}

// A class that cannot grow, or a quota, must not keep pods from being made.
Belongings::Done Belongings::keep_claims() {
  for (const json& claim : copies_.claims(cluster_.key)) {
    std::optional<json> patch = ownership_patch(cluster_, claim);
    if (!patch) patch = growth_patch(cluster_, claim);
    if (!patch) continue;
    const auto done = client_.patch(kube::kClaims, kube::key_of(claim), *patch, call_);
    if (done) continue;
    const kube::Failure kind = done.error().kind;
    if (kind == kube::Failure::kForbidden || kind == kube::Failure::kInvalid) {
      trouble("StorageUnchanged", "ClaimRefused", done.error().text);
    } else if (kind != kube::Failure::kConflict && kind != kube::Failure::kNotFound) {
      return std::unexpected(done.error());
    }
  }
  return {};
}

// ---- The password ----

// The one that is made when the resource names none. Whoever reads it may use it: it stays for as long as the cluster.
kube::ApiResult<std::optional<std::string>> Belongings::own_password() {
  const std::string name = app_secret_name(cluster_.key.name);
  kube::Object present = copies_.secrets().get({cluster_.key.namespace_name, name});
  if (!present) {
    const auto fresh = make_password();
    if (!fresh) return local_failure(fresh.error());
    auto made = client_.create_or_get(kube::kSecrets, as_stored(app_secret(cluster_, *fresh)), call_);
    if (!made) return std::unexpected(made.error());
    present = kube::object_of(std::move(made->object));
  }
  if (!owned_by(*present, cluster_)) {
    trouble("NameTaken", "NotOurs",
            fmt::format("Secret {} exists and does not belong to this RedisCluster: delete or rename it, or name a "
                        "Secret of your own in spec.auth.secretName",
                        name));
    return std::optional<std::string>();
  }
  auto password = value_in(*present, "password");
  if (!password || password->empty()) {
    trouble("SecretMalformed", "NoPassword", fmt::format("Secret {} has no value under the key password", name));
    return std::optional<std::string>();
  }
  if (auto kept = keep(kube::kSecrets, copies_.secrets(), app_secret(cluster_, *password)); !kept) {
    return std::unexpected(kept.error());
  }
  return password;
}

// Empty: none is wanted. Nothing: it cannot be had, and a trouble says why.
kube::ApiResult<std::optional<std::string>> Belongings::password() {
  const RedisClusterSpec& spec = cluster_.spec;
  if (spec.auth.secret_name.empty()) {
    const auto open = spec.config.find("protected-mode");
    if (open != spec.config.end() && open->second == "no") return std::optional(std::string());
    return own_password();
  }
  const auto secret_object =
      client_.get(kube::kSecrets, {cluster_.key.namespace_name, spec.auth.secret_name}, call_);
  const auto none = [&](const char* type, const char* reason, const std::string& why) {
    trouble(type, reason, fmt::format("spec.auth.secretName: Secret {} {}", spec.auth.secret_name, why));
    return std::optional<std::string>();
  };
  if (!secret_object) {
    if (secret_object.error().kind != kube::Failure::kNotFound) return std::unexpected(secret_object.error());
    return none("SecretMissing", "NotFound", "does not exist: make it with a value under the key password");
  }
  auto password = value_in(*secret_object, "password");
  if (!password) return none("SecretMalformed", "NoPassword", "has no value under the key password");
  // `echo secret | base64` and editors add an end of line, which no client sends.
  while (password->ends_with('\n') || password->ends_with('\r')) password->pop_back();
  if (password->empty()) return none("SecretMalformed", "EmptyPassword", "has an empty password");
  if (password->find_first_of(std::string_view("\r\n\0", 3)) != std::string::npos) {
    return none("SecretMalformed", "SeveralLines", "has a password of several lines");
  }
  return password;
}

Belongings::Done Belongings::keep_password() {
  auto wanted = password();
  if (!wanted) return std::unexpected(wanted.error());
  if (!*wanted) return {};  // what the nodes have stays in force
  const json secret_object = as_stored(auth_secret(cluster_, **wanted));
  const auto present = own_secret(auth_secret_name(cluster_.key.name));
  if (!present) return std::unexpected(present.error());
  // A node that starts with another password than the ones that run could not copy their data.
  if (*present && !has_all_of(**present, secret_object) && !copies_.stateful_sets(cluster_).empty()) {
    trouble("PasswordChangePending", "NodesRun",
            "the nodes keep the password that the cluster was made with: this release does not change it while they run");
    return {};
  }
  return keep(kube::kSecrets, copies_.secrets(), secret_object);
}

// ---- Certificates of the admin service ----

Belongings::Done Belongings::keep_certificates() {
  const std::string authority_name = authority_secret_name(cluster_.key.name);
  const std::string nodes_name = admin_secret_name(cluster_.key.name);
  const auto authority_secret = own_secret(authority_name);
  if (!authority_secret) return std::unexpected(authority_secret.error());
  const auto nodes_secret = own_secret(nodes_name);
  if (!nodes_secret) return std::unexpected(nodes_secret.error());
  const auto read = [](const kube::ApiResult<kube::Object>& object, const char* key) {
    return *object ? value_in(**object, key) : std::optional<std::string>();
  };
  const UnixMillis now = wall_clock();
  KeyPair authority{read(authority_secret, "ca.crt").value_or(""), read(authority_secret, "ca.key").value_or("")};
  const bool new_authority = ends_soon(authority.certificate, now) || authority.key.empty();
  if (new_authority) {
    auto made = make_authority(cluster_.key.str(), now);
    if (!made) return local_failure(made.error());
    authority = std::move(*made);
  }
  const auto renew = [&](const std::string& name, const char* subject, json data) -> Done {
    auto pair = make_certificate(authority, subject, now);
    if (!pair) return local_failure(pair.error());
    data["ca.crt"] = authority.certificate;
    data["tls.crt"] = pair->certificate;
    data["tls.key"] = pair->key;
    return keep(kube::kSecrets, copies_.secrets(), secret(cluster_, name, data));
  };
  if (new_authority || ends_soon(read(authority_secret, "tls.crt"), now)) {
    if (auto done = renew(authority_name, "guccho-operator", {{"ca.key", authority.key}}); !done) return done;
    if (!kept_.contains(authority_name)) return {};  // the name is taken: nobody would know who signed
  }
  if (ends_soon(read(nodes_secret, "tls.crt"), now) || read(nodes_secret, "ca.crt") != authority.certificate) {
    return renew(nodes_name, kAdminServerName, json::object());
  }
  return {};
}

std::shared_ptr<const AdminCredentials> Belongings::credentials(const Copies& copies, const RedisCluster& cluster) {
  const kube::Object found = own(copies, cluster, authority_secret_name(cluster.key.name));
  if (!found) return nullptr;
  return std::make_shared<AdminCredentials>(AdminCredentials{.authority = value_in(*found, "ca.crt").value_or(""),
                                                             .certificate = value_in(*found, "tls.crt").value_or(""),
                                                             .key = value_in(*found, "tls.key").value_or(""),
                                                             .server_name = kAdminServerName});
}

std::string Belongings::missing(const Copies& copies, const std::set<std::string>& kept, const RedisCluster& cluster) {
  for (const std::string& name : {authority_secret_name(cluster.key.name), admin_secret_name(cluster.key.name),
                                  auth_secret_name(cluster.key.name)}) {
    if (!kept.contains(name) && !own(copies, cluster, name)) return fmt::format("Secret {} is not there yet", name);
  }
  return {};
}

// ---- Budgets, old configurations ----

Belongings::Done Belongings::keep_budgets() {
  std::set<std::string> wanted;
  for (const kube::Object& set : copies_.stateful_sets(cluster_)) {
    const auto shard = number_after(cluster_.key.name, kube::key_of(*set).name);
    if (!shard || !cluster_.spec.disruption_budget) continue;
    const json budget = disruption_budget(cluster_, *shard);
    wanted.insert(kube::key_of(budget).name);
    if (auto done = keep(kube::kDisruptionBudgets, copies_.budgets(), budget); !done) return done;
  }
  for (const kube::Object& budget : copies_.budgets().list(cluster_.key.namespace_name)) {
    const ObjectKey key = kube::key_of(*budget);
    if (cluster_of(*budget) != cluster_.key || !owned_by(*budget, cluster_) || wanted.contains(key.name)) continue;
    const auto removed = client_.remove(kube::kDisruptionBudgets, key, {.version = kube::version_of(*budget)}, call_);
    if (!removed && removed.error().kind != kube::Failure::kNotFound) return std::unexpected(removed.error());
  }
  return {};
}

Belongings::Done Belongings::drop_old_configurations() {
  std::set<std::string> used;
  const auto use = [&](const json& metadata) {
    const json annotations = metadata.value("annotations", json::object());
    used.insert(config_secret_name(cluster_.key.name, annotations.value(kRevisionAnnotation, "")));
  };
  for (const kube::Object& set : copies_.stateful_sets(cluster_)) use(set->at("spec").at("template").at("metadata"));
  for (const kube::Object& pod : copies_.pods().list(cluster_.key.namespace_name)) use(pod->at("metadata"));
  for (const kube::Object& found : copies_.secrets().list(cluster_.key.namespace_name)) {
    const ObjectKey key = kube::key_of(*found);
    if (!owned_by(*found, cluster_) || !key.name.starts_with(cluster_.key.name + kConfigPrefix)) continue;
    const auto made = parse_time(found->at("metadata").value("creationTimestamp", ""));
    if (used.contains(key.name) || !made || wall_clock() - *made < kConfigurationKept) continue;
    const auto removed = client_.remove(kube::kSecrets, key, {.version = kube::version_of(*found)}, call_);
    if (!removed && removed.error().kind != kube::Failure::kNotFound) return std::unexpected(removed.error());
  }
  return {};
}

}  // namespace guccho::ops::kubernetes
