// Delivering a big string, and copying its parts ahead of writes.
#include "node/types/string/string_walk.h"

#include <algorithm>

#include "node/base/growth.h"

namespace guccho::store {

StringWalk::StringWalk(uint64_t id, Slot slot, const Entry& entry, SnapshotSink& sink, SlabAllocator& alloc)
    : ValueWalk(id, slot, entry, sink),
      mapped_(alloc.mapped()),
      pin_{.data = static_cast<char*>(entry.external().data)},
      size_(entry.external().size) {
  mapped_.pin(pin_);
}

size_t StringWalk::step(size_t) {
  const auto copy = copies_.extract(position_);
  const std::string_view part = copy ? std::string_view(copy.mapped()) : part_at(position_);
  deliver_one(Type::kString, &part);
  position_ += part.size();
  if (position_ == size_) finish();
  return part.size();
}

void StringWalk::before_bytes_change(const void* data, size_t offset, size_t length) {
  if (data != pin_.data || offset >= size_) return;
  const size_t end = offset + std::min(length, size_ - offset);
  for (size_t at = std::max(position_, offset / kPart * kPart); at < end; at += kPart) {
    if (copies_.try_emplace(at, part_at(at)).second) note_growth(kPart);
  }
}

}  // namespace guccho::store
