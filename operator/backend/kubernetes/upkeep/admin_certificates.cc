// The authority of a cluster, and the certificates of its nodes and of the operator.
#include "node/base/clock.h"
#include "operator/backend/kubernetes/encoding.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/rendering.h"
#include "operator/backend/kubernetes/upkeep/credentials.h"

namespace guccho::ops::kubernetes {
namespace {

KeyPair key_pair_in(const kube::Object& secret, const char* certificate, const char* key) {
  if (!secret) return {};
  return {value_in(*secret, certificate).value_or(""), value_in(*secret, key).value_or("")};
}

// Running nodes trust the authority that they have, so the one that was last seen replaces a lost one.
Result<KeyPair> usable_authority(const Upkeep& upkeep, KeyPair stored) {
  if (!is_authority(stored)) stored = upkeep.memory.authority;
  if (stored.key.empty()) return make_authority(upkeep.cluster.key.str(), wall_now());
  return ends_within(stored.certificate, kRenewAuthorityWithDaysLeft, wall_now()) ? renew_authority(stored, wall_now())
                                                                                  : stored;
}

// `data` is what the Secret holds besides the certificates.
bool keep_certificate(Upkeep& upkeep, const kube::Object& present, const std::string& name, const KeyPair& authority,
                      const char* subject, json data) {
  if (upkeep.cluster.spec.paused && (!present || ownership_of(*present, upkeep.cluster) != Ownership::kOurs)) {
    return false;
  }
  Result<KeyPair> pair = key_pair_in(present, "tls.crt", "tls.key");
  // The certificate in the pods is a server's only, so that it gives no right to call other nodes.
  const bool calls = std::string_view(subject) != kAdminServerName;
  if (!is_certified(*pair, authority, subject) || is_for_clients(pair->certificate) != calls ||
      ends_within(pair->certificate, kRenewWithDaysLeft, wall_now())) {
    pair = make_certificate(authority, {.names = {subject}, .for_server = !calls, .for_client = calls}, wall_now());
  }
  if (!pair) {
    upkeep.stop(Answer::unanswered(pair.error().text));
    return false;
  }
  data["ca.crt"] = authority.certificate;
  data["tls.crt"] = pair->certificate;
  data["tls.key"] = pair->key;
  const json wanted = as_stored(secret(upkeep.cluster, name, data));
  if (!upkeep.cluster.spec.paused) return upkeep.keep(kube::kSecrets, present, wanted);
  const json change = {{"metadata", {{"resourceVersion", kube::version_of(*present)}}}, {"data", wanted.at("data")}};
  return has_all_of(*present, change) || upkeep.patch(kube::kSecrets, *present, change);
}

}  // namespace

void keep_certificates(Upkeep& upkeep) {
  const bool paused = upkeep.cluster.spec.paused;
  const auto find = [&](const std::string& name) {
    const ClusterObjects::ByName& secrets = upkeep.objects.secrets;
    return paused ? find_named(secrets, name) : upkeep.find(kube::kSecrets, secrets, name);
  };
  const std::string own_name = authority_secret(upkeep.cluster);
  const auto own = find(own_name);
  if (!own) return;
  const KeyPair stored = key_pair_in(*own, "ca.crt", "ca.key");
  if (paused ? !is_authority(stored) : *own && !upkeep.may_use(kube::kSecrets, **own)) return;
  const auto authority = usable_authority(upkeep, stored);
  if (!authority) return upkeep.stop(Answer::unanswered(authority.error().text));
  upkeep.memory.authority = *authority;
  // The nodes get no certificate of an authority that is stored nowhere.
  if (!keep_certificate(upkeep, *own, own_name, *authority, "guccho-operator", {{"ca.key", authority->key}})) return;
  const std::string nodes_name = nodes_admin_secret(upkeep.cluster);
  if (const auto nodes = find(nodes_name)) {
    keep_certificate(upkeep, *nodes, nodes_name, *authority, kAdminServerName, json::object());
  }
}

std::shared_ptr<const AdminCredentials> credentials_in(const json& secret) {
  return std::make_shared<AdminCredentials>(AdminCredentials{.authority = value_in(secret, "ca.crt").value_or(""),
                                                             .certificate = value_in(secret, "tls.crt").value_or(""),
                                                             .key = value_in(secret, "tls.key").value_or(""),
                                                             .server_name = kAdminServerName});
}

}  // namespace guccho::ops::kubernetes
