// The form in which an index keeps a word, and in which a query looks for it.
#pragma once

#include <string>
#include <string_view>

namespace guccho::search {

enum class Accents : bool { kKeep, kFold };

// Appends the word in Unicode's form NFKC_Casefold. A word that is very long, or not UTF-8, only loses its case.
void append_normalized(std::string_view word, Accents accents, std::string& out);

// Normalization sorts the accents of a letter. So those at the end of a prefix need not be the first ones in the word.
std::string_view without_final_accents(std::string_view prefix);

inline std::string normalized(std::string_view word, Accents accents) {
  std::string out;
  append_normalized(word, accents, out);
  return out;
}

}  // namespace guccho::search
