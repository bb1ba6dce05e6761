// Objects of more than 2 MiB. Each has a mapping of its own, which grows without a copy and goes back at once.
#pragma once

#include <cstddef>
#include <set>
#include <vector>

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

  void* allocate(size_t bytes);
  void free(void* object, size_t bytes);
  void* reallocate(void* object, size_t old_bytes, size_t new_bytes);

  // One pin for an object at a time.
  void pin(Pin& pin) { pins_.push_back(&pin); }
  void unpin(Pin& pin);

  // The size of the largest object of at most `most` bytes; 0 without one.
  size_t largest(size_t most) const;
  // Of the objects that have an owner, and of those that only a pin keeps. Any thread.
  size_t held() const { return held_.get(); }
  size_t pinned() const { return pinned_.get(); }

 private:
  Pin* pin_of(const void* object) const;
  void forget(size_t length);

  std::multiset<size_t> lengths_;
  std::vector<Pin*> pins_;
  Relaxed<size_t> held_;
  Relaxed<size_t> pinned_;
};

}  // namespace guccho::store
