// Whether slots move at this node, and whether the voters could confirm a move now.
#pragma once

#include <string>

#include "node/cluster/context.h"

namespace guccho::cluster {

class MoveChecks : Context {
 public:
  using Context::Context;

  // No voter, and no node of the two shards, is known to lack the messages of a claim.
  bool can_confirm(const Node& from, const Node& to) const;
  // Why a claim for these two nodes would not be confirmed now. Empty: nothing speaks against it.
  std::string obstacle_to_claim(const bus::Claim& claim) const;
  // This node must keep its epoch, since that is part of a claim.
  bool is_moving() const;
  NodeId target_of_move() const;
  bool has_moved_shard_to(const Node& target) const;
};

}  // namespace guccho::cluster
