// The records and the handlers of this folder. Each handler is explained by its record.
#pragma once

#include "node/commands/command.h"

namespace guccho::commands {

namespace records {
std::span<const CommandSpec> list();
std::span<const CommandSpec> sort();
}  // namespace records

bool sort_reaches_beyond_slot(std::span<const std::string_view> args);

namespace handlers {
void blmove(Context& c);
void blmpop(Context& c);
void blpop(Context& c);
void brpop(Context& c);
void brpoplpush(Context& c);
void lindex(Context& c);
void linsert(Context& c);
void llen(Context& c);
void lmove(Context& c);
void lmovem(Context& c);
void lmpop(Context& c);
void lpop(Context& c);
void lpos(Context& c);
void lpush(Context& c);
void lpushx(Context& c);
void lrange(Context& c);
void lrem(Context& c);
void lset(Context& c);
void ltrim(Context& c);
void rpop(Context& c);
void rpoplpush(Context& c);
void rpush(Context& c);
void rpushx(Context& c);
void sort(Context& c);
void sort_ro(Context& c);
}  // namespace handlers

}  // namespace guccho::commands
