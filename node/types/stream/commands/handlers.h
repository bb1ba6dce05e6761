// The records and the handlers of this folder. Each handler is explained by its record.
#pragma once

#include "node/commands/command.h"

namespace guccho::commands {

namespace records {
std::span<const CommandSpec> stream();
}  // namespace records

namespace handlers {
void xack(Context& c);
void xackdel(Context& c);
void xadd(Context& c);
void xautoclaim(Context& c);
void xclaim(Context& c);
void xdel(Context& c);
void xdelex(Context& c);
void xgroup_create(Context& c);
void xgroup_createconsumer(Context& c);
void xgroup_delconsumer(Context& c);
void xgroup_destroy(Context& c);
void xgroup_help(Context& c);
void xgroup_setid(Context& c);
void xinfo_consumers(Context& c);
void xinfo_groups(Context& c);
void xinfo_help(Context& c);
void xinfo_stream(Context& c);
void xlen(Context& c);
void xpending(Context& c);
void xrange(Context& c);
void xread(Context& c);
void xreadgroup(Context& c);
void xrevrange(Context& c);
void xsetid(Context& c);
void xtrim(Context& c);
}  // namespace handlers

}  // namespace guccho::commands
