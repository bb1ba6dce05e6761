// The hash of keys: XXH3, inlined from its header.
#include "node/store/key.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "node/store/name_hash.h"

namespace guccho::store {
namespace {

uint64_t g_hash_seed = 0;

}  // namespace

void set_hash_seed(uint64_t seed) {
  g_hash_seed = seed;
}

uint64_t hash_bytes(std::string_view bytes) noexcept {
  return XXH3_64bits_withSeed(bytes.data(), bytes.size(), g_hash_seed);
}

}  // namespace guccho::store
