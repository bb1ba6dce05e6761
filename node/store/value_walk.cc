// Which walk goes through which kind of value.
#include "node/store/value_walk.h"

#include "node/store/element_walk.h"
#include "node/types/list/list_walk.h"
#include "node/types/stream/stream_parts.h"
#include "node/types/string/string_walk.h"

namespace guccho::store {

std::unique_ptr<ValueWalk> ValueWalk::begin(uint64_t id, Slot slot, const Entry& entry, SnapshotSink& sink, SlabAllocator& alloc) {
  switch (entry.type()) {
    case Type::kString:
      return std::make_unique<StringWalk>(id, slot, entry, sink, alloc);
    case Type::kList:
      return std::make_unique<ListWalk>(id, slot, entry, sink);
    case Type::kStream:
      return std::make_unique<StreamParts>(id, slot, entry, sink);
    default:
      return std::make_unique<ElementWalk>(id, slot, entry, sink);
  }
}

}  // namespace guccho::store
