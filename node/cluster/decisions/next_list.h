// Which voter list should come next, and which node proposes it.
#pragma once

#include <vector>

#include "node/cluster/decisions/chosen_voters.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/step_context.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {

struct NextListUses {
  const StepContext& step_;
  const Membership& nodes_;
  Node* const self_;
  const VoterRegister& electorate_;
  const ListState& lists_;
  const Voters& voters_;
  ChosenVoters& chosen_voters_;
};

class NextList : private NextListUses {
 public:
  explicit NextList(const NextListUses& uses) : NextListUses(uses) {}

  bus::VoterList choose();
  bool is_proposer();

 private:
  bool must_give_way() const;
  bus::VoterList give_way() const;
  bool must_wait_for_owners(const bus::VoterList& list) const;
  std::vector<NodeId> newcomers(const bus::VoterList& list, bool primaries) const;
  bool others_will_follow() const;
};

}  // namespace guccho::cluster
