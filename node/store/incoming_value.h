// Memory of a keyspace that a socket fills with a long string, before the string's command runs.
#pragma once

#include <span>
#include <utility>

#include "node/store/keyspace.h"

namespace guccho::store {

// Keyspace::set_string() takes the block over instead of copying its bytes. A keyspace has at most one at a time.
class IncomingValue {
 public:
  IncomingValue(Keyspace& keyspace, size_t size)
      : keyspace_(keyspace), bytes_(static_cast<char*>(keyspace.allocator().allocate(size)), size) {
    keyspace_.incoming_ = bytes_;
  }
  ~IncomingValue() {
    if (!std::exchange(keyspace_.incoming_, {}).empty()) keyspace_.allocator().free(bytes_.data(), bytes_.size());
  }
  IncomingValue(const IncomingValue&) = delete;
  IncomingValue& operator=(const IncomingValue&) = delete;

  std::span<char> bytes() const { return bytes_; }

 private:
  Keyspace& keyspace_;
  const std::span<char> bytes_;
};

}  // namespace guccho::store
