// What a router says about one request of its link. The marks stand before the request, as an array of a negative
// length, which every server skips. A node heeds them after CLUSTER ROUTER MARKS.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace guccho::resp {

using Marks = uint8_t;
// The node notes whether the request has failed.
inline constexpr Marks kLeadsChain = 1;
// The same, but the request is refused if the last request with either mark has failed.
inline constexpr Marks kFollowsInChain = 2;
// The reply is an array of the read's own reply and the microseconds since the last write to its slots.
inline constexpr Marks kAsksAge = 4;
// The node keeps the read's reply, as it keeps that of a write (outcomes/outcomes.h).
inline constexpr Marks kKeepsReply = 8;
// The read stands for a DEL, so it counts as no hit or miss.
inline constexpr Marks kCountsNothing = 16;

// The length is the sum of the marks and this number, so it always has two digits.
inline constexpr int kMarksBase = 10;
inline constexpr size_t kMarksBytes = 6;

constexpr std::array<char, kMarksBytes> text_of_marks(Marks marks) {
  const int number = kMarksBase + marks;
  return {'*', '-', static_cast<char>('0' + (number / 10)), static_cast<char>('0' + (number % 10)), '\r', '\n'};
}

// Returns 0 unless the bytes begin with marks.
constexpr Marks marks_at(std::string_view bytes) {
  if (bytes.size() < kMarksBytes || bytes[1] != '-') return 0;
  const auto marks = static_cast<Marks>((((bytes[2] - '0') * 10) + (bytes[3] - '0') - kMarksBase) & 31);
  const std::array text = text_of_marks(marks);
  return bytes.starts_with(std::string_view(text.data(), text.size())) ? marks : 0;
}

}  // namespace guccho::resp
