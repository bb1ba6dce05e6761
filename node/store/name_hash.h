// The seed of all hashes of keys, fields and members, and the same hash for the standard containers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "node/store/key.h"

namespace guccho::store {

// Call it before anything is hashed, and before there are threads. The default of 0 is XXH3's fixed seed.
void set_hash_seed(uint64_t seed);

// For containers of names that clients choose. It is not noexcept, so that libstdc++ stores each hash.
struct NameHash {
  using is_transparent = void;  // NOLINT(readability-identifier-naming): the standard's name
  size_t operator()(std::string_view name) const { return hash_bytes(name); }
};

}  // namespace guccho::store
