// Calls libstemmer.
#include "node/search/text/stemmer.h"

#include <libstemmer.h>

#include <algorithm>
#include <array>

namespace guccho::search {
namespace {

// The list does not come from the library, so that all nodes accept the same definitions.
constexpr auto kStemmedLanguages = std::to_array<std::string_view>(
    {"arabic",  "armenian", "basque",     "catalan", "danish",    "dutch",      "english",
     "finnish", "french",   "german",     "greek",   "hindi",     "hungarian",  "indonesian",
     "irish",   "italian",  "lithuanian", "nepali",  "norwegian", "portuguese", "romanian",
     "russian", "serbian",  "spanish",    "swedish", "tamil",     "turkish",    "yiddish"});

// The library keeps a buffer as big as the longest word that it has seen.
constexpr size_t kLongestStemmedWord = 256;

}  // namespace

bool is_known_language(std::string_view language) {
  // Chinese has no stems, and every index finds its words.
  return language == "chinese" || std::ranges::find(kStemmedLanguages, language) != kStemmedLanguages.end();
}

Stemmer::Stemmer(const std::string& language)
    : stemmer_(sb_stemmer_new(language.c_str(), "UTF_8"), sb_stemmer_delete) {}

std::string Stemmer::stem(std::string_view folded_word) {
  if (!stemmer_ || folded_word.empty() || folded_word.size() > kLongestStemmedWord) return std::string(folded_word);
  const sb_symbol* stem = sb_stemmer_stem(stemmer_.get(), reinterpret_cast<const sb_symbol*>(folded_word.data()),
                                          static_cast<int>(folded_word.size()));
  const auto size = stem == nullptr ? 0 : static_cast<size_t>(sb_stemmer_length(stemmer_.get()));
  return size == 0 ? std::string(folded_word) : std::string(reinterpret_cast<const char*>(stem), size);
}

}  // namespace guccho::search
