// Objects of more than 2 MiB. Each has a mapping of its own, which grows without a copy and goes back at once.
#pragma once

#include <cstddef>
#include <vector>

#include "node/base/arena.h"
#include "node/base/relaxed.h"

namespace guccho::store {

// Single-threaded but for the counters. `bytes` is always the object's footprint.
class MappedObjects {
 public:
  // A reader's hold on an object: `data` follows the object when it moves, and a free waits for the end of the hold.
  struct Pin {
    char* data = nullptr;
    size_t freed_bytes = 0;  // 0 while the owner has the object
  };

  explicit MappedObjects(Arena& arena) : arena_(arena) {}

  void* allocate(size_t bytes);
  // `from` is the arena that has the object's mapping. What reallocate() returns is this allocator's own.
  void free(void* object, size_t bytes, Arena& from);
  void* reallocate(void* object, size_t old_bytes, size_t new_bytes, Arena& from);

  // One pin for an object at a time.
  void pin(Pin& pin) { pins_.push_back(&pin); }
  void unpin(Pin& pin);

  // The size of the largest object of at most `most` bytes; 0 without one.
  size_t largest(size_t most) const { return arena_.longest_mapping(most); }
  // Of the objects that have an owner, and of those that only a pin keeps. Any thread.
  size_t held() const { return arena_.mapped_bytes(); }
  size_t pinned() const { return pinned_.get(); }

 private:
  Pin* pin_of(const void* object) const;

  Arena& arena_;
  std::vector<Pin*> pins_;
  Relaxed<size_t> pinned_;
};

}  // namespace guccho::store
