// What a node refuses while it stops or stalls.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class FitnessChecks : Context {
 public:
  using Context::Context;

  bool refuses_meets() const;
  OrRefusal<void> check_fitness(const Request& request) const;
};

}  // namespace guccho::cluster
