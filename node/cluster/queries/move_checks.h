// Whether slots move at this node, and whether the voters could confirm a move now.
#pragma once

#include <string>

#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/round.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/node.h"

namespace guccho::cluster {

struct MoveChecksUses {
  const Membership& nodes_;
  Node* const self_;
  const MoveState& moves_;
  const Acceptor& acceptor_;
  const RoundContext& rounds_;
  const Voters& voters_;
};

class MoveChecks : private MoveChecksUses {
 public:
  explicit MoveChecks(const MoveChecksUses& uses) : MoveChecksUses(uses) {}

  // No voter, and no node of the two shards, is known to lack the messages of a claim.
  bool can_confirm(const Node& from, const Node& to) const;
  // Why a claim for these two nodes would not be confirmed now. Empty: nothing speaks against it.
  std::string obstacle_to_claim(const bus::Claim& claim) const;
  // This node must keep its epoch, since that is part of a claim.
  bool is_moving() const;
  NodeId target_of_move() const;
};

}  // namespace guccho::cluster
