// Finds the terms and the fields that a word of a query stands for.
#pragma once

#include "node/search/index/conditions/word_hits.h"

namespace guccho::search::indexing {

class WordExpander {
 public:
  struct Form {
    std::string term_name;
    TextFields fields;
  };

  WordExpander(Contents& contents, const Query& query);

  TextFields fields_of(const Word& word) const;
  // For an exact word: the word, the other words with its stem, and its stem as a word.
  std::vector<Form> forms_of(const Word& word);

 private:
  Contents& contents_;
  TextFields stemmed_;
  std::optional<Stemmer> other_language_;
};

}  // namespace guccho::search::indexing
