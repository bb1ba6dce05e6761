// Turns the words and phrases of a query into clauses, by the analysis that documents get.
#pragma once

#include "node/search/query/scanner.h"
#include "node/search/text/stop_words.h"

namespace guccho::search {

// A clause of stop words or punctuation alone is absent, and the operator around it ignores it.
using Operand = std::optional<Clause>;

inline void append_operand(std::vector<Clause>& children, Operand operand) {
  if (operand) children.push_back(std::move(*operand));
}

template <class Operator>
Operand joined(std::vector<Clause> children) {
  if (children.empty()) return std::nullopt;
  if (children.size() == 1) return std::move(children.front());
  return Clause{Operator{std::move(children)}};
}

class WordClauses {
 public:
  WordClauses(QueryScanner& in, const Definition& definition, bool keep_stop_words);

  // The pattern is one word to the query language. Characters outside ASCII may divide it further.
  Operand of_word(const Pattern& pattern, const FieldMask& fields);
  // `text` has its escapes.
  Operand of_phrase(std::string_view text, const FieldMask& fields);
  // It matches as one word, and also as the words that a document with this text has.
  Operand of_parameter(const Pattern& pattern, const FieldMask& fields);
  // A query has 3.14 as one word. A document has two, unless its point is escaped.
  Operand of_decimal(const Pattern& number, const FieldMask& fields);

 private:
  std::vector<Token> tokens_of(std::string_view text, Tokenizer::Ascii ascii);
  bool is_stop_word(const Token& token) const { return stop_words_ && stop_words_->excludes(token); }
  Operand in_sequence(std::span<const Token> tokens, Pattern::Kind kind, const FieldMask& fields) const;
  Operand in_any_order(std::span<const Token> tokens, const Pattern& pattern, const FieldMask& fields) const;

  QueryScanner& in_;
  Accents accents_;
  std::optional<StopWords> stop_words_;
};

}  // namespace guccho::search
