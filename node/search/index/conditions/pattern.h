// Compares the text of a term with a pattern, character by character and with regard to case.
#pragma once

#include "node/search/index/containers/budget.h"
#include "node/search/query/query.h"

namespace guccho::search::indexing {

// Only an exact pattern matches the empty text.
bool matches_pattern(const Pattern& pattern, std::string_view text, Budget& budget);

// All texts that match the pattern start with the result.
std::string_view fixed_prefix(const Pattern& pattern);

}  // namespace guccho::search::indexing
