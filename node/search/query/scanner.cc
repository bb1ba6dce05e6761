// Reads the tokens of a query.
#include "node/search/query/scanner.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "node/search/schema/arguments.h"
#include "node/search/text/tokenizer.h"

namespace guccho::search {
namespace {

constexpr std::string_view kBlanks = " \t\r\n";
constexpr std::string_view kOperators = "\"$%()*-:;@[]{}|~";
constexpr std::string_view kEndsOfValue = " \t\r\n,;()[]{}|@=";

}  // namespace

std::string without_escapes(std::string_view text) {
  std::string plain;
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\\' && i + 1 < text.size() && (is_separator(text[i + 1]) || text[i + 1] == '\\')) ++i;
    plain += text[i];
  }
  return plain;
}

void QueryScanner::rewind(size_t offset) {
  if (!error_) offset_ = offset;
}

// An apostrophe is a quote only if another one follows.
bool QueryScanner::at_quote() const {
  return at("\"") || (at("'") && !in_dialect_1() && find_unescaped("'", offset_ + 1) < text_.size());
}

bool QueryScanner::take(std::string_view symbol) {
  if (!at(symbol)) return false;
  offset_ += symbol.size();
  return true;
}

std::string QueryScanner::word() {
  const size_t end = word_end();
  if (end == offset_) reject_syntax();
  std::string plain;
  for (; offset_ < end; ++offset_) {
    if (text_[offset_] == '\\' && offset_ + 1 < end) ++offset_;
    plain += text_[offset_];
  }
  return plain;
}

std::string_view QueryScanner::quoted() {
  const size_t start = offset_ + 1;
  const size_t end = find_unescaped(text_.substr(offset_, 1), start);
  if (end == text_.size()) {
    reject_syntax();
    return {};
  }
  offset_ = end + 1;
  return text_.substr(start, end - start);
}

std::string_view QueryScanner::until(std::string_view stops) {
  const size_t start = offset_;
  const size_t stop = find_unescaped(stops, start);
  for (size_t i = start; i < stop; ++i) {
    if (kBlanks.contains(text_[i])) continue;
    if (text_[i] == '\\' && i + 1 < stop) ++i;
    offset_ = i + 1;
  }
  return text_.substr(start, offset_ - start);
}

std::string_view QueryScanner::parameter() {
  const size_t start = offset_ - 1;
  if (in_dialect_1()) reject(fmt::format("Syntax error {}: parameters need DIALECT 2", place(start)));
  const std::string name = word();
  const auto found = options_.parameters.find(name);
  if (found == options_.parameters.end()) {
    reject(fmt::format("No such parameter `{}` at offset {}", excerpt(name), start));
    return {};
  }
  bytes_ += found->second.size();
  if (bytes_ > kMostQueryBytes)
    reject_at(start, fmt::format("The query with its parameters exceeds {} bytes", kMostQueryBytes));
  return error_ ? std::string_view() : found->second;
}

void QueryScanner::skip_blanks() {
  offset_ = std::min(text_.find_first_not_of(kBlanks, offset_), text_.size());
}

void QueryScanner::skip_separators() {
  for (; !at_end() && is_separator(text_[offset_]); ++offset_) {
    const bool follows_word = offset_ > 0 && !is_separator(text_[offset_ - 1]);
    if (kOperators.contains(text_[offset_]) || at("=>") || (!follows_word && at_quote())) return;
  }
}

bool QueryScanner::consume(std::string_view symbol) {
  skip_blanks();
  return take(symbol);
}

bool QueryScanner::consume_keyword(std::string_view keyword) {
  skip_blanks();
  if (!same_word(text_.substr(offset_, word_end() - offset_), keyword)) return false;
  offset_ += keyword.size();
  return true;
}

void QueryScanner::expect(std::string_view symbol) {
  if (!consume(symbol)) reject_syntax();
}

std::string_view QueryScanner::value() {
  skip_blanks();
  value_offset_ = offset_;
  if (take("$")) return parameter();
  const std::string_view text = until(kEndsOfValue);
  if (text.empty()) reject_syntax();
  return text;
}

double QueryScanner::real(std::string_view name, double least, double most) {
  const std::optional<double> number = to_real(value());
  if (number && *number >= least && *number <= most) return *number;
  reject_value(fmt::format("{} must be a number from {} to {}", name, least, most));
  return least;
}

size_t QueryScanner::integer(std::string_view name, size_t least, size_t most) {
  const std::optional<int64_t> number = to_integer(value());
  if (number && std::cmp_greater_equal(*number, least) && std::cmp_less_equal(*number, most))
    return static_cast<size_t>(*number);
  reject_value(fmt::format("{} must be an integer from {} to {}", name, least, most));
  return least;
}

void QueryScanner::count_term() {
  if (++terms_ > kMostQueryTerms) reject_at(offset_, fmt::format("The query exceeds {} terms", kMostQueryTerms));
}

void QueryScanner::reject(std::string text) {
  if (!error_) error_ = std::move(text);
  offset_ = text_.size();
}

void QueryScanner::reject_at(size_t offset, std::string_view problem) {
  if (!error_) reject(fmt::format("{} {}", problem, place(offset)));
}

void QueryScanner::reject_value(std::string_view reason) {
  if (!error_) reject(fmt::format("Syntax error {}: {}", place(value_offset_), reason));
}

size_t QueryScanner::word_end() const {
  size_t end = offset_;
  while (end < text_.size() && !is_separator(text_[end])) end += text_[end] == '\\' ? 2 : 1;
  return std::max(std::min(end, text_.size()), number_end());
}

// A number such as -1.5 is one word. Returns the current offset if none starts there.
size_t QueryScanner::number_end() const {
  const auto digits_end = [&](size_t from) {
    return std::min(text_.find_first_not_of("0123456789", from), text_.size());
  };
  const size_t start = offset_ + (at("-") ? 1 : 0);
  size_t end = digits_end(start);
  if (end == start) return offset_;
  if (text_.substr(end).starts_with('.') && digits_end(end + 1) > end + 1) end = digits_end(end + 1);
  return end == text_.size() || is_separator(text_[end]) ? end : offset_;
}

size_t QueryScanner::find_unescaped(std::string_view stops, size_t from) const {
  while (from < text_.size() && !stops.contains(text_[from])) from += text_[from] == '\\' ? 2 : 1;
  return std::min(from, text_.size());
}

// At the end of the query, it quotes the last token.
std::string QueryScanner::place(size_t offset) const {
  const size_t start =
      offset < text_.size() ? offset : text_.find_last_of(kBlanks, text_.find_last_not_of(kBlanks)) + 1;
  const std::string_view rest = text_.substr(start);
  return fmt::format("at offset {} near {}", offset, excerpt(rest.substr(0, rest.find_first_of(kBlanks, 1))));
}

}  // namespace guccho::search
