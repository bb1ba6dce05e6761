// A run of a big container's elements.
#pragma once

#include <cstdint>
#include <string_view>

namespace guccho::json {

// It keeps its address for life. Only `bytes` moves.
struct Chunk {
  // A longer element lies alone in its chunk, and a longer array or object gets chunks of its own.
  static constexpr size_t kMostBytes = 1024;
  static constexpr uint32_t kMostElements = 128;

  std::string_view elements() const { return {bytes, size}; }

  char* bytes = nullptr;
  uint32_t size = 0;
  uint32_t count = 0;
  uint64_t walk_number = 0;  // see TreeMemory

  // The container computes these when it needs them.
  uint32_t index = 0;  // among the container's chunks
  uint32_t first = 0;  // the position of the chunk's first element
};

}  // namespace guccho::json
