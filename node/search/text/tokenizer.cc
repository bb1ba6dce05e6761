// Splits texts into words and tags.
#include "node/search/text/tokenizer.h"

#include <utility>

#include "node/search/text/fold.h"

namespace guccho::search {

// ---- words ----

// An escape and its character count as one letter. Outside ASCII an escape means nothing, so it counts as a mark.
Tokenizer::Character Tokenizer::character_at(size_t offset) const {
  using enum CharacterClass;
  if (offset == text_.size()) return {kGap, offset};
  std::string_view rest = text_.substr(offset);
  if (!is_ascii(rest.front())) {
    const CharacterClass kind = class_of(take_character(rest));
    return {kind, text_.size() - rest.size()};
  }
  if (ascii_ == Ascii::kIsLiteral) return {kLetter, offset + 1};
  if (rest.front() != '\\') return {is_separator(rest.front()) ? kGap : kLetter, offset + 1};
  return rest.size() > 1 && is_ascii(rest[1]) ? Character{kLetter, offset + 2} : Character{kMark, offset + 1};
}

size_t Tokenizer::end_of_marks(size_t offset) const {
  for (Character next = character_at(offset); next.kind == CharacterClass::kMark; next = character_at(offset))
    offset = next.end;
  return offset;
}

void Tokenizer::append_text(size_t start, size_t end) {
  const std::string_view raw = text_.substr(start, end - start);
  if (ascii_ == Ascii::kIsLiteral || !raw.contains('\\')) return append_normalized(raw, accents_, token_.text);
  std::string plain;
  for (size_t i = 0; i < raw.size(); ++i) {
    if (raw[i] == '\\') ++i;
    if (i < raw.size()) plain += raw[i];
  }
  append_normalized(plain, accents_, token_.text);
}

void Tokenizer::read_word() {
  for (Character next = character_at(offset_);
       next.kind == CharacterClass::kLetter || next.kind == CharacterClass::kMark; next = character_at(offset_)) {
    offset_ = next.end;
  }
  append_text(token_.start, offset_);
}

// Reads a symbol or an unspaced letter, with its marks.
void Tokenizer::read_cluster(Character first) {
  offset_ = end_of_marks(first.end);
  append_text(token_.start, offset_);
  if (first.kind == CharacterClass::kSymbol) return;
  const Character second = character_at(offset_);
  token_.kind = second.kind == CharacterClass::kUnspaced ? Token::Kind::kBigram : Token::Kind::kLastLetter;
  if (token_.kind == Token::Kind::kBigram) append_text(offset_, end_of_marks(second.end));
}

const Token* Tokenizer::next() {
  using enum CharacterClass;
  token_.text.clear();
  while (token_.text.empty()) {
    if (offset_ == text_.size()) return nullptr;
    const Character first = character_at(offset_);
    token_.kind = Token::Kind::kWord;
    token_.start = std::exchange(offset_, first.end);
    if (first.kind == kLetter || first.kind == kMark) read_word();
    if (first.kind == kSymbol || first.kind == kUnspaced) read_cluster(first);
  }
  token_.end = offset_;
  return &token_;
}

// ---- tags ----

std::string_view without_outer_space(std::string_view text) {
  constexpr std::string_view kSpace = " \t\n\v\f\r";
  const size_t first = text.find_first_not_of(kSpace);
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(kSpace) + 1 - first);
}

std::optional<std::string_view> TagSplitter::next() {
  const std::optional<std::string_view> text = std::exchange(rest_, std::nullopt);
  if (!text || !separator_) return text;
  const size_t end = text->find(*separator_);
  if (end != std::string_view::npos) rest_ = text->substr(end + 1);
  return without_outer_space(text->substr(0, end));
}

}  // namespace guccho::search
