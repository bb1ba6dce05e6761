// Finds the words of a query in the text of a hit.
#pragma once

#include "node/search/index/containers/budget.h"
#include "node/search/query/query.h"
#include "node/search/text/stemmer.h"
#include "node/search/text/stop_words.h"

namespace guccho::search {

// A word, or one letter of an unspaced script.
struct TextWord {
  size_t start = 0;
  size_t end = 0;
  bool is_wanted = false;
};

class WordFinder {
 public:
  WordFinder(const Definition& definition, const Query& query);

  // Returns the words of the text. It stops early once the budget is exhausted.
  std::vector<TextWord> find(std::string_view text, size_t field, indexing::Budget& budget);

 private:
  struct Wanted {
    Pattern pattern;
    const FieldMask* fields = nullptr;
    std::optional<std::string> stem;
  };

  void add_words(const Clause& clause, Stemmer* query_stemmer);
  // Returns the size of the longest pattern that matches the token, or nullopt.
  std::optional<size_t> matched_bytes(const Token& token, size_t field, indexing::Budget& budget);

  const Definition& definition_;
  StopWords stop_words_;
  Stemmer stemmer_;
  std::vector<Wanted> wanted_;
};

}  // namespace guccho::search
