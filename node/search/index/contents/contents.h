// The data of an index. Index changes it, and queries read it.
#pragma once

#include "node/search/index/contents/dictionary.h"
#include "node/search/index/contents/layout.h"
#include "node/search/index/contents/totals.h"
#include "node/search/index/contents/watchers.h"
#include "node/search/text/stemmer.h"
#include "node/search/text/stop_words.h"
#include "node/search/vectors/vector_index.h"

namespace guccho::search::indexing {

struct Contents {
  Contents(std::shared_ptr<const Definition> shared_definition, Memory& resource);
  ~Contents();

  // Returns true once the destructor has little left to free.
  bool free_step(Budget& budget);

  Memory& memory;
  const std::shared_ptr<const Definition> definition;
  const Layout layout;
  const StopWords stop_words;
  Stemmer stemmer;

  NameTable<Record> records;
  Dictionary dictionary;
  std::pmr::vector<SortedSet<CodeEntry>> codes;            // for each field
  std::pmr::vector<std::unique_ptr<VectorIndex>> vectors;  // for each field; null unless it is a VECTOR
  Totals totals;
  Watchers watchers;
};

}  // namespace guccho::search::indexing
