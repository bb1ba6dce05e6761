// Each kernel is written once, with the compiler's vector types, and is inlined into one function for each instruction
// set. Unlike `target_clones`, a table lets tests call every version.
#include "node/types/string/byte_kernels.h"

#include <array>
#include <bit>
#include <cstring>

namespace guccho::store {
namespace kernels {
namespace {

using Bytes16 = uint8_t __attribute__((vector_size(16)));
using Words4 = uint32_t __attribute__((vector_size(16)));
using Longs4 = uint64_t __attribute__((vector_size(32)));

constexpr size_t kPackedBytes = 12;  // of 16 registers

[[gnu::always_inline]] inline uint64_t word_at(const char* at) {
  uint64_t word = 0;
  std::memcpy(&word, at, sizeof word);
  return word;
}

[[gnu::always_inline]] inline uint64_t count_ones(std::string_view bytes) {
  const auto ones_at = [](const char* at) { return static_cast<uint64_t>(__builtin_popcountll(word_at(at))); };
  uint64_t even = 0;
  uint64_t odd = 0;
  size_t at = 0;
  for (; at + 32 <= bytes.size(); at += 32) {
    even += ones_at(&bytes[at]) + ones_at(&bytes[at + 8]);
    odd += ones_at(&bytes[at + 16]) + ones_at(&bytes[at + 24]);
  }
  for (; at < bytes.size(); ++at) odd += static_cast<uint64_t>(__builtin_popcount(static_cast<uint8_t>(bytes[at])));
  return even + odd;
}

[[gnu::always_inline]] inline size_t count_leading(std::string_view bytes, uint8_t byte) {
  const uint64_t repeated = byte * uint64_t{0x0101010101010101};
  std::array<Longs4, 4> block{};
  size_t at = 0;
  for (; at + sizeof block <= bytes.size(); at += sizeof block) {
    Longs4 others{};
#pragma GCC unroll 4
    for (size_t i = 0; i < block.size(); ++i) {
      std::memcpy(&block[i], &bytes[at + (i * sizeof(Longs4))], sizeof(Longs4));
      others |= block[i] ^ repeated;
    }
    if ((others[0] | others[1] | others[2] | others[3]) != 0) break;
  }
  while (at < bytes.size() && static_cast<uint8_t>(bytes[at]) == byte) ++at;
  return at;
}

template <BitMerge How, class Value>
[[gnu::always_inline]] inline void merge_one(char* result, const char* source) {
  Value old{};
  Value other{};
  std::memcpy(&old, result, sizeof old);
  std::memcpy(&other, source, sizeof other);
  if constexpr (How == BitMerge::kAnd) old &= other;
  if constexpr (How == BitMerge::kOr) old |= other;
  if constexpr (How == BitMerge::kXor) old ^= other;
  if constexpr (How == BitMerge::kClear) old ^= old & other;
  if constexpr (How == BitMerge::kSelect) old = other ^ (old & other);
  std::memcpy(result, &old, sizeof old);
}

template <BitMerge How>
[[gnu::always_inline]] inline void merge_all(std::span<char> result, std::string_view source) {
  size_t at = 0;
  for (; at + sizeof(Longs4) <= result.size(); at += sizeof(Longs4)) merge_one<How, Longs4>(&result[at], &source[at]);
  for (; at < result.size(); ++at) merge_one<How, uint8_t>(&result[at], &source[at]);
}

[[gnu::always_inline]] inline void merge(BitMerge how, std::span<char> result, std::string_view source) {
  switch (how) {
    case BitMerge::kAnd:
      return merge_all<BitMerge::kAnd>(result, source);
    case BitMerge::kOr:
      return merge_all<BitMerge::kOr>(result, source);
    case BitMerge::kXor:
      return merge_all<BitMerge::kXor>(result, source);
    case BitMerge::kClear:
      return merge_all<BitMerge::kClear>(result, source);
    case BitMerge::kSelect:
      return merge_all<BitMerge::kSelect>(result, source);
  }
}

// Three bytes hold four registers, which become the four bytes of one word.
[[gnu::always_inline]] inline void raise_to_packed(std::span<uint8_t> registers, std::string_view packed) {
  for (size_t group = 0; group < registers.size() / sizeof(Bytes16); ++group) {
    const char* from = &packed[group * kPackedBytes];
    const uint64_t low = word_at(from);
    const auto high = static_cast<uint32_t>(word_at(from + 4) >> 32);
    const auto in =
        std::bit_cast<Bytes16>(Words4{static_cast<uint32_t>(low), static_cast<uint32_t>(low >> 32), high, 0});
    const auto words =
        std::bit_cast<Words4>(__builtin_shufflevector(in, in, 0, 1, 2, 2, 3, 4, 5, 5, 6, 7, 8, 8, 9, 10, 11, 11));
    const auto values = std::bit_cast<Bytes16>((words & 0x3f) | ((words << 2) & 0x3f00) | ((words << 4) & 0x3f0000) |
                                               ((words << 6) & 0x3f000000));
    Bytes16 old{};
    std::memcpy(&old, &registers[group * sizeof old], sizeof old);
    old = old > values ? old : values;
    std::memcpy(&registers[group * sizeof old], &old, sizeof old);
  }
}

[[gnu::always_inline]] inline void pack(std::span<const uint8_t> registers, std::span<char> packed) {
  for (size_t group = 0; group < registers.size() / sizeof(Words4); ++group) {
    Words4 words{};
    std::memcpy(&words, &registers[group * sizeof words], sizeof words);
    const auto spread = std::bit_cast<Bytes16>((words & 0x3f) | ((words >> 2) & 0xfc0) | ((words >> 4) & 0x3f000) |
                                               ((words >> 6) & 0xfc0000));
    const Bytes16 out = __builtin_shufflevector(spread, spread, 0, 1, 2, 4, 5, 6, 8, 9, 10, 12, 13, 14, 3, 3, 3, 3);
    std::memcpy(&packed[group * kPackedBytes], &out, kPackedBytes);
  }
}

template <auto Kernel>
struct Compiled;
template <class Return, class... Arguments, Return (*Kernel)(Arguments...)>
struct Compiled<Kernel> {
  [[gnu::flatten]] static Return for_any(Arguments... arguments) { return Kernel(arguments...); }
#ifdef __x86_64__
  [[gnu::flatten, gnu::target("avx2,popcnt")]] static Return for_avx2(Arguments... arguments) {
    return Kernel(arguments...);
  }
#endif
};

constexpr std::array kAll = {
#ifdef __x86_64__
    ByteKernels{"AVX2", Compiled<count_ones>::for_avx2, Compiled<count_leading>::for_avx2, Compiled<merge>::for_avx2,
                Compiled<raise_to_packed>::for_avx2, Compiled<pack>::for_avx2},
#endif
    ByteKernels{"baseline", Compiled<count_ones>::for_any, Compiled<count_leading>::for_any, Compiled<merge>::for_any,
                Compiled<raise_to_packed>::for_any, Compiled<pack>::for_any}};

}  // namespace
}  // namespace kernels

std::span<const ByteKernels> supported_byte_kernels() {
#ifdef __x86_64__
  if (!__builtin_cpu_supports("avx2") || !__builtin_cpu_supports("popcnt")) return std::span(kernels::kAll).subspan(1);
#endif
  return kernels::kAll;
}

}  // namespace guccho::store
