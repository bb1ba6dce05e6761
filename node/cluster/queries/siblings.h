// The other replicas of this replica's primary, and their order. The primary must be known.
#pragma once

#include <vector>

#include "node/cluster/context.h"

namespace guccho::cluster {

class Siblings : Context {
 public:
  using Context::Context;

  bool goes_first(const Node& sibling) const;
  std::vector<const Node*> electable() const;
  uint32_t own_rank() const;
};

}  // namespace guccho::cluster
