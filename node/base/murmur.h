// Austin Appleby's MurmurHash64A and MurmurHash2, which are in the public domain. The formats of HyperLogLogs, filters
// and sketches depend on them.
#pragma once

#include <bit>
#include <cstdint>
#include <string_view>

#include "node/base/copy.h"

namespace guccho {

inline constexpr uint64_t kMurmurFactor = 0xc6a4a7935bd1e995;

inline uint64_t murmur_hash_64a(std::string_view bytes, uint64_t seed) {
  static_assert(std::endian::native == std::endian::little);
  const auto fold = [](uint64_t value) { return value ^ (value >> 47); };
  uint64_t hash = seed ^ (bytes.size() * kMurmurFactor);
  for (; bytes.size() >= sizeof hash; bytes.remove_prefix(sizeof hash)) {
    uint64_t word = 0;
    copy_bytes({bytes.begin(), sizeof word}, &word);
    hash = (hash ^ (fold(word * kMurmurFactor) * kMurmurFactor)) * kMurmurFactor;
  }
  if (!bytes.empty()) {
    uint64_t tail = 0;
    for (size_t i = 0; i < bytes.size(); ++i) tail |= uint64_t{static_cast<uint8_t>(bytes[i])} << (8 * i);
    hash = (hash ^ tail) * kMurmurFactor;
  }
  return fold(fold(hash) * kMurmurFactor);
}

inline uint32_t murmur_hash_2(std::string_view bytes, uint32_t seed) {
  constexpr uint32_t kFactor = 0x5bd1e995;
  const auto fold = [](uint32_t value, int shift) { return value ^ (value >> shift); };
  uint32_t hash = seed ^ static_cast<uint32_t>(bytes.size());
  for (; bytes.size() >= sizeof hash; bytes.remove_prefix(sizeof hash)) {
    uint32_t word = 0;
    copy_bytes({bytes.begin(), sizeof word}, &word);
    hash = (hash * kFactor) ^ (fold(word * kFactor, 24) * kFactor);
  }
  if (!bytes.empty()) {
    uint32_t tail = 0;
    for (size_t i = 0; i < bytes.size(); ++i) tail |= uint32_t{static_cast<uint8_t>(bytes[i])} << (8 * i);
    hash = (hash ^ tail) * kFactor;
  }
  return fold(fold(hash, 13) * kFactor, 15);
}

}  // namespace guccho
