// The other replicas of this replica's primary, and their order. The primary must be known.
#pragma once

#include <vector>

#include "node/cluster/queries/copy.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/state/node.h"

namespace guccho::cluster {

struct SiblingsUses {
  Node* const self_;
  const Acceptor& acceptor_;
  const Copies& copies_;
};

class Siblings : private SiblingsUses {
 public:
  explicit Siblings(const SiblingsUses& uses) : SiblingsUses(uses) {}

  bool goes_first(const Node& sibling) const;
  std::vector<Node*> electable() const;
  uint32_t own_rank() const;
};

}  // namespace guccho::cluster
