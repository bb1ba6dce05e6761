// Parses the patterns that select words and tags.
#pragma once

#include "node/search/query/scanner.h"

namespace guccho::search {

// Reads `a`, `a*`, `*a`, `*a*`, `%a%` or `w'a?'`. The text is not yet normalized.
Pattern read_word_pattern(QueryScanner& in);
// Reads what follows the opening brace of `{a | b* | "c"}`.
std::vector<Pattern> read_tag_patterns(QueryScanner& in);

}  // namespace guccho::search
