// The voter's side of an election.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "node/cluster/config.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/queries/copy.h"
#include "node/cluster/queries/copy_age.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/step_context.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {

struct VotingUses {
  const Config& config_;
  StepContext& step_;
  const SaveRequests& saves_;
  Node* const self_;
  const VoterRegister& electorate_;
  Acceptor& acceptor_;
  const Voters& voters_;
  const Copies& copies_;
  const CopyAge& copy_age_;
  Messenger& messenger_;
};

class Voting : private VotingUses {
 public:
  explicit Voting(const VotingUses& uses) : VotingUses(uses) {}

  void on_auth_request(Node& sender, const bus::Message& request);

 private:
  std::string reason_to_refuse(const Node& sender, const bus::Header& h);
  void report_refusal(const Node& sender, const bus::Header& h, std::string_view why);
  bool same_electorate(const bus::Header& h);

  std::pair<NodeId, CurrentEpoch> last_denied_;  // whose request in which epoch we refused last
};

}  // namespace guccho::cluster
