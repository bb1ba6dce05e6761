// Highway compiles this file once for each instruction set.
#include "node/base/byte_kernels.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <utility>

#include "node/base/crc.h"
#include "node/base/prefetch.h"

// Each further target would take seconds to compile. AVX3_DL is the AVX-512 that counts bits in one instruction.
#define HWY_WANT_AVX3_DL
#define HWY_DISABLED_TARGETS (~(HWY_AVX3_DL | HWY_AVX2 | HWY_BASELINE_TARGETS))
#define HWY_TARGET_INCLUDE "node/base/byte_kernels.cc"
#include <hwy/foreach_target.h>
#include <hwy/highway.h>

HWY_BEFORE_NAMESPACE();
namespace guccho::HWY_NAMESPACE {
namespace {

namespace hn = hwy::HWY_NAMESPACE;

// Highway gives the better targets the lower numbers. Only the count of bits gains from more than 32 lanes.
constexpr hn::FixedTag<uint8_t, HWY_TARGET <= HWY_AVX2 ? 32 : 16> kBytes;
constexpr size_t kLanes = hn::MaxLanes(kBytes);
using Bytes = hn::Vec<decltype(kBytes)>;
constexpr hn::Full128<uint8_t> kBytes16;
constexpr hn::Repartition<uint32_t, decltype(kBytes)> kWords;
constexpr size_t kPackedBytes = 12;  // of 16 registers

template <class Tag = decltype(kBytes)>
HWY_INLINE hn::Vec<Tag> load(const char* at, Tag tag = {}) {
  return hn::LoadU(tag, reinterpret_cast<const uint8_t*>(at));
}

// ---- bitmaps ----

uint64_t count_ones(std::string_view bytes) {
  // The processor's own prefetcher stops at the end of each page.
  constexpr size_t kCacheLine = 64;
  constexpr size_t kPrefetchDistance = 2048;
  const hn::ScalableTag<uint8_t> widest;
  const hn::Repartition<uint64_t, decltype(widest)> longs;
  const size_t lanes = hn::Lanes(widest);
  auto sums = hn::Zero(longs);
  size_t at = 0;
  const auto ones_at = [&](size_t index)
                           HWY_ATTR { return hn::PopulationCount(load(&bytes[at + (index * lanes)], widest)); };
  for (; at + (4 * lanes) <= bytes.size(); at += 4 * lanes) {
    for (size_t line = 0; line < 4 * lanes; line += kCacheLine)
      prefetch(&bytes[std::min(at + line + kPrefetchDistance, bytes.size() - 1)]);
    sums = hn::Add(sums, hn::SumsOf8(hn::Add(hn::Add(ones_at(0), ones_at(1)), hn::Add(ones_at(2), ones_at(3)))));
  }
  for (; at + lanes <= bytes.size(); at += lanes) sums = hn::Add(sums, hn::SumsOf8(ones_at(0)));
  uint64_t count = hn::GetLane(hn::SumOfLanes(longs, sums));
  for (; at < bytes.size(); ++at) count += static_cast<uint64_t>(__builtin_popcount(static_cast<uint8_t>(bytes[at])));
  return count;
}

size_t count_leading(std::string_view bytes, uint8_t byte) {
  const Bytes repeated = hn::Set(kBytes, byte);
  size_t at = 0;
  for (; at + (2 * kLanes) <= bytes.size(); at += 2 * kLanes) {
    const auto same = hn::And(hn::Eq(load(&bytes[at]), repeated), hn::Eq(load(&bytes[at + kLanes]), repeated));
    if (!hn::AllTrue(kBytes, same)) break;
  }
  while (at < bytes.size() && static_cast<uint8_t>(bytes[at]) == byte) ++at;
  return at;
}

// Returns how many bytes it has merged: whole vectors.
template <BitMerge How, class Tag>
HWY_INLINE size_t merge_vectors(Tag tag, char* result, std::string_view first, const char* second) {
  size_t at = 0;
  for (; at + hn::Lanes(tag) <= first.size(); at += hn::Lanes(tag)) {
    auto a = load(&first[at], tag);
    const auto b = load(second + at, tag);
    if constexpr (How == BitMerge::kAnd) a = hn::And(a, b);
    if constexpr (How == BitMerge::kOr) a = hn::Or(a, b);
    if constexpr (How == BitMerge::kXor) a = hn::Xor(a, b);
    if constexpr (How == BitMerge::kClear) a = hn::AndNot(b, a);
    if constexpr (How == BitMerge::kSelect) a = hn::AndNot(a, b);
    hn::StoreU(a, tag, reinterpret_cast<uint8_t*>(result + at));
  }
  return at;
}

template <BitMerge How>
void merge_all(char* result, std::string_view first, const char* second) {
  const size_t done = merge_vectors<How>(kBytes, result, first, second);
  merge_vectors<How>(hn::CappedTag<uint8_t, 1>(), result + done, first.substr(done), second + done);
}

void merge(BitMerge how, char* result, std::string_view first, const char* second) {
  using enum BitMerge;
  constexpr std::array kByOperation = {merge_all<kAnd>, merge_all<kOr>, merge_all<kXor>, merge_all<kClear>,
                                       merge_all<kSelect>};
  kByOperation[static_cast<size_t>(how)](result, first, second);
}

// ---- searches ----

// Only the places that have the text's first byte and its last two are compared whole. Names mostly differ at the end.
size_t find(std::string_view bytes, std::string_view text) {
  const size_t last = text.size() - 1;
  if (bytes.size() < last + kLanes) return bytes.find(text);
  const Bytes first_byte = hn::Set(kBytes, static_cast<uint8_t>(text.front()));
  const Bytes before_last_byte = hn::Set(kBytes, static_cast<uint8_t>(text[last - 1]));
  const Bytes last_byte = hn::Set(kBytes, static_cast<uint8_t>(text.back()));
  const size_t last_start = bytes.size() - last - kLanes;
  const auto candidates_at = [&](const char* from) HWY_ATTR {
    const auto ends = hn::And(hn::Eq(load(from + last - 1), before_last_byte), hn::Eq(load(from + last), last_byte));
    return hn::And(hn::Eq(load(from), first_byte), ends);
  };
  // The last vector overlaps the one before it.
  for (size_t at = 0;; at = std::min(at + kLanes, last_start)) {
    while (at + (2 * kLanes) <= last_start &&
           hn::AllFalse(kBytes, hn::Or(candidates_at(&bytes[at]), candidates_at(&bytes[at + kLanes])))) {
      at += 2 * kLanes;
    }
    const char* const from = &bytes[at];
    if (const auto candidates = candidates_at(from); !hn::AllFalse(kBytes, candidates)) {
      uint64_t bits = 0;
      hn::StoreMaskBits(kBytes, candidates, reinterpret_cast<uint8_t*>(&bits));
      for (; bits != 0; bits &= bits - 1) {
        const auto lane = static_cast<size_t>(std::countr_zero(bits));
        if (std::memcmp(from + lane, text.data(), text.size()) == 0) return at + lane;
      }
    }
    if (at == last_start) return std::string_view::npos;
  }
}

// ---- HyperLogLogs: three bytes hold four registers, which become the four bytes of one word ----

template <int Shift, class Words>
HWY_INLINE Words move_register(Words words, uint32_t mask) {
  const Words moved =
      Shift >= 0 ? hn::ShiftLeft<std::max(Shift, 0)>(words) : hn::ShiftRight<std::max(-Shift, 0)>(words);
  return hn::And(moved, hn::Set(kWords, mask));
}

// Each block of 16 bytes in a vector has one group of packed registers at its beginning. Both functions touch the four
// bytes behind the last group.
HWY_INLINE Bytes load_groups(const char* at) {
#if HWY_TARGET <= HWY_AVX2
  return hn::Combine(kBytes, load(at + kPackedBytes, kBytes16), load(at, kBytes16));
#else
  return load(at);
#endif
}

HWY_INLINE void store_groups(Bytes groups, char* at) {
  auto* const to = reinterpret_cast<uint8_t*>(at);
#if HWY_TARGET <= HWY_AVX2
  hn::StoreU(hn::LowerHalf(groups), kBytes16, to);
  hn::StoreU(hn::UpperHalf(kBytes16, groups), kBytes16, to + kPackedBytes);
#else
  hn::StoreU(groups, kBytes, to);
#endif
}

HWY_INLINE void raise_vector(uint8_t* registers, const char* packed) {
  alignas(16) static constexpr std::array<uint8_t, 16> kSpread = {0, 1, 2, 2, 3, 4, 5, 5, 6, 7, 8, 8, 9, 10, 11, 11};
  const auto words =
      hn::BitCast(kWords, hn::TableLookupBytes(load_groups(packed), hn::LoadDup128(kBytes, kSpread.data())));
  const auto values = hn::Or(hn::Or(move_register<0>(words, 0x3f), move_register<2>(words, 0x3f00)),
                             hn::Or(move_register<4>(words, 0x3f0000), move_register<6>(words, 0x3f000000)));
  hn::StoreU(hn::Max(hn::LoadU(kBytes, registers), hn::BitCast(kBytes, values)), kBytes, registers);
}

HWY_INLINE void pack_vector(const uint8_t* registers, char* packed) {
  alignas(16) static constexpr std::array<uint8_t, 16> kGather = {0, 1, 2, 4, 5, 6, 8, 9, 10, 12, 13, 14, 3, 3, 3, 3};
  const auto words = hn::BitCast(kWords, hn::LoadU(kBytes, registers));
  const auto spread = hn::Or(hn::Or(move_register<0>(words, 0x3f), move_register<-2>(words, 0xfc0)),
                             hn::Or(move_register<-4>(words, 0x3f000), move_register<-6>(words, 0xfc0000)));
  store_groups(hn::TableLookupBytes(hn::BitCast(kBytes, spread), hn::LoadDup128(kBytes, kGather.data())), packed);
}

constexpr size_t packed_size(size_t registers) {
  return registers / 16 * kPackedBytes;
}

void raise_to_packed(std::span<uint8_t> registers, std::string_view packed) {
  if (registers.empty()) return;
  const size_t last = registers.size() - kLanes;
  const char* from = packed.data();
  for (size_t at = 0; at < last; at += kLanes, from += packed_size(kLanes)) raise_vector(&registers[at], from);
  std::array<char, kLanes> padded{};
  std::memcpy(padded.data(), from, packed_size(kLanes));
  raise_vector(&registers[last], padded.data());
}

void pack(std::span<const uint8_t> registers, std::span<char> packed) {
  if (registers.empty()) return;
  const size_t last = registers.size() - kLanes;
  char* to = packed.data();
  for (size_t at = 0; at < last; at += kLanes, to += packed_size(kLanes)) pack_vector(&registers[at], to);
  std::array<char, kLanes> padded{};
  pack_vector(&registers[last], padded.data());
  std::memcpy(to, padded.data(), packed_size(kLanes));
}

// Registers have few different values, so a comparison with each of them costs less than an increment for each
// register.
void count_values(std::span<const uint8_t> registers, std::span<uint32_t, 64> counts) {
  constexpr size_t kBlock = 512;
  const hn::Repartition<uint64_t, decltype(kBytes)> longs;
  for (size_t first = 0; first < registers.size(); first += kBlock) {
    for (size_t value = 0, left = kBlock; left != 0 && value < counts.size(); ++value) {
      const Bytes wanted = hn::Set(kBytes, static_cast<uint8_t>(value));
      Bytes found = hn::Zero(kBytes);
#pragma GCC unroll 16
      for (size_t at = 0; at < kBlock; at += kLanes)
        found = hn::Sub(found, hn::VecFromMask(kBytes, hn::Eq(hn::LoadU(kBytes, &registers[first + at]), wanted)));
      const uint64_t count = hn::GetLane(hn::SumOfLanes(longs, hn::SumsOf8(found)));
      counts[value] += static_cast<uint32_t>(count);
      left -= count;
    }
  }
}

// ---- integer sets ----

template <class T>
class Integers {
 public:
  explicit Integers(std::string_view bytes) : bytes_(bytes.data()), count_(bytes.size() / sizeof(T)) {}

  bool ascend() const {
    size_t index = 0;
    for (; index + kInVector < count_; index += kInVector) {
      if (!hn::AllTrue(kTag, hn::Lt(vector_at(index), vector_at(index + 1)))) return false;
    }
    for (; index + 1 < count_; ++index) {
      if (at(index) >= at(index + 1)) return false;
    }
    return true;
  }

  // A binary search without branches finds the two vectors that hold the answer.
  size_t count_below(int64_t value) const {
    if (count_ == 0 || value <= at(0)) return 0;
    if (value > at(count_ - 1)) return count_;
    size_t first = 0;
    if (count_ < 2 * kInVector) {
      for (size_t index = 0; index < count_; ++index) first += at(index) < value ? 1 : 0;
      return first;
    }
    for (size_t left = count_; left > 2 * kInVector; left -= left / 2)
      first += (left / 2) & -size_t{at(first + (left / 2) - 1) < value};
    first = std::min(first, count_ - (2 * kInVector));
    const auto bound = hn::Set(kTag, static_cast<T>(value));
    return first + hn::CountTrue(kTag, hn::Lt(vector_at(first), bound)) +
           hn::CountTrue(kTag, hn::Lt(vector_at(first + kInVector), bound));
  }

 private:
  static constexpr hn::Repartition<T, decltype(kBytes)> kTag{};
  static constexpr size_t kInVector = kLanes / sizeof(T);

  int64_t at(size_t index) const {
    T value = 0;
    std::memcpy(&value, bytes_ + (index * sizeof(T)), sizeof(T));
    return value;
  }
  auto vector_at(size_t index) const { return hn::BitCast(kTag, load(bytes_ + (index * sizeof(T)))); }

  const char* bytes_;
  size_t count_;
};

bool ascends(std::string_view integers, size_t width) {
  if (width == 2) return Integers<int16_t>(integers).ascend();
  return width == 4 ? Integers<int32_t>(integers).ascend() : Integers<int64_t>(integers).ascend();
}

size_t count_below(std::string_view integers, size_t width, int64_t value) {
  if (width == 2) return Integers<int16_t>(integers).count_below(value);
  return width == 4 ? Integers<int32_t>(integers).count_below(value) : Integers<int64_t>(integers).count_below(value);
}

// ---- checksums ----

// x^n modulo the polynomial, with the bits in its order.
constexpr uint64_t power_of_x(size_t n) {
  uint64_t power = uint64_t{1} << 63;
  for (; n > 0; --n) power = (power >> 1) ^ ((power & 1) != 0 ? kCrc64Polynomial : 0);
  return power;
}

using CrcSum = hn::Vec128<uint64_t>;

// Adds `sum` to the block that begins `kDistance` bytes behind its own. The factor keeps the remainder as it is.
template <size_t kDistance>
HWY_INLINE CrcSum fold_into(CrcSum sum, CrcSum block) {
  // A product of two reflected numbers has one more factor x.
  static constexpr std::array kFactors = {power_of_x((8 * kDistance) + 63), power_of_x((8 * kDistance) - 1)};
  const CrcSum factors = hn::LoadU(hn::Full128<uint64_t>(), kFactors.data());
  return hn::Xor(hn::Xor(hn::CLMulLower(sum, factors), hn::CLMulUpper(sum, factors)), block);
}

// See Gopal et al., "Fast CRC Computation for Generic Polynomials Using PCLMULQDQ Instruction", 2009.
[[maybe_unused]] ByteKernels::CrcBlock fold_for_crc64(uint64_t crc, std::string_view bytes) {
  constexpr size_t kBlock = sizeof(ByteKernels::CrcBlock);
  constexpr size_t kSums = 4;  // their multiplications overlap
  const auto block_at = [](const char* at) { return hn::BitCast(hn::Full128<uint64_t>(), load(at, kBytes16)); };
  // Zero bytes in front change nothing, and make the rest whole blocks.
  const size_t padding = kBlock - (bytes.size() % kBlock);
  std::array<char, 3 * kBlock> head{};
  std::memcpy(&head[padding], bytes.data(), 2 * kBlock);
  uint64_t first_word = 0;
  std::memcpy(&first_word, bytes.data(), sizeof first_word);
  first_word ^= crc;
  std::memcpy(&head[padding], &first_word, sizeof first_word);
  CrcSum sum = fold_into<kBlock>(block_at(head.data()), block_at(&head[kBlock]));
  const char* at = bytes.data() + (2 * kBlock) - padding;
  const char* const end = bytes.data() + bytes.size();
  if (std::cmp_greater_equal(end - at, 2 * kSums * kBlock)) {
    std::array<CrcSum, kSums> sums = {sum};
    for (size_t i = 1; i < kSums; ++i, at += kBlock) sums[i] = block_at(at);
    for (; std::cmp_greater_equal(end - at, kSums * kBlock); at += kSums * kBlock) {
#pragma GCC unroll 4
      for (size_t i = 0; i < kSums; ++i) sums[i] = fold_into<kSums * kBlock>(sums[i], block_at(at + (i * kBlock)));
    }
    sum = sums[0];
    for (size_t i = 1; i < kSums; ++i) sum = fold_into<kBlock>(sum, sums[i]);
  }
  for (; at != end; at += kBlock) sum = fold_into<kBlock>(sum, block_at(at));
  ByteKernels::CrcBlock block{};
  hn::StoreU(hn::BitCast(kBytes16, sum), kBytes16, reinterpret_cast<uint8_t*>(block.data()));
  return block;
}

ByteKernels kernels_of_target() {
  // Highway's emulation of the multiplication is slower than a table.
  const bool can_fold = HWY_TARGET <= HWY_AVX2;
  return {.instruction_set = hwy::TargetName(HWY_TARGET),
          .count_ones = count_ones,
          .count_leading = count_leading,
          .find = find,
          .merge = merge,
          .raise_to_packed = raise_to_packed,
          .pack = pack,
          .count_values = count_values,
          .ascends = ascends,
          .count_below = count_below,
          .fold_for_crc64 = can_fold ? fold_for_crc64 : nullptr};
}

}  // namespace
}  // namespace guccho::HWY_NAMESPACE
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace guccho {

HWY_EXPORT(kernels_of_target);

ByteKernels select_byte_kernels() {
  return HWY_DYNAMIC_DISPATCH(kernels_of_target)();
}

const ByteKernels& byte_kernels() {
  static const ByteKernels kernels = select_byte_kernels();
  return kernels;
}

}  // namespace guccho
#endif
