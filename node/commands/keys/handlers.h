// The records and the handlers of this folder. Each handler is explained by its record.
#pragma once

#include "node/commands/command.h"

namespace guccho::commands {

namespace records {
std::span<const CommandSpec> databases();
std::span<const CommandSpec> generic();
std::span<const CommandSpec> migrate();
}  // namespace records

namespace handlers {
void clusterscan(Context& c);
void copy(Context& c);
void dbsize(Context& c);
void del(Context& c);
void dump(Context& c);
void exists(Context& c);
void expire(Context& c);
void expireat(Context& c);
void expiretime(Context& c);
void flushall(Context& c);
void flushdb(Context& c);
void keys(Context& c);
void migrate(Context& c);
void move(Context& c);
void object_encoding(Context& c);
void object_freq(Context& c);
void object_help(Context& c);
void object_idletime(Context& c);
void object_refcount(Context& c);
void persist(Context& c);
void pexpire(Context& c);
void pexpireat(Context& c);
void pexpiretime(Context& c);
void pttl(Context& c);
void randomkey(Context& c);
void rename(Context& c);
void renamenx(Context& c);
void restore(Context& c);
void restore_asking(Context& c);
void scan(Context& c);
void select(Context& c);
void swapdb(Context& c);
void touch(Context& c);
void ttl(Context& c);
void type(Context& c);
void unlink(Context& c);
void wait(Context& c);
void waitaof(Context& c);
}  // namespace handlers

}  // namespace guccho::commands
