// The work that a worker's indexes have left, and what they lack.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace guccho::indexer {

struct IndexState {
  bool is_building = false;
  uint64_t visited_keys = 0;  // by all builds so far
  uint64_t vector_backlog = 0;
  std::optional<std::string> lost_index;   // one that gave up for lack of memory, and is not whole again yet
  std::optional<std::string> refused_key;  // a document that there is no memory to index
  // Memory that work() will free, and memory that is kept for indexes that are built again.
  uint64_t retired_bytes = 0;
  uint64_t claimed_bytes = 0;

  friend bool operator==(const IndexState&, const IndexState&) = default;
};

}  // namespace guccho::indexer
