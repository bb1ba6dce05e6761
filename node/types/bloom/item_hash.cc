// MurmurHash2 in its forms of 32 and 64 bits. Only filters of early Redis modules use the first.
#include "node/types/bloom/item_hash.h"

#include <bit>

#include "node/base/copy.h"

namespace guccho::bloom {
namespace {

static_assert(std::endian::native == std::endian::little);

constexpr uint64_t kWideFactor = 0xc6a4a7935bd1e995;
constexpr uint32_t kNarrowFactor = 0x5bd1e995;
constexpr uint32_t kNarrowSeed = 0x9747b28c;

template <class Word>
Word take_word(std::string_view& bytes) {
  Word word = 0;
  copy_bytes({bytes.begin(), sizeof word}, &word);
  bytes.remove_prefix(sizeof word);
  return word;
}

template <class Word>
Word last_bytes_as_word(std::string_view bytes) {
  Word word = 0;
  for (size_t i = 0; i < bytes.size(); ++i) word |= Word{static_cast<uint8_t>(bytes[i])} << (8 * i);
  return word;
}

uint64_t wide_hash(std::string_view bytes, uint64_t seed) {
  const auto fold = [](uint64_t value) { return value ^ (value >> 47); };
  uint64_t hash = seed ^ (bytes.size() * kWideFactor);
  while (bytes.size() >= sizeof hash)
    hash = (hash ^ (fold(take_word<uint64_t>(bytes) * kWideFactor) * kWideFactor)) * kWideFactor;
  if (!bytes.empty()) hash = (hash ^ last_bytes_as_word<uint64_t>(bytes)) * kWideFactor;
  return fold(fold(hash) * kWideFactor);
}

uint32_t narrow_hash(std::string_view bytes, uint32_t seed) {
  const auto fold = [](uint32_t value, int shift) { return value ^ (value >> shift); };
  uint32_t hash = seed ^ static_cast<uint32_t>(bytes.size());
  while (bytes.size() >= sizeof hash)
    hash = (hash * kNarrowFactor) ^ (fold(take_word<uint32_t>(bytes) * kNarrowFactor, 24) * kNarrowFactor);
  if (!bytes.empty()) hash = (hash ^ last_bytes_as_word<uint32_t>(bytes)) * kNarrowFactor;
  return fold(fold(hash, 13) * kNarrowFactor, 15);
}

}  // namespace

ItemHash ItemHash::of(std::string_view item, Rules rules) {
  if (rules.has(Rules::kWideHash)) {
    const uint64_t first = wide_hash(item, kWideFactor);
    return {first, wide_hash(item, first)};
  }
  const uint32_t first = narrow_hash(item, kNarrowSeed);
  return {first, narrow_hash(item, first)};
}

}  // namespace guccho::bloom
