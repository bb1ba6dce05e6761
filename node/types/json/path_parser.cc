// Segments, selectors and quoted strings.
#include "node/types/json/path_parser.h"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>

#include "node/types/json/limits.h"
#include "node/types/json/parser.h"

namespace guccho::json {
namespace {

bool is_digit(char byte) {
  return byte >= '0' && byte <= '9';
}

bool is_ascii(char byte) {
  return static_cast<uint8_t>(byte) < 0x80;
}

// The RFC has only `_` among the signs, and no digit at the start.
bool is_name_byte(char byte) {
  static constexpr auto kAllowed = [] {
    std::array<bool, 256> allowed{};
    for (size_t each = 0; each < allowed.size(); ++each)
      allowed[each] = each >= 0x80 || ((each | 0x20) >= 'a' && (each | 0x20) <= 'z');
    for (const char each : std::string_view("0123456789_-+/%$^:#~")) allowed[static_cast<uint8_t>(each)] = true;
    return allowed;
  }();
  return kAllowed[static_cast<uint8_t>(byte)];
}

// A path's string has JSON's escapes, except that only its own kind of quote is escaped.
std::optional<std::string> unescape(std::string_view content, char quote) {
  std::string text = "\"";
  for (size_t i = 0; i < content.size(); ++i) {
    const bool is_escaped = content[i] == '\\';
    if (is_escaped) ++i;
    const char byte = content[i];
    if (is_escaped && (byte == '"' || byte == '\'') && byte != quote) return std::nullopt;
    if (byte == '"' || (is_escaped && byte != '\'')) text += '\\';
    text += byte;
  }
  Buffer packed;
  if (!parse_as_stream(text + '"', packed)) return std::nullopt;
  return std::string(Value(packed.data()).string());
}

}  // namespace

bool is_singular(Query query) {
  return std::ranges::all_of(query, [](const Selector& selector) {
    return selector.type <= Selector::Type::kIndex && !selector.descends && selector.segment_size == 1;
  });
}

Status Path::parse(std::string_view path_text) {
  text = path_text;
  query.clear();
  names.clear();
  filters.clear();
  is_legacy = !text.starts_with('$') || (text.size() > 1 && is_name_byte(text[1]));
  return text == "$" || text == "." ? Status() : PathParser(*this).run();
}

Status PathParser::run() {
  if (!std::ranges::all_of(rest_, is_ascii) && !is_utf8(rest_)) refuse("the path is not UTF-8");
  if (!path_.is_legacy) take(1);
  if (path_.is_legacy && peek() != '.') read_segment(path_.query, false);
  read_segments(path_.query);
  if (!rest_.empty()) refuse("expected '.' or '['");
  return status_;
}

std::string_view PathParser::take(size_t bytes) {
  const std::string_view taken = rest_.substr(0, bytes);
  rest_.remove_prefix(taken.size());
  if (offset() <= kMostPathBytes + quoted_bytes_) return taken;
  refuse("a path has at most 64 KiB beside its quoted names");
  return {};
}

bool PathParser::consume(std::string_view token) {
  return rest_.starts_with(token) && !take(token.size()).empty();
}

bool PathParser::consume_token(std::string_view token) {
  skip_blanks();
  return consume(token);
}

void PathParser::expect(std::string_view token) {
  if (!consume_token(token)) refuse(fmt::format("expected '{}'", token));
}

void PathParser::skip_blanks() {
  while (peek() == ' ' || peek() == '\t' || peek() == '\n' || peek() == '\r') take(1);
}

void PathParser::refuse(std::string_view reason) {
  if (status_) status_ = fail(fmt::format("invalid JSONPath at offset {}: {}", offset(), reason));
  rest_.remove_prefix(rest_.size());
}

void PathParser::read_segments(std::vector<Selector>& query) {
  while (!rest_.empty()) {
    const std::string_view before_blanks = rest_;
    if (consume_token(".") || peek() == '[') {
      read_segment(query, consume("."));
    } else if (status_) {
      rest_ = before_blanks;
      return;
    }
  }
}

// The segment's dots have been read.
void PathParser::read_segment(std::vector<Selector>& query, bool descends) {
  const size_t first = query.size();
  if (consume("[")) {
    do {
      query.push_back(read_selector());
    } while (consume_token(","));
    expect("]");
  } else {
    query.push_back(read_shorthand());
  }
  query[first].descends = descends;
  query[first].segment_size = static_cast<uint32_t>(query.size() - first);
}

Selector PathParser::read_shorthand() {
  if (consume("*")) return {.type = Selector::Type::kWildcard};
  const std::string_view name =
      take(static_cast<size_t>(std::ranges::find_if_not(rest_, is_name_byte) - rest_.begin()));
  if (name.empty()) refuse("expected a name or '*'");
  return {.type = Selector::Type::kName, .name = name};
}

Selector PathParser::read_selector() {
  using enum Selector::Type;
  if (consume_token("*")) return {.type = kWildcard};
  if (consume("?")) return {.type = kFilter, .filter = &path_.filters.emplace_front(read_filter())};
  if (peek() == '"' || peek() == '\'') return {.type = kName, .name = read_string()};
  Selector selector{.type = kIndex, .start = read_integer()};
  if (consume_token(":")) {
    selector.type = kSlice;
    selector.end = read_integer();
    if (consume_token(":")) selector.step = read_integer().value_or(1);
  } else if (!selector.start) {
    refuse("expected an index, a quoted name, '*' or '?'");
  }
  return selector;
}

std::optional<int64_t> PathParser::read_integer() {
  constexpr int64_t kLargest = (int64_t{1} << 53) - 1;
  skip_blanks();
  if (peek() != '-' && !is_digit(peek())) return std::nullopt;
  int64_t number = 0;
  const auto [end, error] = std::from_chars(rest_.begin(), rest_.end(), number);
  const std::string_view digits(rest_.begin(), end);
  if (error != std::errc() || number > kLargest || number < -kLargest) refuse("expected an integer below 2^53");
  if (digits.starts_with("-0") || (digits.starts_with('0') && digits.size() > 1)) refuse("an index has a leading zero");
  take(digits.size());
  return number;
}

std::string_view PathParser::read_string() {
  const char quote = peek();
  bool is_plain = true;
  size_t end = 1;
  for (; end < rest_.size() && rest_[end] != quote; end += rest_[end] == '\\' ? 2 : 1)
    is_plain = is_plain && rest_[end] != '\\' && static_cast<uint8_t>(rest_[end]) >= ' ';
  std::string_view content = rest_.substr(1, end - 1);
  if (end >= rest_.size()) {
    refuse("the string has no closing quote");
  } else if (!is_plain) {
    std::optional<std::string> unescaped = unescape(content, quote);
    if (!unescaped) refuse("the string has a control character or a wrong escape");
    content = path_.names.emplace_front(std::move(unescaped).value_or(""));
  }
  if (depth_ == 0) quoted_bytes_ += end - 1;
  take(end + 1);
  return content;
}

}  // namespace guccho::json
