// Splits the values of TEXT fields into words, and those of TAG fields into tags.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace guccho::search {

// ASCII's white space, control characters and punctuation, but for the underscore and the backslash.
bool is_separator(char byte);

// The words are folded. A backslash makes the next character a part of the word.
std::vector<std::string> split_words(std::string_view text);

// The tags are not folded, and may be empty. With a separator, they lose the white space around them.
std::vector<std::string_view> split_tags(std::string_view text, std::optional<char> separator);

}  // namespace guccho::search
