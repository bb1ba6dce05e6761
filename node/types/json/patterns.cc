// RE2 never backtracks, so the sizes of the text and of the program bound its work.
#include "node/types/json/patterns.h"

#include <re2/re2.h>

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

}  // namespace

const RE2* Patterns::compile(Expression::Operator op, std::string_view pattern, Budget& budget) {
  constexpr size_t kMostKept = 16;
  constexpr int64_t kMostMemory = 2 << 20;
  // A class such as \pL is short, but has hundreds of ranges.
  constexpr uint64_t kStepsPerByte = 2000;
  constexpr uint64_t kStepsPerInstruction = 50;
  for (const Compiled& known : compiled_) {
    if (known.op == op && known.pattern == pattern) return known.program.get();
  }
  if (!budget.spend(kStepsPerByte * pattern.size()) || !budget.take(kMostMemory)) return nullptr;
  if (compiled_.size() == kMostKept) compiled_.pop_back();
  RE2::Options options(RE2::Quiet);
  options.set_max_mem(kMostMemory);
  options.set_never_capture(true);
  const std::string source = op == Expression::Operator::kRegex ? std::string(pattern) : with_strict_dots(pattern);
  compiled_.push_back({op, pattern, std::make_shared<RE2>(source, options)});
  const RE2& program = *compiled_.back().program;
  if (program.error_code() == RE2::ErrorPatternTooLarge) budget.fail("ERR", "the regular expression is too large");
  if (program.ok()) budget.spend(kStepsPerInstruction * static_cast<uint64_t>(program.ProgramSize()));
  return budget.failed() ? nullptr : &program;
}

bool Patterns::matches(Expression::Operator op, std::string_view text, std::string_view pattern, Budget& budget) {
  constexpr uint64_t kStepsPerCall = 8;
  const RE2* program = budget.spend(kStepsPerCall + steps_to_read(pattern)) ? compile(op, pattern, budget) : nullptr;
  if (program == nullptr || !program->ok()) return false;
  if (!budget.spend(text.size() * static_cast<uint64_t>(program->ProgramSize()) / 16)) return false;
  const RE2::Anchor anchor = op == Expression::Operator::kMatch ? RE2::ANCHOR_BOTH : RE2::UNANCHORED;
  return program->Match({text.data(), text.size()}, 0, text.size(), anchor, nullptr, 0);
}

}  // namespace guccho::json
