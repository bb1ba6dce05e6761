// The text of a mark.
#include "node/base/intake_mark.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>

namespace guccho {
namespace {

constexpr std::array<std::string_view, 6> kIntakeStates = {"none",      "restoring", "copying",
                                                           "following", "halted",    "complete"};

}  // namespace

std::string_view to_string(IntakeMark::State state) {
  return kIntakeStates.at(static_cast<size_t>(state));
}

std::string IntakeMark::str() const {
  return is_set() ? fmt::format("{}:{:x}:{:x}", to_string(state), run, source) : std::string(to_string(state));
}

std::optional<IntakeMark> IntakeMark::parse(std::string_view text) {
  const std::string_view word = text.substr(0, text.find(':'));
  const auto* const found = std::ranges::find(kIntakeStates, word);
  if (found == kIntakeStates.end()) return std::nullopt;
  IntakeMark mark{.state = static_cast<State>(found - kIntakeStates.begin())};
  const char* at = text.data() + word.size();
  const char* const end = text.data() + text.size();
  for (uint64_t* number : {&mark.run, &mark.source}) {
    if (at != end) at = std::from_chars(at + 1, end, *number, 16).ptr;
  }
  return mark.str() == text ? std::optional(mark) : std::nullopt;
}

}  // namespace guccho
