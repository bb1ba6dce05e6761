// SENTINEL, which the router port and the Sentinel port answer. See docs/sentinel.md.
//
// A *guest* is such a client that has not logged in as a user. It stays unauthenticated, may send only commands with
// the trait kForSentinelClients, and gets no published message.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/cluster/view.h"
#include "node/commands/command.h"
#include "node/commands/connection/sentinel_map.h"
#include "node/commands/session.h"
#include "node/config/config.h"

namespace guccho::commands {

bool is_sentinel_password(const config::Config& config, std::string_view password);
bool is_sentinel_guest(const Session& session, const config::Config& config);
bool may_guest_send(const Session& session, const CommandSpec& spec, std::span<const std::string_view> args);

std::vector<std::string_view> primary_names(const config::Config& config);
std::span<const MemberPorts> members_known_to(const Session& session);

// For the router port: the message +switch-master, which names this node. Empty unless the client waits for such a
// message.
std::string switch_message(const Session& session, const config::Config& config, const cluster::View& view);

}  // namespace guccho::commands
