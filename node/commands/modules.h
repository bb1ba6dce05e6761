// Redis has JSON as a module, and clients look for it under that name. The directive json-commands shows it.
#pragma once

#include "node/base/version.h"
#include "node/commands/command.h"
#include "node/config/config.h"
#include "node/resp/writer.h"

namespace guccho::commands {

inline constexpr std::string_view kJsonIsOff = "ERR unknown command: the JSON commands need 'json-commands yes'";

// Clients neither see nor run such a command. A primary's stream, a slot move and a restore do run it.
inline bool is_switched_off(const CommandSpec& spec, const config::Config& config) {
  return (spec.categories & kCatJson) != 0 && !config.json_commands;
}

// For MODULE LIST and HELLO.
inline void reply_modules(resp::ReplyWriter& reply, const config::Config& config) {
  reply.array(config.json_commands ? 1 : 0);
  if (!config.json_commands) return;
  reply.map(4);
  reply.bulk("name");
  reply.bulk(kJsonModuleName);
  reply.bulk("ver");
  reply.integer(kJsonModuleVersion);
  reply.bulk("path");
  reply.bulk("");
  reply.bulk("args");
  reply.array(0);
}

}  // namespace guccho::commands
