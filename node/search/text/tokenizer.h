// Splits the values of TEXT fields into tokens, and those of TAG fields into tags. Documents, queries and highlights
// all use this one analysis.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "node/search/text/character_class.h"
#include "node/search/text/normalize.h"

namespace guccho::search {

// ASCII's white space, control characters and punctuation, but for the underscore and the backslash.
inline bool is_separator(char byte) {
  const bool letter = (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z');
  const bool digit = byte >= '0' && byte <= '9';
  return !letter && !digit && byte != '_' && byte != '\\' && static_cast<unsigned char>(byte) < 0x80;
}

// A run of unspaced letters has one token for each letter: the bigram that begins there, or the last letter alone.
struct Token {
  enum class Kind : uint8_t { kWord, kBigram, kLastLetter };
  Kind kind = Kind::kWord;
  std::string text;  // normalized, and not empty
  // Its place in the text. For a bigram, that of the first letter.
  size_t start = 0;
  size_t end = 0;
};

class Tokenizer {
 public:
  enum class Ascii : uint8_t {
    kSeparates,  // unless a backslash precedes it
    kIsLiteral,  // for one word of a query, which has lost its escapes
  };

  Tokenizer(std::string_view text, Accents accents, Ascii ascii = Ascii::kSeparates)
      : text_(text), accents_(accents), ascii_(ascii) {}

  // Returns null at the end. The token is valid until the next call.
  const Token* next();

 private:
  struct Character {
    CharacterClass kind;
    size_t end;
  };

  Character character_at(size_t offset) const;
  size_t end_of_marks(size_t offset) const;
  void append_text(size_t start, size_t end);
  void read_word();
  void read_cluster(Character first);

  std::string_view text_;
  Accents accents_;
  Ascii ascii_;
  size_t offset_ = 0;
  Token token_;
};

// The tags are not folded, and may be empty. With a separator, they lose the white space around them.
class TagSplitter {
 public:
  TagSplitter(std::string_view text, std::optional<char> separator) : rest_(text), separator_(separator) {}

  // Returns nullopt at the end.
  std::optional<std::string_view> next();

 private:
  std::optional<std::string_view> rest_;
  std::optional<char> separator_;
};

std::string_view without_outer_space(std::string_view text);

}  // namespace guccho::search
