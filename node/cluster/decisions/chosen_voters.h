// Steers the voter list towards voters in different zones.
#pragma once

#include <optional>
#include <vector>

#include "node/cluster/context.h"
#include "node/cluster/quorum/voter_choice.h"

namespace guccho::cluster {

// The voters that this node would choose, and since when.
struct VoterTarget {
  std::vector<NodeId> voters;
  Instant since{};
};

class ChosenVoters : Context {
 public:
  using Context::Context;

  // All nodes are present and know chosen voters, and their places have allowed a useful list for a while.
  bool may_begin_to_choose();
  // Returns the next list, one of version 0 if nothing is to change, or nullopt if the classic rules apply.
  std::optional<bus::VoterList> next_chosen_list();

 private:
  bool holds_our_list(const Node& n) const;
  bool has_joined_another_cluster();
  bool needs_classic_voters();
  bool has_seat(const Node& n) const;
  std::vector<Nominee> nominees_of() const;
  bool has_settled(const VoterChoice& choice);
  bool may_worsen_balance(const VoterChoice& choice) const;
  bool is_unsettled() const;
  bus::VoterList chosen_list(std::vector<NodeId> voters) const;
  bus::VoterList joint_list(std::vector<NodeId> voters) const;
  bus::VoterList with_seat_changed(const NodeId& id) const;
  bus::VoterList step_towards(const std::vector<NodeId>& target) const;
  std::optional<bus::VoterList> keep_chosen();
  std::optional<bus::VoterList> return_to_classic();
  bus::VoterList end_joint_list();

  VoterTarget voter_target_;
};

}  // namespace guccho::cluster
