// Characters of UTF-8 text and their case. A byte that is not valid UTF-8 counts as a character of its own.
#pragma once

#include <string>
#include <string_view>

namespace guccho::search {

// Removes the first character from `text`, which is not empty.
char32_t take_character(std::string_view& text);

// Maps each character to one in lower case, so that texts that differ only in case become equal.
std::string fold_case(std::string_view text);

}  // namespace guccho::search
