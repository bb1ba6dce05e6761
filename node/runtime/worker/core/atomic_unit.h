// Marks the time in which this thread runs a command, a script or a transaction, whose writes must show together.
#pragma once

#include <cstdint>

namespace guccho::runtime {

// Scopes nest, and the outermost one is the unit.
class AtomicUnit {
 public:
  AtomicUnit() { ++depth_; }
  ~AtomicUnit() {
    if (--depth_ == 0) first_key_ = 0;
  }
  AtomicUnit(const AtomicUnit&) = delete;
  AtomicUnit& operator=(const AtomicUnit&) = delete;

  // Notes the change of an indexed key. Returns whether the unit has changed another one before.
  static bool note_document(uint64_t key_hash) {
    if (depth_ == 0) return false;
    const uint64_t key = key_hash | 1;
    if (first_key_ == 0) first_key_ = key;
    return first_key_ != key;
  }

 private:
  static inline thread_local constinit int depth_ = 0;
  static inline thread_local constinit uint64_t first_key_ = 0;
};

}  // namespace guccho::runtime
