// Finds the best suggestions for a prefix.
//
// The rank of a suggestion is its score, divided by sqrt(1 + D), where its length and the prefix's differ by D
// characters. A suggestion that equals the prefix counts with the score 2^31. One that needs an edit of the prefix gets
// e^-2 of its rank. Equal ranks come in the order of their texts, so all copies of a dictionary answer alike.
#pragma once

#include <vector>

#include "node/types/suggestions/tree.h"

namespace guccho::suggestions {

// The work of a fuzzy search grows with the square of the prefix's length.
inline constexpr size_t kMaxPrefixBytes = 400;

struct Completion {
  const Suggestion* suggestion;
  float rank;
};

// With kOneEdit, one character of the prefix may be wrong, missing or superfluous.
enum class Tolerance : bool { kNone, kOneEdit };

// Returns at most `count` completions, the best first.
std::vector<Completion> complete(const Tree& tree, std::string_view prefix, Tolerance tolerance, size_t count);

}  // namespace guccho::suggestions
