// RE2 never backtracks, so the sizes of the text and of the program bound its work.
#include "node/types/json/patterns.h"

#include <re2/re2.h>

#include <algorithm>

#include "node/base/growth.h"
#include "node/types/json/compare.h"

namespace guccho::json {
namespace {

// In the patterns of match() and search() (RFC 9485), a dot does not match a carriage return either.
std::string with_strict_dots(std::string_view pattern) {
  std::string strict;
  bool in_class = false;
  bool is_escaped = false;
  for (const char byte : pattern) {
    if (!is_escaped && (byte == '[' || byte == ']')) in_class = byte == '[';
    strict += byte == '.' && !is_escaped && !in_class ? "[^\\n\\r]" : std::string_view(&byte, 1);
    is_escaped = !is_escaped && byte == '\\';
  }
  return strict;
}

// RE2 knows only ASCII's letters and digits in \w, whereas Redis knows those of all scripts.
std::string with_unicode_words(std::string_view pattern) {
  constexpr std::string_view kWordCharacters = R"(\pL\pM\p{Nd}\p{Pc})";
  std::string wide;
  bool in_class = false;
  for (size_t i = 0; i < pattern.size(); ++i) {
    const std::string_view token = pattern.substr(i, pattern[i] == '\\' ? 2 : 1);
    i += token.size() - 1;
    if (token == "[" || token == "]") in_class = token == "[";
    if (token == "\\w" && in_class) {
      wide += kWordCharacters;
    } else if (!in_class && (token == "\\w" || token == "\\W")) {
      wide.append(token == "\\w" ? "[" : "[^").append(kWordCharacters).append("]");
    } else {
      wide += token;
    }
  }
  return wide;
}

}  // namespace

const RE2* Patterns::compile(Expression::Operator op, std::string_view pattern, bool is_wide, Budget& budget) {
  constexpr size_t kMostKept = 16;
  constexpr int64_t kMostMemory = 2 << 20;
  // A class such as \pL is short, but has hundreds of ranges.
  constexpr uint64_t kStepsPerByte = 2000;
  constexpr uint64_t kStepsPerInstruction = 50;
  for (const Compiled& known : compiled_) {
    if (known.op == op && known.pattern == pattern && known.is_wide == is_wide) return known.program.get();
  }
  if (!budget.spend(kStepsPerByte * pattern.size()) || !budget.take(kMostMemory)) return nullptr;
  if (compiled_.size() == kMostKept) compiled_.pop_back();
  RE2::Options options(RE2::Quiet);
  options.set_max_mem(kMostMemory);
  options.set_never_capture(true);
  const std::string source = op == Expression::Operator::kRegex ? std::string(pattern) : with_strict_dots(pattern);
  auto compiled = std::make_shared<RE2>(is_wide ? with_unicode_words(source) : source, options);
  // A long repetition of all letters is too large, and keeps the meaning that it has for ASCII.
  if (is_wide && !compiled->ok()) compiled = std::make_shared<RE2>(source, options);
  compiled_.push_back({op, pattern, is_wide, std::move(compiled)});
  const RE2& program = *compiled_.back().program;
  if (program.error_code() == RE2::ErrorPatternTooLarge) budget.fail("ERR", "the regular expression is too large");
  if (program.ok()) budget.spend(kStepsPerInstruction * static_cast<uint64_t>(program.ProgramSize()));
  return budget.failed() ? nullptr : &program;
}

bool Patterns::matches(Expression::Operator op, std::string_view text, std::string_view pattern, Budget& budget) {
  constexpr uint64_t kStepsPerCall = 8;
  const GrowthMeter::Pause pause;  // RE2 is not prepared for exceptions
  // A class of all letters makes a large program, which a text of ASCII does not need.
  const bool is_wide = op == Expression::Operator::kRegex && (pattern.contains("\\w") || pattern.contains("\\W")) &&
                       std::ranges::any_of(text, [](unsigned char byte) { return byte >= 0x80; });
  const RE2* program =
      budget.spend(kStepsPerCall + steps_to_read(pattern)) ? compile(op, pattern, is_wide, budget) : nullptr;
  if (program == nullptr || !program->ok()) return false;
  if (!budget.spend(text.size() * static_cast<uint64_t>(program->ProgramSize()) / 16)) return false;
  const RE2::Anchor anchor = op == Expression::Operator::kMatch ? RE2::ANCHOR_BOTH : RE2::UNANCHORED;
  return program->Match({text.data(), text.size()}, 0, text.size(), anchor, nullptr, 0);
}

}  // namespace guccho::json
