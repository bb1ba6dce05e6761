// Hears of each change in a keyspace, so that search indexes can follow it.
#pragma once

#include "node/store/key.h"

namespace guccho::store {

// It must not use the keyspace during these calls.
class KeyObserver {
 public:
  virtual ~KeyObserver() = default;

  virtual void before_change(const KeyRef& key) = 0;
  virtual void before_flush(Slot slot) = 0;
};

}  // namespace guccho::store
