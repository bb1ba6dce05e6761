// What a user names for TLS to any server.
#pragma once

#include <string>

namespace guccho::net {

// Files in PEM. They are read for each connection, so renewed ones count.
struct TlsFiles {
  std::string authorities;  // empty: the system's
  std::string certificate;  // empty: none is shown
  std::string key;
  std::string server_name;  // empty: the server's host
};

}  // namespace guccho::net
