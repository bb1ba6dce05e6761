// Numbers and geographic points as integers of 64 bits, so that one sorted set serves the ranges of both.
#pragma once

#include <bit>

#include "node/search/schema/document.h"

namespace guccho::search::indexing {

using Code = uint64_t;

// Both ends belong to it.
struct CodeRange {
  Code first = 0;
  Code last = 0;
};

// It is packed, since padding would take a quarter of a numeric index.
struct [[gnu::packed, gnu::aligned(4)]] CodeEntry {
  Code code = 0;
  DocumentId id = 0;

  bool operator<(const CodeEntry& other) const { return code != other.code ? code < other.code : id < other.id; }
};

inline constexpr Code kSignBit = Code{1} << 63;

// Codes have the order of their numbers, and -0 comes right before +0.
inline Code code_of_number(double number) {
  const auto bits = std::bit_cast<Code>(number);
  return (bits & kSignBit) != 0 ? ~bits : bits | kSignBit;
}

inline double number_of_code(Code code) {
  return std::bit_cast<double>((code & kSignBit) != 0 ? code ^ kSignBit : ~code);
}

}  // namespace guccho::search::indexing
