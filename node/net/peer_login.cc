// The rules for each purpose of a link. docs/tls.md has them as a table.
#include "node/net/peer_login.h"

#include <utility>

#include "node/net/tls.h"

namespace guccho::net {
namespace {

bool uses_tls(const config::Config& config, LinkPurpose purpose, PeerPorts ports) {
  if (purpose == LinkPurpose::kReplication) return config.tls_replication;
  // These links carry the same keys and the same password as replication, so either directive protects them.
  if (!config.tls_cluster && !config.tls_replication) return ports.plain == 0 && ports.tls != 0;
  // Clients must reach the slots of a member without TLS, such as a Redis node that is being replaced. A TLS port that
  // is merely unknown is no reason for plain text: a node that has restarted knows only one port of each peer.
  const bool peer_lacks_tls = ports.confirmed && ports.tls == 0;
  return !(purpose == LinkPurpose::kRouter && peer_lacks_tls);
}

}  // namespace

std::vector<std::string_view> Credentials::auth_request() const {
  if (!password) return {};
  if (!user) return {"AUTH", *password};
  return {"AUTH", *user, *password};
}

Credentials peer_credentials(const config::Config& config, LinkPurpose purpose) {
  if (!config.masterauth.empty()) {
    if (config.masteruser.empty()) return {.password = config.masterauth};
    return {.user = config.masteruser, .password = config.masterauth};
  }
  // A cluster without replicas needs no masterauth in Redis, so its nodes may have only requirepass.
  if (purpose == LinkPurpose::kReplication || config.requirepass.empty()) return {};
  return {.password = config.requirepass};
}

Result<PeerLogin> peer_login(const config::Config& config, LinkPurpose purpose, PeerPorts ports) {
  const bool tls = uses_tls(config, purpose, ports);
  const uint16_t port = tls ? ports.tls : ports.plain;
  if (port == 0) {
    return fail(tls ? "it has announced no TLS port, and tls-replication or tls-cluster forbids plain text"
                    : "it has announced no port without TLS");
  }
  if (tls && !wants_tls(config)) return fail("it has only a TLS port, and this node has no TLS configured");
  return PeerLogin{
      .port = port, .tls = tls, .credentials = peer_credentials(config, purpose), .source_ip = config.bind_source_addr};
}

PeerLogin migrate_login(const config::Config& config, uint16_t port, Credentials credentials) {
  return {.port = port, .tls = config.tls_cluster, .credentials = std::move(credentials)};
}

}  // namespace guccho::net
