// The rules for each purpose of a link. docs/security.md has them as a table.
#include "node/net/peer_login.h"

#include <utility>

#include "node/base/node_user.h"
#include "node/config/live_settings.h"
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

Transport bus_transport(const config::Config& config) {
  if (config.tls_cluster) return Transport::kTls;
  return config::live_of(config).bus == config::BusTls::kAccepted ? Transport::kPlain : Transport::kNodeTls;
}

Credentials peer_credentials(const config::Config& config, LinkPurpose purpose) {
  if (const config::LiveSettings& live = config::live_of(config); live.logs_in_as_node) {
    return {.user = std::string(kNodeUser), .password = live.node_passwords.front()};
  }
  if (!config.masterauth.empty()) {
    if (config.masteruser.empty()) return {.password = config.masterauth};
    return {.user = config.masteruser, .password = config.masterauth};
  }
  // A cluster without replicas needs no masterauth in Redis, so its nodes may have only requirepass.
  if (purpose == LinkPurpose::kReplication || config.requirepass.empty()) return {};
  return {.password = config.requirepass};
}

Result<PeerLogin> peer_login(const config::Config& config, LinkPurpose purpose, PeerPorts ports) {
  const bool as_node = config::live_of(config).links_tls;  // on the plain port, which takes both
  const bool tls = !as_node && uses_tls(config, purpose, ports);
  const uint16_t port = tls ? ports.tls : ports.plain;
  if (port == 0) {
    return fail(tls ? "it has announced no TLS port, and tls-replication or tls-cluster forbids plain text"
                    : "it has announced no port without TLS");
  }
  if (tls && !wants_tls(config)) return fail("it has only a TLS port, and this node has no TLS configured");
  return PeerLogin{.port = port,
                   .transport = as_node ? Transport::kNodeTls
                                : tls   ? Transport::kTls
                                        : Transport::kPlain,
                   .credentials = peer_credentials(config, purpose),
                   .source_ip = config.bind_source_addr};
}

PeerLogin migrate_login(const config::Config& config, uint16_t port, Credentials credentials) {
  const Transport of_directives = config.tls_cluster ? Transport::kTls : Transport::kPlain;
  const Transport transport = config::live_of(config).refuses_plaintext ? Transport::kNodeTls : of_directives;
  return {.port = port, .transport = transport, .credentials = std::move(credentials)};
}

}  // namespace guccho::net
