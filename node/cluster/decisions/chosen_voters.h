// Steers the voter list towards voters in different zones.
#pragma once

#include <optional>
#include <vector>

#include "node/cluster/config.h"
#include "node/cluster/quorum/voter_choice.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/failure_detector.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {

// The voters that this node would choose, and since when.
struct VoterTarget {
  std::vector<NodeId> voters;
  Instant since{};
};

struct ChosenVotersUses {
  const Config& config_;
  const StepContext& step_;
  const Membership& nodes_;
  Node* const self_;
  const SlotOwners& slots_;
  const FailureDetector& failures_;
  const VoterRegister& electorate_;
  const Voters& voters_;
};

class ChosenVoters : private ChosenVotersUses {
 public:
  explicit ChosenVoters(const ChosenVotersUses& uses) : ChosenVotersUses(uses) {}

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
