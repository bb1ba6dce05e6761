// The loops over long strings: bitmaps, HyperLogLogs, integer sets, searches and checksums. Each is compiled for
// several instruction sets.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace guccho {

enum class BitMerge : uint8_t {
  kAnd,
  kOr,
  kXor,
  kClear,   // first & ~second
  kSelect,  // second & ~first
};

struct ByteKernels {
  using CrcBlock = std::array<char, 16>;

  std::string_view instruction_set;
  uint64_t (*count_ones)(std::string_view bytes);
  // How many bytes at the beginning are equal to `byte`.
  size_t (*count_leading)(std::string_view bytes, uint8_t byte);
  // As bytes.find(text), for a text of two bytes or more. The worst case takes the product of the two sizes.
  size_t (*find)(std::string_view bytes, std::string_view text);
  // All three have one size. `result` may be `first`.
  void (*merge)(BitMerge how, char* result, std::string_view first, const char* second);
  // `packed` has six bits for each register, the least significant first. The registers are a multiple of 32.
  void (*raise_to_packed)(std::span<uint8_t> registers, std::string_view packed);
  void (*pack)(std::span<const uint8_t> registers, std::span<char> packed);
  // Adds how often each value occurs. The registers are below 64, and a multiple of 512.
  void (*count_values)(std::span<const uint8_t> registers, std::span<uint32_t, 64> counts);
  // `integers` are signed and little-endian, of `width` bytes each: 2, 4 or 8.
  bool (*ascends)(std::string_view integers, size_t width);
  // How many of such integers are less than `value`. They must ascend.
  size_t (*count_below)(std::string_view integers, size_t width, int64_t value);
  // `bytes` have at least the size of two blocks. Returns a block whose crc64() from 0 is their crc64() from `crc`.
  // Null where the processor has no carry-less multiplication.
  CrcBlock (*fold_for_crc64)(uint64_t crc, std::string_view bytes);
};

// The fastest that this processor can run.
const ByteKernels& byte_kernels();
// Asks Highway again, whose choice a test can restrict.
ByteKernels select_byte_kernels();

}  // namespace guccho
