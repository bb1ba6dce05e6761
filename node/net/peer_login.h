// How a node logs in at a peer: the port, whether the link uses TLS, and the words of AUTH.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/result.h"
#include "node/config/config.h"
#include "node/net/stream.h"

namespace guccho::net {

enum class LinkPurpose : uint8_t {
  // A replica's link to its primary, and a primary's request that a replica take over. The rules are Redis'.
  kReplication,
  kSlotMove,
  kRouter,
};

// The ports on which a peer takes commands. 0: none is known.
struct PeerPorts {
  uint16_t plain = 0;
  uint16_t tls = 0;
  bool confirmed = false;  // the peer itself has announced them, so 0 means that it has no such port
};

struct Credentials {
  std::optional<std::string> user = {};      // nothing: the default user
  std::optional<std::string> password = {};  // nothing: no AUTH is sent

  // Empty without a password. The words point into this object.
  std::vector<std::string_view> auth_request() const;
};

struct PeerLogin {
  uint16_t port = 0;
  Transport transport = Transport::kPlain;
  Credentials credentials = {};
  std::string source_ip = {};  // for a Client; empty: the system chooses
};

Transport bus_transport(const config::Config& config);

Credentials peer_credentials(const config::Config& config, LinkPurpose purpose);

// Fails when the peer has no port that the configuration allows for this purpose.
Result<PeerLogin> peer_login(const config::Config& config, LinkPurpose purpose, PeerPorts ports);

// For MIGRATE, whose client names the port and the credentials. As in Redis, tls-cluster decides on TLS.
// Where the members refuse plain text, it uses the nodes' certificate.
PeerLogin migrate_login(const config::Config& config, uint16_t port, Credentials credentials);

}  // namespace guccho::net
