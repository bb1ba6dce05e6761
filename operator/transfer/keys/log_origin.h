// The server that wrote a log. The same JSON command can mean something else there. Pure.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "node/commands/command.h"
#include "operator/transfer/client/connection.h"

namespace guccho::transfer {

enum class LogOrigin : uint8_t { kUnknown, kGuccho, kRedis7, kRedis8, kValkey };

LogOrigin origin_in_info(std::string_view info);
// Returns the origin as it is known after this auxiliary field of an RDB.
LogOrigin origin_after_field(LogOrigin known, std::string_view name, std::string_view value);

// True if the command writes the data of a module that Guccho lacks. Valkey's Bloom filters are such data.
bool writes_foreign_data(LogOrigin origin, Arguments command);
// True if Guccho has no commands that are known to have this one's effect.
bool has_foreign_meaning(LogOrigin origin, const commands::CommandSpec* spec, Arguments command);
// True if the source logs this write only when it has changed something, and its reply tells whether it did so here.
bool must_have_effect(LogOrigin origin, const commands::CommandSpec& spec);
// Returns the commands that have its effect here, or none if it runs as it is. They refer to `command`.
std::vector<std::vector<std::string_view>> translate(LogOrigin origin, const commands::CommandSpec& spec,
                                                     Arguments command);

}  // namespace guccho::transfer
