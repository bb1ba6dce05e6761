// The plain words within a word that has typographic characters, such as curly quotes or a no-break space.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace guccho::search {

// Splits the word at spaces, punctuation and symbols outside ASCII, and composes the accents of each part (NFC).
// Returns no parts if that changes nothing.
//
// The tokenizer must not split there. Programs escape only ASCII when they store a name in a TEXT field, and then rely
// on a phrase to tell it from other names. So the parts serve only as further stems of their word.
std::vector<std::string> plain_parts(std::string_view folded_word);

}  // namespace guccho::search
