// Checks the invariants that span several parts.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class StepCheck : Context {
 public:
  struct Commitments {
    CurrentEpoch last_vote;
    ConfigEpoch config_epoch;
    bool is_primary = false;
  };

  using Context::Context;

  Commitments commitments() const;
  void check(const Commitments& before) const;
};

}  // namespace guccho::cluster
