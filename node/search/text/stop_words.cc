// The default stop words, which are those of Redis and Lucene.
#include "node/search/text/stop_words.h"

#include <algorithm>
#include <array>

namespace guccho::search {
namespace {

constexpr auto kDefaultStopWords = std::to_array<std::string_view>(
    {"a",   "an",    "and",  "are",   "as",    "at",   "be",   "but", "by",  "for",  "if",
     "in",  "into",  "is",   "it",    "no",    "not",  "of",   "on",  "or",  "such", "that",
     "the", "their", "then", "there", "these", "they", "this", "to",  "was", "will", "with"});
static_assert(std::ranges::is_sorted(kDefaultStopWords));

}  // namespace

StopWords::StopWords(const Definition& definition) : custom_(definition.stop_words) {
  if (!custom_) return;
  for (std::string& word : *custom_) word = normalized(word, definition.accents());
  std::ranges::sort(*custom_);
}

bool StopWords::contains(std::string_view folded_word) const {
  return custom_ ? std::ranges::binary_search(*custom_, folded_word)
                 : std::ranges::binary_search(kDefaultStopWords, folded_word);
}

}  // namespace guccho::search
