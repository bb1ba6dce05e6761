// Integers as decimal text. Replies consist largely of them, and std::to_chars takes two branches for each pair of
// digits.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>

namespace guccho {

// The room that write_decimal() needs for any number. It may overwrite bytes behind a short one.
inline constexpr size_t kDecimalRoom = 20;

namespace decimal_detail {

inline constexpr uint64_t kGroup = 100'000'000;

// One digit in each byte, the most significant in the lowest. Each step divides all parts of the word at once.
inline uint64_t eight_digits(uint64_t value) {
  const uint64_t fours = (value / 10'000) | ((value % 10'000) << 32);
  const uint64_t hundreds = ((fours * 10'486) >> 20) & 0x0000'007f'0000'007f;
  const uint64_t twos = hundreds | ((fours - (100 * hundreds)) << 16);
  const uint64_t tens = ((twos * 103) >> 10) & 0x000f'000f'000f'000f;
  return tens | ((twos - (10 * tens)) << 8);
}

inline char* write_digits(char* out, uint64_t digits, unsigned skipped) {
  static_assert(std::endian::native == std::endian::little);
  const uint64_t text = (digits + 0x3030'3030'3030'3030) >> (8 * skipped);
  std::memcpy(out, &text, sizeof text);
  return out + sizeof text - skipped;
}

}  // namespace decimal_detail

// Returns the end of the text.
inline char* write_decimal(char* out, uint64_t value) {
  using decimal_detail::eight_digits;
  using decimal_detail::kGroup;
  using decimal_detail::write_digits;
  const auto write_first = [out](uint64_t group) {
    const uint64_t digits = eight_digits(group);
    return write_digits(out, digits, static_cast<unsigned>(std::countr_zero(digits | (uint64_t{1} << 56))) / 8);
  };
  if (value < kGroup) return write_first(value);
  const uint64_t high = value / kGroup;
  out = high < kGroup ? write_first(high) : write_digits(write_first(high / kGroup), eight_digits(high % kGroup), 0);
  return write_digits(out, eight_digits(value % kGroup), 0);
}

inline char* write_decimal(char* out, int64_t value) {
  *out = '-';
  const auto bits = static_cast<uint64_t>(value);
  return write_decimal(out + (value < 0 ? 1 : 0), value < 0 ? 0 - bits : bits);
}

}  // namespace guccho
