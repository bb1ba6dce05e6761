// Characters of UTF-8 text and their case. A byte that is not valid UTF-8 counts as a character of its own.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace guccho::search {

inline bool is_ascii(char byte) {
  return static_cast<unsigned char>(byte) < 0x80;
}

inline bool is_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](char byte) { return is_ascii(byte); });
}

// Removes the first character from `text`, which is not empty.
char32_t take_character(std::string_view& text);

// Maps each character to one in lower case, so that texts that differ only in case become equal.
std::string fold_case(std::string_view text);

}  // namespace guccho::search
