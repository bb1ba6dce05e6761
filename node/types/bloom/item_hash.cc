// Chooses between the hashes of 64 and 32 bits. Only filters of early Redis modules use the one of 32 bits.
#include "node/types/bloom/item_hash.h"

#include "node/base/murmur.h"

namespace guccho::bloom {
namespace {

uint32_t murmur_hash_2(std::string_view bytes, uint32_t seed) {
  constexpr uint32_t kFactor = 0x5bd1e995;
  const auto fold = [](uint32_t value, int shift) { return value ^ (value >> shift); };
  uint32_t hash = seed ^ static_cast<uint32_t>(bytes.size());
  while (!bytes.empty()) {
    const std::string_view piece = bytes.substr(0, sizeof hash);
    uint32_t word = 0;
    copy_bytes(piece, &word);
    const bool is_whole = piece.size() == sizeof word;
    hash = is_whole ? (hash * kFactor) ^ (fold(word * kFactor, 24) * kFactor) : (hash ^ word) * kFactor;
    bytes.remove_prefix(piece.size());
  }
  return fold(fold(hash, 13) * kFactor, 15);
}

}  // namespace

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
