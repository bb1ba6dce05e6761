// One protocol's state for each node. A node that the protocol has not touched has the default value.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "node/cluster/common/node.h"

namespace guccho::cluster {

template <class T>
class PerNode {
 public:
  const T& operator[](const Node& node) const {
    const bool is_set =
        node.index < entries_.size() && entries_[node.index] && entries_[node.index]->serial == node.serial;
    return is_set ? entries_[node.index]->value : kDefault;
  }
  // The reference is valid until the node is removed.
  T& operator[](const Node& node) {
    if (node.index >= entries_.size()) entries_.resize(node.index + 1);
    std::unique_ptr<Entry>& entry = entries_[node.index];
    if (!entry || entry->serial != node.serial) entry = std::make_unique<Entry>(Entry{node.serial, T()});
    return entry->value;
  }

 private:
  struct Entry {
    uint64_t serial;
    T value;
  };

  static inline const T kDefault = T();
  std::vector<std::unique_ptr<Entry>> entries_;
};

}  // namespace guccho::cluster
