// The target's side of a move.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class Arrivals : Context {
 public:
  using Context::Context;

  Answer handle(const request::ExpectSlots& r);
  Answer handle(const request::OfferClaim& r);
  Answer handle(const request::EndArrival& r);
  // A peer says that this node has a newer epoch than it knows of.
  void on_own_slots(const bus::UpdateBody& body);
  void on_arrival_query(const Node& sender, const bus::Claim& claim);
  void on_source_idle(const Node& sender, const bus::Claim& claim);
  // After each event.
  void review();

 private:
  void end_arrival();
  void drop_copy();
  bus::Claim query_of() const;
  void ask_for_outcome();
  const Node* later_owner(Slot slot) const;
};

}  // namespace guccho::cluster
