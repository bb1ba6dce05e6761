// The router port answers clients of Sentinel with its own address. See docs/sentinel.md.
//
// A *guest* is such a client that has not logged in as a user. It stays unauthenticated, may send only commands with
// the trait kForSentinelClients, and gets no published message.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "node/cluster/view.h"
#include "node/commands/command.h"
#include "node/commands/session.h"
#include "node/config/config.h"

namespace guccho::commands {

bool is_sentinel_password(const config::Config& config, std::string_view password);
bool is_sentinel_guest(const Session& session, const config::Config& config);
bool may_guest_send(const CommandSpec& spec, std::span<const std::string_view> args);

// The message +switch-master, which names this node. Empty unless the client waits for such a message.
std::string switch_message(const Session& session, const config::Config& config, const cluster::View& view);

}  // namespace guccho::commands
