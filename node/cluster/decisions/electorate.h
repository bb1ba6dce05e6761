// Agrees with the voters on the next voter list, by Paxos.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class ListAgreement : Context {
 public:
  using Context::Context;

  void tick();
  void on_electorate_message(const Node& sender, const bus::ElectorateBody& body);

 private:
  bool has_enough_answers();
  bus::ElectorateBody message(bus::ElectorateBody::Step step);
  void send_body(const Node& to, bus::ElectorateBody body);
  bus::ElectorateBody answer(const bus::ElectorateBody& q);
  void ask(bus::ElectorateBody::Step step);
  void propose(const bus::VoterList& value);
  void decided();
  void on_refusal(const bus::ElectorateBody& a);
  void on_answer(const NodeId& from, const bus::ElectorateBody& a);
  bool holds_abandoned_value() const;
};

}  // namespace guccho::cluster
