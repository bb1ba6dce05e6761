// A part of a document that can be parsed, stored and sent by itself.
//
// The text {"a":[1,2,3],"b":4}, cut after the 1, has the fragments {"a":[1]} and {"a":[2,3],"b":4}. The second one
// continues two containers: it adds 2 and 3 to $["a"], and "b" to $.
#pragma once

#include <string>
#include <vector>

#include "node/types/json/packing.h"

namespace guccho::json {

// The containers that are open at a cut. Each one is the last element of the one before it.
struct OpenContainers {
  struct Level {
    Kind kind;
    uint32_t count;    // of its elements before the cut
    size_t path_size;  // its path is a prefix of `path`
  };
  std::vector<Level> levels;
  std::string path;
};

struct Fragment {
  struct Addition {
    std::string_view path;
    Kind kind;
    uint32_t position;
    Run elements;

    Children children() const { return {kind, elements.bytes, position}; }
  };

  // A document's first fragment is its root as far as that goes, and has no additions.
  bool is_first() const { return continued.levels.empty(); }
  Value root() const { return Value(packed.data()); }
  std::vector<Addition> additions() const;

  Buffer packed;
  size_t text_bytes = 0;
  OpenContainers continued;
};

// Appends ["name"] or [position].
void print_selector(Buffer& path, Kind container, const Element& element);

}  // namespace guccho::json
