// The words that neither documents nor queries count.
#pragma once

#include "node/search/schema/definition.h"

namespace guccho::search {

class StopWords {
 public:
  explicit StopWords(const Definition& definition);

  bool contains(std::string_view folded_word) const;

 private:
  std::optional<std::vector<std::string>> custom_;  // folded and sorted
};

}  // namespace guccho::search
