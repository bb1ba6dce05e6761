// A run of unspaced letters becomes a phrase of its bigrams.
#include "node/search/query/word_clauses.h"

#include <algorithm>

namespace guccho::search {
namespace {

using PatternKind = Pattern::Kind;

Operand either(Operand first, Operand second) {
  std::vector<Clause> forms;
  append_operand(forms, std::move(first));
  append_operand(forms, std::move(second));
  return joined<Union>(std::move(forms));
}

PatternKind with_open_ends(bool at_start, bool at_end) {
  if (at_start) return at_end ? PatternKind::kInfix : PatternKind::kSuffix;
  return at_end ? PatternKind::kPrefix : PatternKind::kExact;
}

bool is_affix(PatternKind kind) {
  return kind == PatternKind::kPrefix || kind == PatternKind::kSuffix || kind == PatternKind::kInfix;
}

}  // namespace

WordClauses::WordClauses(QueryScanner& in, const Definition& definition, bool keep_stop_words)
    : in_(in), accents_(definition.accents()) {
  if (!keep_stop_words) stop_words_.emplace(definition);
}

std::vector<Token> WordClauses::tokens_of(std::string_view text, Tokenizer::Ascii ascii) {
  std::vector<Token> all;
  for (Tokenizer tokens(text, accents_, ascii); const Token* token = tokens.next();) {
    in_.count_term();
    if (in_.error()) break;
    all.push_back(*token);
  }
  if (all.empty()) in_.count_term();
  return all;
}

// A run's last letter may go on in the document, where it then begins a bigram.
Operand WordClauses::in_sequence(std::span<const Token> tokens, PatternKind kind, const FieldMask& fields) const {
  if (tokens.size() > 1 && tokens[tokens.size() - 2].kind == Token::Kind::kBigram)
    tokens = tokens.first(tokens.size() - 1);
  std::vector<Clause> children;
  for (const Token& token : tokens) {
    const bool is_open_at_start = &token == &tokens.front() && token.kind == Token::Kind::kWord &&
                                  (kind == PatternKind::kSuffix || kind == PatternKind::kInfix);
    const bool is_open_at_end =
        token.kind == Token::Kind::kLastLetter ||
        (&token == &tokens.back() && (kind == PatternKind::kPrefix || kind == PatternKind::kInfix));
    const PatternKind own_kind = with_open_ends(is_open_at_start, is_open_at_end);
    const std::string_view text = is_open_at_end ? without_final_accents(token.text) : token.text;
    if (own_kind != PatternKind::kExact || !is_stop_word(token))
      children.push_back({Word{{own_kind, std::string(text)}, fields, own_kind == PatternKind::kExact}});
  }
  if (children.size() > 1) return Clause{Intersection{std::move(children), 0, true}};
  return joined<Intersection>(std::move(children));
}

// An edit or a wildcard in a bigram would match nearly anything, so runs of unspaced letters match exactly.
Operand WordClauses::in_any_order(std::span<const Token> tokens, const Pattern& pattern,
                                  const FieldMask& fields) const {
  std::vector<Clause> children;
  for (auto rest = tokens; !rest.empty();) {
    const auto last = std::ranges::find_if(rest, [](const Token& each) { return each.kind != Token::Kind::kBigram; });
    const auto part = rest.first(std::min(rest.size(), static_cast<size_t>(last - rest.begin()) + 1));
    rest = rest.subspan(part.size());
    const Token& token = part.front();
    const bool is_only_wildcards = pattern.kind == PatternKind::kWildcard && tokens.size() > 1 &&
                                   token.text.find_first_not_of("*?\\") == std::string::npos;
    const bool is_left_out = is_stop_word(token) && (pattern.kind == PatternKind::kExact || tokens.size() > 1);
    if (token.kind != Token::Kind::kWord) {
      append_operand(children, in_sequence(part, PatternKind::kExact, fields));
    } else if (!is_only_wildcards && !is_left_out) {
      children.push_back({Word{{pattern.kind, token.text, pattern.distance}, fields}});
    }
  }
  return joined<Intersection>(std::move(children));
}

Operand WordClauses::of_word(const Pattern& pattern, const FieldMask& fields) {
  const std::vector<Token> tokens = tokens_of(pattern.text, Tokenizer::Ascii::kIsLiteral);
  if (pattern.text.empty()) return Clause{Word{pattern, fields}};
  if (is_affix(pattern.kind)) return in_sequence(tokens, pattern.kind, fields);
  const bool is_listed =
      pattern.kind == PatternKind::kExact && stop_words_ && stop_words_->contains(normalized(pattern.text, accents_));
  return is_listed ? std::nullopt : in_any_order(tokens, pattern, fields);
}

Operand WordClauses::of_phrase(std::string_view text, const FieldMask& fields) {
  return in_sequence(tokens_of(text, Tokenizer::Ascii::kSeparates), PatternKind::kExact, fields);
}

Operand WordClauses::of_parameter(const Pattern& pattern, const FieldMask& fields) {
  Operand whole = of_word(pattern, fields);
  const auto divides = [](char byte) { return is_separator(byte) || byte == '\\'; };
  if (std::ranges::none_of(pattern.text, divides)) return whole;
  return either(std::move(whole),
                in_sequence(tokens_of(pattern.text, Tokenizer::Ascii::kSeparates), pattern.kind, fields));
}

Operand WordClauses::of_decimal(const Pattern& number, const FieldMask& fields) {
  Operand whole = of_word(number, fields);
  return either(std::move(whole), of_phrase(number.text, fields));
}

}  // namespace guccho::search
