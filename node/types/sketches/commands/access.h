// How the handlers of all sketches find, make and announce their key.
#pragma once

#include "node/commands/context.h"
#include "node/commands/room.h"
#include "node/types/sketches/format.h"

namespace guccho::sketches {

using commands::Context;
using Words = std::span<const std::string_view>;

// Returns false after an error reply.
inline bool check_type(Context& c, const store::Entry* entry, store::Type type, std::string_view error_if_absent) {
  if (entry != nullptr && entry->type() == type) return true;
  entry == nullptr ? c.reply.error(error_if_absent) : c.wrong_type();
  return false;
}

// Returns null after an error reply.
inline const Sketch* read_sketch(Context& c, const store::KeyRef& key, store::Type type,
                                 std::string_view error_if_absent) {
  const store::Entry* entry = c.find_for_read(key);
  return check_type(c, entry, type, error_if_absent) ? &sketch_of(*entry) : nullptr;
}

// Eviction could make no room for a sketch of this size.
inline bool exceeds_maxmemory(const Context& c, uint64_t size) {
  return c.config.maxmemory != 0 && size > c.config.maxmemory && !c.caller.from_primary;
}

// A new sketch takes its pages later, but all of them must fit now. Returns false after an error reply.
inline bool check_room_for_sketch(Context& c, uint64_t size) {
  if (!exceeds_maxmemory(c, size)) return commands::check_room(c, size);
  c.reply.error("OOM the value is larger than 'maxmemory'");
  return false;
}

// As in Redis, a write breaks a WATCH but publishes no keyspace event.
inline void note_change(Context& c) {
  c.changed(c.arg(1), 0, c.spec.name);
}

// Makes the command's first key, which is absent. Returns null after an error reply.
inline store::Entry* create_key(Context& c, const Format& format, const Head& head) {
  if (!check_room_for_sketch(c, format.array_size(head))) return nullptr;
  store::Entry* entry = format.create(c.data(), c.key(1), head);
  c.created(c.arg(1));
  note_change(c);
  return entry;
}

struct Figure {
  std::string_view label;
  uint64_t value;
};

// For the INFO commands. The caller adds `further` pairs.
inline void reply_figures(Context& c, std::initializer_list<Figure> figures, size_t further = 0) {
  c.reply.map(figures.size() + further);
  for (const Figure& figure : figures) {
    c.reply.simple(figure.label);
    c.reply.integer(static_cast<int64_t>(figure.value));
  }
}

// The keys of CMS.MERGE and TDIGEST.MERGE.
inline constexpr commands::KeySpec kMergedKeys[] = {
    {.flags = commands::kKeyRW | commands::kKeyAccess | commands::kKeyUpdate, .index = 1},
    {.flags = commands::kKeyRO | commands::kKeyAccess,
     .index = 2,
     .find = commands::KeySpec::Find::kKeynum,
     .first_key = 1}};

}  // namespace guccho::sketches
