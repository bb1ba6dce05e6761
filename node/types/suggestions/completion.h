// Finds the best suggestions for a prefix.
//
// The rank of a suggestion is its score, divided by sqrt(1 + D), where its length and the prefix's differ by D
// characters. If it needs an edit of the prefix, the divisor is e^2 times as large. A negative score is multiplied
// instead, so that its rank falls too. Equal ranks come in the order of their texts, so all copies of a dictionary
// answer alike. A suggestion that equals the prefix comes before all others.
#pragma once

#include <vector>

#include "node/types/suggestions/tree.h"

namespace guccho::suggestions {

// The work of a fuzzy search grows with the square of the prefix's length.
inline constexpr size_t kMaxPrefixBytes = 400;

// Redis shows this rank for a suggestion that equals the prefix.
inline constexpr float kRankOfEqualText = 2147483648.0F;

struct Completion {
  const Suggestion* suggestion;
  float rank;
};

// With kOneEdit, one character of the prefix may be wrong, missing or superfluous.
enum class Tolerance : bool { kNone, kOneEdit };

// Returns at most `count` completions, the best first.
std::vector<Completion> complete(const Tree& tree, std::string_view prefix, Tolerance tolerance, size_t count);

}  // namespace guccho::suggestions
