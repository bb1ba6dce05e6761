// Live settings: all that an operator changes at a running node, as one text. See docs/internals/live-settings.md.
//
// A node reads the text from live-settings-file at its start, and later gets it over the admin service. It reports the
// text's digest, so the operator knows which nodes have taken a change.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/address_book.h"
#include "node/base/port_role.h"
#include "node/base/result.h"
#include "node/config/config.h"

namespace guccho::config {

// The name in the nodes' certificate, and the server name that a node asks a peer for.
inline constexpr const char* kNodeServerName = "guccho-node";

// Values as redis.conf writes them.
using LiveDirectives = std::map<std::string, std::string>;

struct LiveUser {
  std::string rules;                // words of ACL SETUSER; the default user has none and keeps its own
  std::vector<std::string> hashes;  // of its passwords
  friend bool operator==(const LiveUser&, const LiveUser&) = default;
};

// All in PEM.
struct TlsIdentity {
  std::string certificate;  // with its chain; empty: none
  std::string key;
  std::vector<std::string> authorities;  // that may sign the other side's certificate
  friend bool operator==(const TlsIdentity&, const TlsIdentity&) = default;
};

// A node with a certificate accepts TLS on the bus in every stage. So neighbouring stages work in one cluster.
enum class BusTls : uint8_t { kAccepted, kDialled, kRequired };

// A further port for clients.
// In the AddressBook, it stands for a host name at a listener whose one address leads to all nodes.
inline constexpr const char* kAllNodes = "*";

struct ListenerPort {
  uint16_t port = 0;
  bool router = false;
  PortRole role = PortRole::kPrimary;  // if `router`
  friend bool operator==(const ListenerPort&, const ListenerPort&) = default;
};

struct LiveSettings {
  LiveDirectives directives;
  std::map<std::string, LiveUser> users;
  bool open = false;  // a client that does not log in is the default user

  std::vector<std::string> node_passwords;  // of the nodes' own user; this node logs in with the first
  bool logs_in_as_node = false;
  TlsIdentity nodes;
  BusTls bus = BusTls::kAccepted;
  bool links_tls = false;  // for replication, forwarding and moves

  TlsIdentity clients;
  TlsAuthClients client_certificates = TlsAuthClients::kNo;
  bool refuses_plaintext = false;

  std::map<std::string, ListenerPort> listeners;
  AddressBook addresses;

  friend bool operator==(const LiveSettings&, const LiveSettings&) = default;
};

// Equal settings give equal bytes.
std::string print_live_settings(const LiveSettings& settings);
// An error names the line, and quotes none of its values.
Result<LiveSettings> parse_live_settings(std::string_view text);
// 16 hexadecimal characters.
std::string digest_of(const LiveSettings& settings);

// Empty settings for a node that has none.
const LiveSettings& live_of(const Config& config);
// Whether a running node takes a new value of this directive.
bool is_live_directive(std::string_view name);
// `base` with these settings. An error begins with the directive's name, if one is at fault.
Result<Config> with_live_settings(const Config& base, const LiveSettings& settings);
// `running` with `settings` in place of its own. Directives that the two have in common keep the value of a CONFIG SET,
// and those that only the old ones had go back to `base`.
Result<Config> with_changed_settings(const Config& base, const Config& running, const LiveSettings& settings);

}  // namespace guccho::config
