// Tells this primary's replicas of slots that move. A replica that takes over goes on from there.
#pragma once

#include <string>

#include "node/cluster/context.h"

namespace guccho::cluster {

class MoveNews : Context {
 public:
  using Context::Context;

  void tell_moves();
  void tick();
  void on_module(const Node& sender, const bus::ModuleBody& body);
  void inherit_moves();
  // A node took another one's place, and with it the slots that move to or from it.
  void replace_in_moves(const NodeId& old, const NodeId& successor);
  // Some node asks for votes on this claim.
  void note_claim(const bus::Claim& claim);
  // Answers once our replicas know which slots are ours, or do not say so in time.
  void answer_when_known(RequestId request, std::string text);
  void settle_awaited();

 private:
  std::string print_moves() const;
  bool all_know() const;
};

}  // namespace guccho::cluster
