// The keys with which nodes prove to each other that they may use the bus.
//
// A key is the bus's secret, or the password hash of an administrator: a user who may run CLUSTER MEET. Under the
// operator there is no secret, since the password of the nodes' own user does its job.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/net/psk.h"
#include "node/runtime/worker/node_state.h"

namespace guccho::runtime {

bool uses_bus_secret(const config::Config& config);
std::optional<settings::Setting> bus_secret(const NodeState& node);
net::NamedKey key_of_secret(const settings::Setting& secret);

std::vector<std::string> accepted_keys(const NodeState& node, std::string_view name);
// In the order in which this node tries them. `may_lack_password` adds the key that a node without a password accepts.
// That key proves nothing, so it is only for a node that an administrator has let in.
std::vector<net::NamedKey> offered_keys(const NodeState& node, bool may_lack_password);

// The bus takes no plain text.
bool needs_certificates(const config::Config& config);

struct BusProtection {
  std::string_view name;  // as INFO shows it
  size_t members_without_proof = 0;
};
BusProtection bus_protection(const NodeState& node);

}  // namespace guccho::runtime
