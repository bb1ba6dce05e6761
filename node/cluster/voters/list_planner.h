// Plans the next version of the voter list for the `Voters` class. The plan is only a proposal: each voter checks that
// the change is safe.
#pragma once

#include <optional>
#include <vector>

#include "node/cluster/context.h"
#include "node/cluster/voters/voter_choice.h"

namespace guccho::cluster {

class ListPlanner : Context {
 public:
  using Context::Context;

  // True if this node should propose the next list. Only one node does so, to avoid competing ballots. Several
  // proposers would still be safe.
  bool is_proposer() const;
  // Returns the next version to propose, or nullopt if the list should stay as it is.
  std::optional<bus::VoterList> next_list();
  // True if the cluster may switch to voters chosen by zone and machine. Every node must be reachable, hold this node's
  // list and allow the switch. The chosen set must have stayed the same for a while. The switch must also gain
  // something: either the chosen set keeps a majority when a zone or a machine fails, or more than kMaxClassicVoters
  // nodes vote now.
  bool may_begin_to_choose();

 private:
  using Plan = std::optional<bus::VoterList>;

  const bus::VoterList& list() const;
  bus::VoterList next_version(bool is_chosen) const;

  // classic_voters.cc
  Plan next_classic_list() const;
  Plan yield_to_rival() const;
  bool may_add_newcomers() const;
  bool must_wait_for_owners() const;

  // chosen_voters.cc
  bool has_seat(const Node& node) const;
  bool holds_our_list(const Node& node) const;
  bool has_joined_another_cluster() const;
  bool needs_classic_voters() const;
  VoterChoice choose() const;
  bool has_settled(const VoterChoice& choice);
  bool may_worsen_balance(const VoterChoice& choice) const;
  bool is_unsettled() const;
  bus::VoterList joint_list(std::vector<NodeId> voters) const;
  bus::VoterList with_seat_changed(const NodeId& id) const;
  Plan step_towards(const std::vector<NodeId>& target) const;
  Plan keep_chosen();
  Plan return_to_classic();

  // The voters that this node would choose, and the time at which that choice last changed.
  std::vector<NodeId> target_;
  Instant target_since_{};
};

}  // namespace guccho::cluster
