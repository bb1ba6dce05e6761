// Each field is read and written side by side.
#include "operator/model/access_json.h"

#include <array>

#include "operator/model/print.h"

namespace guccho::ops {
namespace {

using Ordered = nlohmann::ordered_json;
using Texts = std::vector<std::string>;
using TextMap = std::map<std::string, std::string>;

constexpr std::array<std::pair<const char*, std::string TlsSpec::*>, 5> kTlsTexts = {{
    {"secretName", &TlsSpec::secret_name},
    {"caSecretName", &TlsSpec::ca_secret_name},
    {"certFile", &TlsSpec::cert_file},
    {"keyFile", &TlsSpec::key_file},
    {"caFile", &TlsSpec::ca_file},
}};

constexpr std::array<const char*, 3> kServiceFields = {"loadBalancerClass", "externalTrafficPolicy", "ipFamilyPolicy"};

void put_unless_empty(Ordered& object, const char* field, const auto& value) {
  if (!value.empty()) object[field] = value;
}

NodeTls node_tls_of(const std::string& text) {
  if (text == to_string(NodeTls::kAll)) return NodeTls::kAll;
  return text == to_string(NodeTls::kBus) ? NodeTls::kBus : NodeTls::kNone;
}

TlsSpec tls_of(const nlohmann::json& in) {
  TlsSpec out;
  for (const auto& [name, field] : kTlsTexts) out.*field = in.value(name, "");
  for (const ClientCertificates demand : {ClientCertificates::kOptional, ClientCertificates::kRequired}) {
    if (in.value("clientCertificates", "") == to_string(demand)) out.client_certificates = demand;
  }
  out.allows_plaintext = in.at("plaintext") == "Allow";
  return out;
}

Ordered tls_json(const TlsSpec& tls) {
  Ordered out;
  for (const auto& [name, field] : kTlsTexts) put_unless_empty(out, name, tls.*field);
  out["clientCertificates"] = to_string(tls.client_certificates);
  out["plaintext"] = tls.allows_plaintext ? "Allow" : "Refuse";
  return out;
}

ListenerSpec listener_of(const nlohmann::json& in) {
  TextMap service_fields;
  for (const char* field : kServiceFields) {
    if (in.contains(field)) service_fields[field] = in.at(field).get<std::string>();
  }
  return {.name = in.at("name"),
          .to_nodes = in.at("target") == "Nodes",
          .type = in.at("type"),
          .host = in.value("host", ""),
          .node_port = in.value("nodePort", uint16_t{0}),
          .annotations = in.value("annotations", TextMap()),
          .allow_from = in.value("allowFrom", Texts()),
          .service_fields = std::move(service_fields)};
}

Ordered listener_json(const ListenerSpec& listener) {
  Ordered out = {{"name", listener.name}, {"target", listener.to_nodes ? "Nodes" : "Router"}, {"type", listener.type}};
  put_unless_empty(out, "host", listener.host);
  if (listener.node_port != 0) out["nodePort"] = listener.node_port;
  put_unless_empty(out, "annotations", listener.annotations);
  put_unless_empty(out, "allowFrom", listener.allow_from);
  for (const auto& [field, value] : listener.service_fields) out[field] = value;
  return out;
}

std::optional<UnixMillis> time_if_any(const nlohmann::json& object, const char* field) {
  const auto time = parse_time(object.value(field, ""));
  return time ? std::optional(*time) : std::nullopt;
}

}  // namespace

std::string_view to_string(NodeTls links) {
  constexpr std::array<std::string_view, 3> kNames = {"None", "Bus", "All"};
  return kNames.at(static_cast<size_t>(links));
}

std::string_view to_string(ClientCertificates demand) {
  constexpr std::array<std::string_view, 3> kNames = {"None", "Optional", "Required"};
  return kNames.at(static_cast<size_t>(demand));
}

void read_access(const nlohmann::json& spec, RedisClusterSpec& out) {
  if (spec.contains("tls")) out.tls = tls_of(spec.at("tls"));
  if (spec.contains("nodeTLS")) out.node_tls = node_tls_of(spec.at("nodeTLS"));
  if (const auto ports = spec.find("ports"); ports != spec.end())
    out.ports = {.reader = ports->value("reader", false), .sentinel = ports->value("sentinel", false)};
  for (const auto& listener : spec.value("listeners", nlohmann::json::array())) {
    out.listeners.push_back(listener_of(listener));
  }
  if (const auto policy = spec.find("networkPolicy"); policy != spec.end()) {
    out.network_policy = {.clients_from = policy->value("clientsFrom", nlohmann::json::array()).dump(),
                          .metrics_from = policy->value("metricsFrom", nlohmann::json::array()).dump()};
  }
  if (spec.contains("rotationGraceSeconds")) out.rotation_grace_seconds = spec.at("rotationGraceSeconds").get<int>();
}

void write_access(const RedisClusterSpec& spec, Ordered& out) {
  if (spec.tls) out["tls"] = tls_json(*spec.tls);
  if (spec.node_tls) out["nodeTLS"] = to_string(*spec.node_tls);
  if (spec.ports.reader) out["ports"]["reader"] = true;
  if (spec.ports.sentinel) out["ports"]["sentinel"] = true;
  for (const ListenerSpec& listener : spec.listeners) out["listeners"].push_back(listener_json(listener));
  if (const auto& policy = spec.network_policy) {
    out["networkPolicy"]["clientsFrom"] = Ordered::parse(policy->clients_from);
    out["networkPolicy"]["metricsFrom"] = Ordered::parse(policy->metrics_from);
  }
  if (spec.rotation_grace_seconds) out["rotationGraceSeconds"] = *spec.rotation_grace_seconds;
}

LiveStatus live_status_of(const nlohmann::json& in) {
  return {.digest = in.value("digest", ""),
          .node_tls = node_tls_of(in.value("nodeTLS", "")),
          .client_tls = in.value("clientTLS", ""),
          .certificate_serial = in.value("certificateSerial", ""),
          .certificate_end = time_if_any(in, "certificateEnd"),
          .old_password_end = time_if_any(in, "oldPasswordEnd"),
          .need_restart = in.value("needRestart", Texts()),
          .set_by_clients = in.value("setByClients", Texts()),
          .listeners = in.value("listeners", TextMap())};
}

Ordered live_status_json(const LiveStatus& status) {
  Ordered out = {{"digest", status.digest}, {"nodeTLS", to_string(status.node_tls)}};
  put_unless_empty(out, "clientTLS", status.client_tls);
  put_unless_empty(out, "certificateSerial", status.certificate_serial);
  if (status.certificate_end) out["certificateEnd"] = time_text(*status.certificate_end);
  if (status.old_password_end) out["oldPasswordEnd"] = time_text(*status.old_password_end);
  put_unless_empty(out, "needRestart", status.need_restart);
  put_unless_empty(out, "setByClients", status.set_by_clients);
  put_unless_empty(out, "listeners", status.listeners);
  return out;
}

RedisUser user_of(const nlohmann::json& admitted) {
  const nlohmann::json& metadata = admitted.at("metadata");
  const nlohmann::json& spec = admitted.at("spec");
  const nlohmann::json secret = spec.value("passwordSecret", nlohmann::json::object());
  return {
      .name = metadata.at("name"),
      .uid = metadata.value("uid", ""),
      .generation = metadata.value("generation", int64_t{1}),
      .cluster_name = spec.value("clusterName", ""),
      .rules = spec.value("rules", ""),
      .secret_name = secret.value("name", ""),
      .secret_keys = secret.value("keys", Texts()),
      .password_file = spec.value("passwordFile", ""),
      .rotate_password = metadata.value("annotations", nlohmann::json::object()).value(kRotatePasswordAnnotation, ""),
      .username = spec.value("username", "")};
}

nlohmann::json user_json(const RedisUser& user) {
  nlohmann::json out = {{"apiVersion", kApiVersion}, {"kind", kUserKind}};
  out["metadata"]["name"] = user.name;
  if (!user.rotate_password.empty()) out["metadata"]["annotations"][kRotatePasswordAnnotation] = user.rotate_password;
  out["spec"] = {{"clusterName", user.cluster_name}, {"rules", user.rules}};
  if (!user.secret_name.empty())
    out["spec"]["passwordSecret"] = {{"name", user.secret_name}, {"keys", user.secret_keys}};
  if (!user.username.empty()) out["spec"]["username"] = user.username;
  if (!user.password_file.empty()) out["spec"]["passwordFile"] = user.password_file;
  return out;
}

}  // namespace guccho::ops
