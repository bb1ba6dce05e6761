// The LOADCHUNK commands. The header makes the sketch. Each further chunk has bytes of the tables, or the whole tail.
#pragma once

#include "node/commands/context.h"
#include "node/types/sketches/format.h"

namespace guccho::sketches {

inline constexpr int64_t kTailCursor = 0;
inline constexpr int64_t kHeaderCursor = 1;

// The cursor of the chunk that ends at this offset in the tables.
constexpr int64_t cursor_after(uint64_t end) {
  return static_cast<int64_t>(end) + 1;
}

// Both take `key cursor chunk`. The error texts are those of CF.LOADCHUNK in Redis.
void load_chunk(commands::Context& c, const Format& format);
void load_tail_chunk(commands::Context& c, const Format& format);

}  // namespace guccho::sketches
