// The digests by which a node of the flat bus notices that it has missed news.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class ClusterDigests : Context {
 public:
  using Context::Context;

  uint64_t hash_of_own_facts() const;
  // With each view.
  void update();
  void note_announced();
};

}  // namespace guccho::cluster
