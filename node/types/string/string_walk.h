// A snapshot's walk through a string of more than 2 MiB, in parts of 64 KiB.
//
// The walk reads the value where it lies. A part ahead of the walk is copied just before a write changes it. The memory
// of a value that is replaced or deleted stays until the walk ends.
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "node/store/slab.h"
#include "node/store/value_walk.h"

namespace guccho::store {

class StringWalk final : public ValueWalk {
 public:
  StringWalk(uint64_t id, Slot slot, const Entry& entry, SnapshotSink& sink, SlabAllocator& alloc);
  ~StringWalk() override { mapped_.unpin(pin_); }

  size_t step(size_t budget_bytes) override;
  void before_bytes_change(const void* data, size_t offset, size_t length) override;
  size_t copied_bytes() const override { return copies_.size() * kPart; }

 private:
  static constexpr size_t kPart = size_t{64} << 10;

  std::string_view part_at(size_t offset) const { return {pin_.data + offset, std::min(kPart, size_ - offset)}; }

  MappedObjects& mapped_;
  MappedObjects::Pin pin_;
  const size_t size_;  // at the cut
  size_t position_ = 0;
  std::map<size_t, std::string> copies_;  // by offset
};

}  // namespace guccho::store
