// The CLUSTER subcommands that assign slots, or move them key by key.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class SlotRequests : Context {
 public:
  using Context::Context;

  Answer handle(const request::AddSlots& r);
  Answer handle(const request::DelSlots& r);
  Answer handle(const request::FlushSlots&);
  Answer handle(const request::SetSlotMigrating& r);
  Answer handle(const request::SetSlotImporting& r);
  Answer handle(const request::SetSlotStable& r);
  Answer handle(const request::SetSlotNode& r);

 private:
  OrRefusal<void> setslot_may(Slot slot) const;
  OrRefusal<const Node*> setslot_target(Slot slot, const NodeId& id, const char* unknown);
  Answer opened();
  OrRefusal<void> may_move_by_key() const;
  void finish_import(Slot slot);
};

}  // namespace guccho::cluster
