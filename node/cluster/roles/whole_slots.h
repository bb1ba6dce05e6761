// The source's requests of a move, and the switch without a confirmation.
#pragma once

#include <optional>

#include "node/cluster/context.h"

namespace guccho::cluster {

class WholeSlotMoves : Context {
 public:
  using Context::Context;

  Answer handle(const request::LeaveSlots& r);
  // The source of these slots, if they may be copied here.
  OrRefusal<const Node*> check_import(const SlotSet& slots, const NodeId& from);
  Answer handle(const request::ReceiveSlots& r);
  Answer handle(const request::ClaimReceived& r);
  Answer handle(const request::GiveSlots& r);
  Answer handle(const request::KeepSlots& r);

 private:
  OrRefusal<const Node*> other_primary(const NodeId& id);
  std::optional<Slot> first_not_of(const SlotSet& slots, const Node* node) const;
  Answer shown();
  void take_newest_epoch(uint64_t lead);
};

}  // namespace guccho::cluster
