// The records and the handlers of this folder. Each handler is explained by its record.
#pragma once

#include "node/commands/command.h"

namespace guccho::commands {

namespace records {
std::span<const CommandSpec> bitmap();
std::span<const CommandSpec> hyperloglog();
std::span<const CommandSpec> string();
}  // namespace records

namespace handlers {
void append(Context& c);
void bitcount(Context& c);
void bitfield(Context& c);
void bitfield_ro(Context& c);
void bitop(Context& c);
void bitpos(Context& c);
void decr(Context& c);
void decrby(Context& c);
void delex(Context& c);
void delifeq(Context& c);
void digest(Context& c);
void get(Context& c);
void getbit(Context& c);
void getdel(Context& c);
void getex(Context& c);
void getrange(Context& c);
void getset(Context& c);
void incr(Context& c);
void incrby(Context& c);
void incrbyfloat(Context& c);
void increx(Context& c);
void lcs(Context& c);
void mget(Context& c);
void mset(Context& c);
void msetex(Context& c);
void msetnx(Context& c);
void pfadd(Context& c);
void pfcount(Context& c);
void pfdebug(Context& c);
void pfmerge(Context& c);
void pfselftest(Context& c);
void psetex(Context& c);
void set(Context& c);
void setbit(Context& c);
void setex(Context& c);
void setnx(Context& c);
void setrange(Context& c);
void strlen(Context& c);
void substr(Context& c);
}  // namespace handlers

}  // namespace guccho::commands
