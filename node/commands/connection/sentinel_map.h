// The addresses that a client of Sentinel is told. Pure. See docs/sentinel.md.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "node/cluster/view.h"
#include "node/commands/session.h"
#include "node/config/config.h"

namespace guccho::commands {

// A port of 0 is off.
struct MemberPorts {
  int64_t started = 0;  // by the member's own clock, so all nodes sort the members alike
  NodeId node = {};
  std::string ip = {};
  std::string hostname = {};
  uint16_t router = 0;
  uint16_t reader = 0;
  uint16_t sentinel = 0;

  friend auto operator<=>(const MemberPorts&, const MemberPorts&) = default;
};

struct ToldAddress {
  std::string host;
  uint16_t port = 0;
  NodeId node = {};

  std::string str() const { return host + ":" + std::to_string(port); }
  friend bool operator==(const ToldAddress&, const ToldAddress&) = default;
};

struct SentinelMap {
  ToldAddress primary;
  std::vector<ToldAddress> replicas = {};
  std::vector<ToldAddress> sentinels = {};
  size_t other_sentinels = 0;
  bool is_shared = false;  // the primary's address leads to any node
};

// `members`: those that answer, in their order. Only the Sentinel port uses them.
SentinelMap map_for(const Session& session, const config::Config& config, const cluster::View& view,
                    std::span<const MemberPorts> members);
// The router port at the address by which the client has come.
ToldAddress own_router_address(const Session& session, const config::Config& config, const cluster::View& view);

}  // namespace guccho::commands
