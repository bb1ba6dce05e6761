// Checks the invariants that span several parts.
#pragma once

#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct StepCheckUses {
  const StepContext& step_;
  Node* const self_;
  const LocalData& data_;
  const MemberState& members_;
  const ServiceState& service_;
  const Acceptor& acceptor_;
};

class StepCheck : private StepCheckUses {
 public:
  struct Commitments {
    CurrentEpoch last_vote;
    ConfigEpoch config_epoch;
    bool is_primary = false;
  };

  explicit StepCheck(const StepCheckUses& uses) : StepCheckUses(uses) {}

  Commitments commitments() const;
  void check(const Commitments& before) const;
};

}  // namespace guccho::cluster
