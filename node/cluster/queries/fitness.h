// What a node refuses while it stops or stalls.
#pragma once

#include "node/cluster/refusal.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/node.h"

namespace guccho::cluster {

struct FitnessChecksUses {
  Node* const self_;
  const LocalData& data_;
};

class FitnessChecks : private FitnessChecksUses {
 public:
  explicit FitnessChecks(const FitnessChecksUses& uses) : FitnessChecksUses(uses) {}

  bool refuses_meets() const;
  OrRefusal<void> check_fitness(const Request& request) const;
};

}  // namespace guccho::cluster
