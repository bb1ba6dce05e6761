// Chooses between the hashes of 64 and 32 bits. Only filters of early Redis modules use the one of 32 bits.
#include "node/types/bloom/item_hash.h"

#include "node/base/murmur.h"

namespace guccho::bloom {

ItemHash ItemHash::of(std::string_view item, Rules rules) {
  if (rules.has(Rules::kWideHash)) {
    const uint64_t first = murmur_hash_64a(item, kMurmurFactor);
    return {first, murmur_hash_64a(item, first)};
  }
  constexpr uint32_t kSeedOfRedis = 0x9747b28c;
  const uint32_t first = murmur_hash_2(item, kSeedOfRedis);
  return {first, murmur_hash_2(item, first)};
}

}  // namespace guccho::bloom
