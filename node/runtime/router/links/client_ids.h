// Client IDs that hold in the whole cluster. A node with a router port counts its clients from a random multiple of
// 2^32, so CLIENT KILL ID hits the same client at whichever node it arrives.
#pragma once

#include <cstdint>

namespace guccho::runtime {

// 0 at a node that started without a router port, and at a server of another kind.
inline uint64_t client_id_prefix(uint64_t id) {
  return id >> 32;
}

// The IDs stay below 2^53, where JavaScript and Lua count exactly.
inline uint64_t first_client_id(uint64_t random) {
  constexpr uint64_t kPrefixes = uint64_t{1} << 20;
  return (1 + random % kPrefixes) << 32;
}

}  // namespace guccho::runtime
