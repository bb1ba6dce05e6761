// Parses the patterns that select words and tags.
#include "node/search/query/patterns.h"

#include "node/search/text/tokenizer.h"

namespace guccho::search {
namespace {

constexpr uint8_t kMostFuzzyDistance = 3;

std::string read_word_text(QueryScanner& in) {
  if (in.take("$")) return std::string(in.parameter());
  return in.at_quote() ? without_escapes(in.quoted()) : in.word();
}

std::string read_tag_text(QueryScanner& in) {
  if (in.at("$") || in.at_quote()) return read_word_text(in);
  const std::string_view text = in.until("{}|*");
  if (text.empty()) in.reject_syntax();
  return without_escapes(text);
}

std::optional<Pattern> read_wildcard(QueryScanner& in) {
  const size_t start = in.offset();
  if (in.at("w'") && in.take("w") && in.at_quote()) {
    if (!in.take("'$")) return Pattern{Pattern::Kind::kWildcard, std::string(in.quoted())};
    Pattern pattern{Pattern::Kind::kWildcard, std::string(in.parameter())};
    in.expect("'");
    return pattern;
  }
  in.rewind(start);
  return std::nullopt;
}

Pattern read_fuzzy(QueryScanner& in) {
  Pattern pattern{Pattern::Kind::kFuzzy};
  while (pattern.distance < kMostFuzzyDistance && in.take("%")) ++pattern.distance;
  pattern.text = read_word_text(in);
  for (uint8_t i = 0; i < pattern.distance; ++i) in.expect("%");
  return pattern;
}

Pattern read_pattern(QueryScanner& in, std::string (*read_text)(QueryScanner&)) {
  using enum Pattern::Kind;
  if (std::optional<Pattern> wildcard = read_wildcard(in)) return std::move(*wildcard);
  Pattern pattern{in.take("*") ? kSuffix : kExact};
  pattern.text = read_text(in);
  if (in.take("*")) pattern.kind = pattern.kind == kSuffix ? kInfix : kPrefix;
  if (pattern.kind != kExact && pattern.text.empty()) in.reject_at(in.offset(), "A prefix or suffix cannot be empty");
  return pattern;
}

}  // namespace

Pattern read_word_pattern(QueryScanner& in) {
  return in.at("%") ? read_fuzzy(in) : read_pattern(in, read_word_text);
}

std::vector<Pattern> read_tag_patterns(QueryScanner& in) {
  std::vector<Pattern> patterns;
  do {
    in.skip_blanks();
    in.count_term();
    const bool is_parameter = in.at("$") || in.at("*$");
    const Pattern pattern = read_pattern(in, read_tag_text);
    patterns.push_back(pattern);
    // Redis removes the escapes of a parameter, so some programs add them.
    if (std::string plain = is_parameter ? without_escapes(without_outer_space(pattern.text)) : pattern.text;
        plain != pattern.text && !plain.empty()) {
      patterns.push_back({pattern.kind, std::move(plain)});
    }
  } while (in.consume("|"));
  in.expect("}");
  return patterns;
}

}  // namespace guccho::search
