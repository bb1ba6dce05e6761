// The records and the handlers of this folder. Each handler is explained by its record.
#pragma once

#include "node/commands/command.h"

namespace guccho::commands {

namespace records {
std::span<const CommandSpec> set();
}  // namespace records

namespace handlers {
void sadd(Context& c);
void scard(Context& c);
void sdiff(Context& c);
void sdiffstore(Context& c);
void sinter(Context& c);
void sintercard(Context& c);
void sinterstore(Context& c);
void sismember(Context& c);
void smembers(Context& c);
void smismember(Context& c);
void smove(Context& c);
void spop(Context& c);
void srandmember(Context& c);
void srem(Context& c);
void sscan(Context& c);
void sunion(Context& c);
void sunionstore(Context& c);
}  // namespace handlers

}  // namespace guccho::commands
