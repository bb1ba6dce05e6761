// Holds one protocol's state for each node. A node's state has the default value until the protocol changes it.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <vector>

#include "node/cluster/common/node.h"

namespace guccho::cluster {

template <class T>
class PerNode {
 public:
  const T& operator[](const Node& node) const {
    const Entry* entry = find(node);
    return entry != nullptr ? entry->value : kDefault;
  }
  // The reference is valid until the node is removed.
  T& operator[](const Node& node) {
    Entry* entry = find(node);
    return entry != nullptr ? entry->value : add(node);
  }

 private:
  struct Entry {
    uint64_t serial;  // zero in an unused entry
    T value;
  };
  static constexpr size_t kChunk = 16;

  Entry* find(const Node& node) const {
    Entry* entry =
        node.index / kChunk < chunks_.size() ? &(*chunks_[node.index / kChunk])[node.index % kChunk] : nullptr;
    return entry != nullptr && entry->serial == node.serial ? entry : nullptr;
  }
  T& add(const Node& node) {
    while (chunks_.size() <= node.index / kChunk) chunks_.push_back(std::make_unique<std::array<Entry, kChunk>>());
    Entry& entry = (*chunks_[node.index / kChunk])[node.index % kChunk];
    entry.serial = node.serial;
    entry.value = kDefault;
    return entry.value;
  }

  static inline const T kDefault = T();
  std::vector<std::unique_ptr<std::array<Entry, kChunk>>> chunks_;
};

}  // namespace guccho::cluster
