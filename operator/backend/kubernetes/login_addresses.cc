// Chooses between the short name and the full name.
#include "operator/backend/kubernetes/login_addresses.h"

#include "operator/backend/kubernetes/encoding.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/settings/short_name.h"

namespace guccho::ops::kubernetes {
namespace {

using nlohmann::json;

// Empty unless `host` is "NAME.NAMESPACE.svc".
std::string namespace_in_host(std::string_view host, const RedisCluster& cluster) {
  constexpr std::string_view kEnd = ".svc";
  if (!host.starts_with(cluster.key.name + ".")) return {};
  host.remove_prefix(cluster.key.name.size() + 1);
  return host.ends_with(kEnd) ? std::string(host.substr(0, host.size() - kEnd.size())) : std::string();
}

// `host` decides, so a person can change the form there. Where it has neither form, the URI still tells.
bool shows_full_name(const json& secret, const RedisCluster& cluster) {
  const std::string host = value_in(secret, "host").value_or("");
  if (host == cluster.key.name) return false;
  return !namespace_in_host(host, cluster).empty() ||
         value_in(secret, "uri").value_or("").ends_with(address_text(".svc", kRouterPort));
}

}  // namespace

json with_addresses(json secret, const RedisCluster& cluster, const SettingsRecord* record, const json* present) {
  json& data = secret.at("stringData");
  const std::string full_host = service_host(cluster.key);
  const std::string full_uri = data.at("uri");
  const std::string login = full_uri.substr(0, full_uri.rfind(full_host));
  const auto uri_at = [&](const std::string& host) { return login + address_text(host, kRouterPort); };
  data["full-host"] = full_host;
  data["full-uri"] = full_uri;
  // The user's certificate decides the form, and the first record waits for that certificate.
  const bool is_undecided = record == nullptr && cluster.spec.tls && !cluster.spec.tls->is_issued();
  if (is_undecided && (present == nullptr || !value_in(*present, "host"))) {
    data.erase("host");
    data.erase("uri");
    return secret;
  }
  const auto allows = [&](const std::string& name) { return record == nullptr || allows_short_name(*record, name); };
  const bool is_short = (present == nullptr || !shows_full_name(*present, cluster)) && allows(cluster.key.name);
  if (is_short) {
    data["host"] = cluster.key.name;
    data["uri"] = uri_at(cluster.key.name);
  }
  if (cluster.spec.ports.reader) {
    const std::string reader = reader_service_name(cluster.key.name);
    const std::string full_reader = service_host({cluster.key.namespace_name, reader});
    data["reader-uri"] = uri_at(is_short && allows(reader) ? reader : full_reader);
    data["full-reader-uri"] = uri_at(full_reader);
  }
  return secret;
}

std::optional<std::string> other_namespace_in(const json& secret, const RedisCluster& cluster) {
  const std::string named = namespace_in_host(value_in(secret, "host").value_or(""), cluster);
  return named.empty() || named == cluster.key.namespace_name ? std::nullopt : std::optional(named);
}

}  // namespace guccho::ops::kubernetes
