// The parts of the resources that say who reaches a cluster, and how: TLS, listeners, the NetworkPolicy, users.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/port_role.h"
#include "node/base/time.h"

namespace guccho::ops {

// The links between nodes that use the cluster's own certificates.
enum class NodeTls { kNone, kBus, kAll };
std::string_view to_string(NodeTls links);

enum class ClientCertificates { kNone, kOptional, kRequired };
std::string_view to_string(ClientCertificates demand);

// Without a Secret or a file, the operator issues the certificate.
struct TlsSpec {
  std::string secret_name;
  std::string ca_secret_name;
  std::string cert_file;  // these three: local
  std::string key_file;
  std::string ca_file;
  ClientCertificates client_certificates = ClientCertificates::kNone;
  bool allows_plaintext = false;

  bool is_issued() const { return secret_name.empty() && cert_file.empty(); }
  friend bool operator==(const TlsSpec&, const TlsSpec&) = default;
};

struct ListenerSpec {
  std::string name;
  bool to_nodes = false;  // a Service for each pod; otherwise one for the router port
  std::string type;       // of the Services
  std::string host;       // "{pod}" in this and in the annotations stands for a pod's name
  uint16_t node_port = 0;
  std::map<std::string, std::string> annotations;
  std::vector<std::string> allow_from;
  std::map<std::string, std::string> service_fields;  // these go into the spec of the Services as they are
  friend bool operator==(const ListenerSpec&, const ListenerSpec&) = default;
};

// The ports beside the router port.
struct PortsSpec {
  bool reader = false;
  bool sentinel = false;

  bool has(PortRole role) const {
    return role == PortRole::kPrimary || (role == PortRole::kReader ? reader : sentinel);
  }
  friend bool operator==(const PortsSpec&, const PortsSpec&) = default;
};

// Each is a JSON list of NetworkPolicyPeers.
struct NetworkPolicySpec {
  std::string clients_from = "[]";
  std::string metrics_from = "[]";
  friend bool operator==(const NetworkPolicySpec&, const NetworkPolicySpec&) = default;
};

// The live settings that every node was last seen with.
struct LiveStatus {
  std::string digest;
  NodeTls node_tls = NodeTls::kNone;
  std::string client_tls;  // "None", "Allowed" or "Required"
  std::string certificate_serial;
  std::optional<UnixMillis> certificate_end;
  std::optional<UnixMillis> old_password_end;
  std::vector<std::string> need_restart;         // changed directives that wait for the rollout
  std::vector<std::string> set_by_clients;       // directives and users, through a router port
  std::map<std::string, std::string> listeners;  // "host:port" by name
  friend bool operator==(const LiveStatus&, const LiveStatus&) = default;
};

inline constexpr std::string_view kUserKind = "RedisUser";

struct RedisUser {
  std::string name;
  std::string uid;
  int64_t generation = 1;
  std::string cluster_name;
  std::string rules;
  // With neither a Secret nor a file, the operator makes the password.
  std::string secret_name;
  std::vector<std::string> secret_keys;
  std::string password_file;
  std::string rotate_password;  // the annotation guccho.io/rotate-password
  std::string username;

  // The name of the ACL user.
  const std::string& login() const { return username.empty() ? name : username; }
  bool has_own_password() const { return !secret_name.empty() || !password_file.empty(); }
  friend bool operator==(const RedisUser&, const RedisUser&) = default;
};

}  // namespace guccho::ops
