// The memory of a node's indexes. A snapshot carries it, so that a restore can check beforehand that they fit.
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

// The sizes only feed an estimate, so bytes that cannot be read give none.
inline IndexSizes decode_sizes(std::string_view bytes) {
  IndexSizes sizes;
  WireReader in(bytes);
  while (!in.at_end()) {
    IndexSize& size = sizes[std::string(in.text())];
    size = {.bytes = in.integer(), .documents = in.integer()};
  }
  return in.failed() ? IndexSizes() : sizes;
}

}  // namespace guccho::search
