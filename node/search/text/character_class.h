// What a character means for the boundaries of words.
#pragma once

#include <cstdint>

namespace guccho::search {

enum class CharacterClass : uint8_t {
  kGap,       // white space and punctuation
  kLetter,    // or a digit, or a byte that is not UTF-8
  kMark,      // it belongs to the character before it
  kUnspaced,  // a letter of a script that does not divide its words by spaces
  kSymbol,    // such as € or an emoji, which is a word of its own
};

// For characters outside ASCII, as take_character() returns them.
CharacterClass class_of(char32_t character);

}  // namespace guccho::search
