// The handlers of the BF commands, by file. Their replies and error texts are those of Redis' module.
#pragma once

#include <span>

#include "node/commands/context.h"
#include "node/commands/room.h"
#include "node/store/entry.h"

namespace guccho::commands::records {

std::span<const CommandSpec> bloom_filters();

}  // namespace guccho::commands::records

namespace guccho::bloom::handlers {

using commands::Context;

// bloom_add.cc
void add(Context& c);
void insert(Context& c);
void madd(Context& c);
void reserve(Context& c);

// bloom_chunks.cc
void loadchunk(Context& c);
void scandump(Context& c);

// bloom_inspect.cc
void card(Context& c);
void debug(Context& c);
void exists(Context& c);
void info(Context& c);
void mexists(Context& c);

// Returns false after an error reply.
inline bool check_is_filter(Context& c, const store::Entry* entry) {
  if (entry != nullptr && entry->type() == store::Type::kBloom) return true;
  entry == nullptr ? c.reply.error("ERR not found") : c.wrong_type();
  return false;
}

// A new filter takes its pages later, but all of them must fit now. Returns false after an error reply.
inline bool check_room_for_filter(Context& c, uint64_t bytes) {
  return commands::check_fits_maxmemory(c, bytes) && commands::check_room(c, bytes);
}

// As in Redis, a write breaks a WATCH but publishes no keyspace event.
inline void note_change(Context& c) {
  c.changed(c.arg(1), 0, c.spec.name);
}

}  // namespace guccho::bloom::handlers
