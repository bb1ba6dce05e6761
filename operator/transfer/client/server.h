// A RESP server as a user names it: its address, and how to log in there.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/base/result.h"
#include "node/net/tls_files.h"

namespace guccho::transfer {

struct Address {
  std::string host;
  uint16_t port = 0;
  // "host:port", with brackets for IPv6.
  std::string str() const;
  friend bool operator==(const Address&, const Address&) = default;
};

using net::TlsFiles;

struct Server {
  Address address;
  std::string user;  // empty: the default user
  std::string password;
  std::optional<TlsFiles> tls;
  // Of a cluster's member: its certificate may have one of these names instead of its address.
  std::string announced_name = {};
  std::string cluster_name = {};
};

// "redis://[[USER]:PASSWORD@]HOST[:PORT]", the same with rediss, or "HOST[:PORT]". An error never quotes the password.
Result<Server> parse_server(std::string_view uri);

}  // namespace guccho::transfer
