// Takes in what peers say about the owners of slots.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class Ownership : Context {
 public:
  using Context::Context;

  void on_role_claim(const Node& sender, const bus::Header& h);
  void on_slot_claims(const Node& sender, const bus::Header& h);
  void on_update(const bus::UpdateBody& body);
  void on_event(const DatasetLoaded& e);
  void send_update(const Node& to, const Node& owner);
  bool has_newer_owner(const SlotSet& slots, ConfigEpoch epoch) const;
  bool has_newer_owner(Slot slot, ConfigEpoch epoch) const;
  void resume(const bus::UpdateBody& told);
  void review_spare_keys();
  void release_unclaimed();
  // Takes the ledger's rosters in too.
  void learn_owners(const bus::Ledger& ledger);

 private:
  Millis unclaimed_delay() const;
  bool free_to_claim(Slot s, ConfigEpoch epoch) const;
  void note_unclaimed(const Node& owner, ConfigEpoch epoch, const SlotSet& claimed);
  void rebind(const Node& claimant, ConfigEpoch epoch, const SlotSet& claimed);
  SlotSet claimed_by_move(const Node& source, const Node& target) const;
  void correct_old_claims(const Node& sender, const bus::Header& h);
  bool has_exactly(const Node& n, const SlotSet& slots) const;
  bool has_silent_primary() const;
};

}  // namespace guccho::cluster
