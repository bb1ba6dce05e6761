// LZF, the compression of strings in RDB. A compressed string is a sequence of codes:
//
//   000lllll                      l + 1 literal bytes follow
//   lllooooo [llllllll] oooooooo  repeat l + 2 bytes from o + 1 bytes back; the second byte adds to an l of 7
//
// liblzf cannot decode a string in steps, and copies and compares byte by byte. The tests use it as the reference.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace guccho::rdb::lzf {

constexpr size_t kWindow = 8192;
constexpr size_t kLongestRun = 264;
// decode() may write so many bytes behind its result.
constexpr size_t kSlack = 32;

// Chooses the same codes as Redis, so that DUMP gives the same bytes. Nothing: the result does not fit into `room`
// bytes by liblzf's rule, which keeps up to three of them spare. The text must be shorter than 2 GiB.
std::optional<std::string> compress(std::string_view text, size_t room);

struct Decoded {
  size_t taken = 0;  // of the input
  size_t end = 0;    // of the text
};
// Decodes whole codes behind the first `end` bytes of `text`, until the input ends or the text has `enough` bytes.
// Nothing: a code refers to bytes before the text, or would make it longer than `limit`.
std::optional<Decoded> decode(std::string_view input, char* text, size_t end, size_t enough, size_t limit);

}  // namespace guccho::rdb::lzf
