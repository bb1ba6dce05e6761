// Matches wildcards and Levenshtein distances.
#include "node/search/index/conditions/pattern.h"

#include <cstring>

#include "node/search/text/fold.h"

namespace guccho::search::indexing {
namespace {

// Takes one character from each. Neither is empty.
bool take_wildcard_pair(std::string_view& pattern, std::string_view& text) {
  const char32_t actual = take_character(text);
  const char32_t wanted = take_character(pattern);
  if (wanted == '\\' && !pattern.empty()) return take_character(pattern) == actual;
  return wanted == '?' || wanted == actual;
}

// After a mismatch only the last star takes more text, so the time is at most the product of both sizes.
bool matches_wildcard(std::string_view pattern, std::string_view text, Budget& budget) {
  bool has_star = false;
  std::string_view pattern_after_star;
  std::string_view text_after_star;
  for (; !text.empty(); budget.spend(1)) {
    if (pattern.starts_with('*')) {
      pattern.remove_prefix(1);
      has_star = true;
      pattern_after_star = pattern;
      text_after_star = text;
    } else if (pattern.empty() || !take_wildcard_pair(pattern, text)) {
      if (!has_star || budget.overrun()) return false;
      take_character(text_after_star);
      pattern = pattern_after_star;
      text = text_after_star;
    }
  }
  return pattern.find_first_not_of('*') == std::string_view::npos;
}

// Tries each of the three edits at the first difference. With at most three edits, that makes at most 40 passes.
bool within_edits(std::string_view a, std::string_view b, size_t edits, Budget& budget) {
  if (edits == 0) return a == b;
  while (!a.empty() && !b.empty()) {
    budget.spend(2);
    const std::string_view whole_a = a;
    const std::string_view whole_b = b;
    if (take_character(a) == take_character(b)) continue;
    return within_edits(a, b, edits - 1, budget) || within_edits(whole_a, b, edits - 1, budget) ||
           within_edits(a, whole_b, edits - 1, budget);
  }
  std::string_view rest = a.empty() ? b : a;
  for (; edits > 0 && !rest.empty(); --edits) take_character(rest);
  return rest.empty();
}

}  // namespace

bool matches_pattern(const Pattern& pattern, std::string_view text, Budget& budget) {
  if (budget.overrun()) return false;
  budget.spend(1 + text.size() / 16);
  if (text.empty() && pattern.kind != Pattern::Kind::kExact) return false;
  switch (pattern.kind) {
    case Pattern::Kind::kExact:
      return text == pattern.text;
    case Pattern::Kind::kPrefix:
      return text.starts_with(pattern.text);
    case Pattern::Kind::kSuffix:
      return text.ends_with(pattern.text);
    case Pattern::Kind::kInfix:
      // Unlike string_view::find, memmem takes linear time.
      return memmem(text.data(), text.size(), pattern.text.data(), pattern.text.size()) != nullptr;
    case Pattern::Kind::kWildcard:
      return matches_wildcard(pattern.text, text, budget);
    case Pattern::Kind::kFuzzy:
      return within_edits(pattern.text, text, pattern.distance, budget);
  }
  return false;
}

std::string_view fixed_prefix(const Pattern& pattern) {
  const std::string_view text = pattern.text;
  if (pattern.kind == Pattern::Kind::kWildcard) return text.substr(0, text.find_first_of("*?\\"));
  return pattern.kind == Pattern::Kind::kExact || pattern.kind == Pattern::Kind::kPrefix ? text : std::string_view();
}

}  // namespace guccho::search::indexing
