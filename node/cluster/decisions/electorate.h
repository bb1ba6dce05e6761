// Agrees with the voters on the next voter list, by Paxos.
#pragma once

#include "node/cluster/decisions/forgotten_votes.h"
#include "node/cluster/decisions/list_adoption.h"
#include "node/cluster/decisions/next_list.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/step_context.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {

struct ListAgreementUses {
  StepContext& step_;
  SaveRequests& saves_;
  const Membership& nodes_;
  Node* const self_;
  VoterRegister& electorate_;
  ListState& lists_;
  const LocalData& data_;
  const Acceptor& acceptor_;
  const Voters& voters_;
  Messenger& messenger_;
  Heartbeats& heartbeats_;
  ForgottenVotes& forgotten_votes_;
  NextList& next_list_;
  ListAdoption& list_adoption_;
};

class ListAgreement : private ListAgreementUses {
 public:
  explicit ListAgreement(const ListAgreementUses& uses) : ListAgreementUses(uses) {}

  void tick();
  void on_electorate_message(Node& sender, const bus::ElectorateBody& body);

 private:
  bool has_enough_answers();
  bus::ElectorateBody message(bus::ElectorateBody::Step step);
  void send_body(Node& to, bus::ElectorateBody body);
  bus::ElectorateBody answer(const bus::ElectorateBody& q);
  void ask(bus::ElectorateBody::Step step);
  void propose(const bus::VoterList& value);
  void decided();
  void on_refusal(const bus::ElectorateBody& a);
  void on_answer(const NodeId& from, const bus::ElectorateBody& a);
  bool holds_abandoned_value() const;
};

}  // namespace guccho::cluster
