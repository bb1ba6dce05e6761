// Writes a string with long runs of zeros in the LZF format (lzf.h), piece by piece.
//
// The size of such a string precedes its bytes, so no compressor is used: a piece becomes either literal bytes or
// repetitions of a zero, and its packed size follows from its length.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "node/rdb/writer.h"

namespace guccho::rdb::sparse {

inline constexpr size_t kLongestLiteral = 32;

// The string's own length follows.
inline void append_head(std::string& out, uint64_t packed_size) {
  out.push_back(static_cast<char>(0xc0 | std::to_underlying(StringEncoding::kLzf)));
  append_length(out, packed_size);
}

inline void append_literals(std::string& out, std::string_view bytes) {
  for (size_t at = 0; at < bytes.size(); at += kLongestLiteral) {
    const std::string_view literal = bytes.substr(at, kLongestLiteral);
    out.push_back(static_cast<char>(literal.size() - 1));
    out += literal;
  }
}

// `count` is at least 1.
inline void append_zeros(std::string& out, size_t count) {
  constexpr size_t kShortestLongRepetition = 9;
  constexpr size_t kLongestRepetition = 264;
  constexpr std::array<char, kShortestLongRepetition> kZeros{};
  append_literals(out, {kZeros.data(), 1});
  for (--count; count >= kShortestLongRepetition;) {
    const size_t length = std::min(count, kLongestRepetition);
    out += {'\xe0', static_cast<char>(length - kShortestLongRepetition), '\0'};
    count -= length;
  }
  append_literals(out, {kZeros.data(), count});
}

inline uint64_t packed_size(size_t length, bool is_literal) {
  if (is_literal) return length + (length + kLongestLiteral - 1) / kLongestLiteral;
  std::string zeros;
  append_zeros(zeros, length);
  return zeros.size();
}

}  // namespace guccho::rdb::sparse
