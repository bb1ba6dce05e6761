// The listening sockets for clients: each deals the connections of the accepting thread out to the workers in turn.
#pragma once

#include <cstdint>
#include <optional>

#include "node/base/port_role.h"
#include "node/config/config.h"
#include "node/net/acceptor.h"

namespace guccho::runtime {

class NodeState;

// The last two are the listeners of the live settings.
enum class PortKind : uint8_t { kCluster, kClusterTls, kRouter, kUnix, kOutsideCluster, kOutsideRouter };

struct PortUse {
  PortKind kind;
  PortRole role = PortRole::kPrimary;
  friend bool operator==(const PortUse&, const PortUse&) = default;
};

class Listener final : public net::Acceptor {
 public:
  // Takes the listening descriptor; start() registers it.
  Listener(NodeState& node, int fd, PortUse kind, uint16_t outside_port = 0);
  PortUse kind() const { return kind_; }
  uint16_t outside_port() const { return outside_port_; }

 private:
  void accepted(const net::Accepted& peer) override;
  void drained() override { are_options_inherited_ = keepalive_.has_value(); }
  void set_options(int fd, config::Seconds keepalive);
  void refuse(int fd, const char* text);

  NodeState& node_;
  PortUse kind_;
  uint16_t outside_port_;
  uint16_t next_worker_ = 0;
  std::optional<config::Seconds> keepalive_;  // of the listening socket
  bool are_options_inherited_ = false;        // by each connection that waits
};

}  // namespace guccho::runtime
