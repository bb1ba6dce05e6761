// The loops over long strings, for bitmaps and HyperLogLogs. Each is compiled for several instruction sets.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace guccho::store {

// How a source's byte changes a byte of the result.
enum class BitMerge : uint8_t {
  kAnd,
  kOr,
  kXor,
  kClear,   // result & ~source
  kSelect,  // source & ~result
};

struct ByteKernels {
  std::string_view instruction_set;
  uint64_t (*count_ones)(std::string_view bytes);
  // How many bytes at the beginning are equal to `byte`.
  size_t (*count_leading)(std::string_view bytes, uint8_t byte);
  // Both have one size.
  void (*merge)(BitMerge how, std::span<char> result, std::string_view source);
  // `packed` has six bits for each register, the least significant first. The registers are a multiple of 16.
  void (*raise_to_packed)(std::span<uint8_t> registers, std::string_view packed);
  void (*pack)(std::span<const uint8_t> registers, std::span<char> packed);
};

// All that this processor can run, the fastest first.
std::span<const ByteKernels> supported_byte_kernels();
inline const ByteKernels& byte_kernels() {
  return supported_byte_kernels().front();
}

}  // namespace guccho::store
