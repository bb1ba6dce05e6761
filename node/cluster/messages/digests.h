// The digests by which a node of the flat bus notices that it has missed news.
#pragma once

#include "node/cluster/config.h"
#include "node/cluster/state/bus_state.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/step_context.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {

struct ClusterDigestsUses {
  const Config& config_;
  const StepContext& step_;
  Membership& nodes_;
  Node* const self_;
  const VoterRegister& electorate_;
  BusState& bus_;
  const LocalData& data_;
};

class ClusterDigests : private ClusterDigestsUses {
 public:
  explicit ClusterDigests(const ClusterDigestsUses& uses) : ClusterDigestsUses(uses) {}

  uint64_t hash_of_own_facts() const;
  // With each view.
  void update();
  void note_announced();
};

}  // namespace guccho::cluster
