// The record of a cluster's live settings: the nodes' text, and the operator's own memory of each rotation.
//
// The operator stores a record before any node gets it. So each node has the stored settings or older ones, and a new
// operator goes on from the record alone.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/config/live_settings.h"
#include "operator/model/access.h"
#include "operator/settings/certificates.h"

namespace guccho::ops {

inline constexpr const char* kDefaultLogin = "default";

// The passwords of one user, in clear text.
struct Login {
  std::string generated;                 // the newest that the operator made
  std::string rotated;                   // the last value of guccho.io/rotate-password that was carried out
  std::optional<std::string> published;  // every node takes it, so applications may see it; empty: none is needed
  std::string owner;                     // the RedisUser, if its name is not the user's
  friend bool operator==(const Login&, const Login&) = default;
};

struct SettingsRecord {
  config::LiveSettings live;
  std::map<std::string, Login> logins;
  std::map<std::string, UnixMillis> timers;  // when each running grace time began

  NodeTls default_node_tls = NodeTls::kNone;  // while the spec has neither nodeTLS nor tls
  KeyPair node_authority;                     // the newest
  std::string node_password;
  std::string rotated_authority;  // the last value of guccho.io/rotate-authority that was carried out

  KeyPair client_authority;       // signs the certificate that the operator issues
  KeyPair next_client_authority;  // will do so when applications have had time to learn it
  bool publishes_tls = false;
  std::vector<std::string> published_authorities;

  std::string hash_seed;                // empty: the cluster is older than the directive's effect
  bool isolates_shards = false;         // cluster-require-full-coverage is no, unless the spec sets it
  config::LiveDirectives started_with;  // the directives that need a restart, as all nodes last ran them

  // Whether the login of this name is there, and belongs to that RedisUser.
  bool has_login_of(const RedisUser& user) const;
  friend bool operator==(const SettingsRecord&, const SettingsRecord&) = default;
};

// JSON of all but `live`. No node gets it.
std::string print_memory(const SettingsRecord& record);
Result<SettingsRecord> parse_record(std::string_view live, std::string_view memory);

// One PEM text. It has only certificates, also if an earlier release has stored a private key beside them.
std::string bundle_of(const std::vector<std::string>& authorities);
// "redis://USER:PASSWORD@HOST:PORT", or rediss once applications are to use TLS.
std::string uri_of(const SettingsRecord& record, const std::string& user, std::string_view host, uint16_t port);
std::string escaped_for_uri(std::string_view text);
// "host:port", with brackets for IPv6.
std::string address_text(std::string_view host, uint16_t port);

}  // namespace guccho::ops
