// The Sentinel port's own commands, INFO, ROLE and events.
#pragma once

#include <span>
#include <string>

#include "node/commands/connection/sentinel_map.h"
#include "node/commands/context.h"

namespace guccho::commands {

// Any other command is unknown there.
bool is_served_by_sentinel(const CommandSpec& spec);
void reply_info_of_sentinel(Context& c);
void reply_role_of_sentinel(Context& c);

// The messages that tell a subscriber how `members` differ from the session's. Empty: it needs none.
std::string sentinel_events(const Session& session, const config::Config& config, const cluster::View& view,
                            std::span<const MemberPorts> members);

}  // namespace guccho::commands
