// Says which server and which version a member runs, according to the headers of its bus messages.
#pragma once

#include <cstdint>
#include <string>

#include "node/bus/message.h"

namespace guccho::cluster {

struct PeerVersion {
  enum class Server : uint8_t {
    kUnknown,  // the member has sent nothing since this process started
    kRedis,    // or Valkey before 8.0, whose messages are the same
    kValkey,
    kGuccho,
  };

  Server server = Server::kUnknown;
  bus::Release release = {};  // set only for Guccho

  // A member that has sent nothing is neither of these two. So a member that is merely down gets no message that only
  // Guccho knows, and does not make the cluster fall back to the weaker protocols of Redis.
  bool is_guccho() const { return server == Server::kGuccho; }
  bool is_other_server() const { return server == Server::kRedis || server == Server::kValkey; }
  // It saves the settings that clients make through a router port, and gets those that it has missed.
  bool shares_settings() const { return is_guccho() && release >= bus::Release{.major = 0, .minor = 6}; }
  // It knows `acknowledge auto`, and grants leases.
  bool is_safe_by_default() const { return is_guccho() && release >= bus::Release{.major = 0, .minor = 6}; }

  friend bool operator==(const PeerVersion&, const PeerVersion&) = default;
};

// A node refuses each peer of an earlier release.
inline constexpr bus::Release kOldestPeerRelease{.major = 0, .minor = 5, .patch = 0};

PeerVersion own_version();
PeerVersion sender_version(const bus::Header& header);

std::string print_release(const bus::Release& release);
// Returns a text like "guccho-1.2.3", or "redis", "valkey" or "unknown".
std::string print_version(const PeerVersion& version);

}  // namespace guccho::cluster
