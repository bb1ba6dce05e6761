// The words that neither documents nor queries count.
#pragma once

#include "node/search/schema/definition.h"
#include "node/search/text/tokenizer.h"

namespace guccho::search {

class StopWords {
 public:
  explicit StopWords(const Definition& definition);

  bool contains(std::string_view folded_word) const;
  // A run of unspaced letters keeps all its tokens, or a phrase would miss it.
  bool excludes(const Token& token) const { return token.kind == Token::Kind::kWord && contains(token.text); }

 private:
  std::optional<std::vector<std::string>> custom_;  // folded and sorted
};

}  // namespace guccho::search
