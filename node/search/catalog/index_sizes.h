// The memory of a node's indexes. A snapshot carries it for the restore of release 0.4.0, which checks that they fit.
#pragma once

#include <map>

#include "node/search/schema/wire.h"

namespace guccho::search {

struct IndexSize {
  uint64_t bytes = 0;
  uint64_t documents = 0;
};

// By the name of the index.
using IndexSizes = std::map<std::string, IndexSize, std::less<>>;

inline std::string encode_sizes(const IndexSizes& sizes) {
  std::string bytes;
  WireWriter out(bytes);
  for (const auto& [name, size] : sizes) {
    out.text(name);
    out.integer(size.bytes);
    out.integer(size.documents);
  }
  return bytes;
}

}  // namespace guccho::search
