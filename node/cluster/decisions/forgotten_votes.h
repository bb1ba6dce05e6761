// Decides when a voter that has lost its promises may vote again.
#pragma once

#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/step_context.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {

struct ForgottenVotesUses {
  StepContext& step_;
  SaveRequests& saves_;
  const Membership& nodes_;
  Node* const self_;
  VoterRegister& electorate_;
  const ListState& lists_;
  const Voters& voters_;
};

class ForgottenVotes : private ForgottenVotesUses {
 public:
  explicit ForgottenVotes(const ForgottenVotesUses& uses) : ForgottenVotesUses(uses) {}

  void remember_if_harmless();

 private:
  bool counts_as_we_do(const Node& n) const;
  bool all_others_count_as_we_do() const;
  bool no_majority_without_them() const;
  bool primaries_vote();
};

}  // namespace guccho::cluster
