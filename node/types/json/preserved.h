// The parts of a tree as they were at a snapshot's cut, if they have changed before the walk reached them.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "node/store/slab.h"
#include "node/types/json/chunk.h"

namespace guccho::json {

class Container;

// The keys are only names: a part may have been freed, and a new part may have its address.
struct Preserved {
  std::map<const Chunk*, std::string> elements;
  std::map<const Container*, std::vector<Chunk*>> chunks;
  size_t element_bytes = 0;
};

// What all containers of one tree share.
struct TreeMemory {
  store::SlabAllocator* slabs = nullptr;  // of the keyspace that has the document now
  size_t chunks = 0;
  // Null while no walk runs.
  Preserved* preserved = nullptr;
  // The walk does not need a part with this number: that part is new, or preserved, or has been read.
  uint64_t walk_number = 0;
};

}  // namespace guccho::json
