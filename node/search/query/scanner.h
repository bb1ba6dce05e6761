// Reads the tokens of a query. A character's meaning depends on its place, so the parser names the next token.
#pragma once

#include "node/search/query/parser.h"

namespace guccho::search {

// Removes each backslash that stands before a separator or a backslash.
std::string without_escapes(std::string_view text);

// The first error moves the scanner to the end of the text, so that all loops of the parser end.
class QueryScanner {
 public:
  QueryScanner(std::string_view text, const ParserOptions& options)
      : text_(text), options_(options), bytes_(text.size()) {}

  bool in_dialect_1() const { return options_.dialect == 1; }
  size_t offset() const { return offset_; }
  void rewind(size_t offset);

  // These skip nothing.
  bool at_end() const { return offset_ == text_.size(); }
  bool at(std::string_view symbol) const { return text_.substr(offset_).starts_with(symbol); }
  bool at_word() const { return word_end() > offset_; }
  bool at_quote() const;
  bool take(std::string_view symbol);
  std::string word();
  // The text between the quotes, with its escapes. Requires at_quote().
  std::string_view quoted();
  // The text up to one of `stops`, with its escapes, and without white space at its end.
  std::string_view until(std::string_view stops);
  // The value of the parameter whose name comes next.
  std::string_view parameter();

  void skip_blanks();
  // Skips also the punctuation that only separates words.
  void skip_separators();

  // These skip white space first.
  bool consume(std::string_view symbol);
  bool consume_keyword(std::string_view keyword);
  void expect(std::string_view symbol);
  // An argument in square brackets or of an attribute: a parameter, or the text up to white space.
  std::string_view value();
  double real(std::string_view name, double least, double most);
  size_t integer(std::string_view name, size_t least, size_t most);

  void count_term();

  // `text` is the whole reply.
  void reject(std::string text);
  // "`problem` at offset N near .."
  void reject_at(size_t offset, std::string_view problem);
  void reject_syntax() { reject_at(offset_, "Syntax error"); }
  // Names the place of the last value().
  void reject_value(std::string_view reason);
  const std::optional<std::string>& error() const { return error_; }

 private:
  size_t word_end() const;
  size_t number_end() const;
  size_t find_unescaped(std::string_view stops, size_t from) const;
  std::string place(size_t offset) const;

  std::string_view text_;
  const ParserOptions& options_;
  size_t offset_ = 0;
  size_t value_offset_ = 0;
  size_t bytes_;
  size_t terms_ = 0;
  std::optional<std::string> error_;
};

}  // namespace guccho::search
