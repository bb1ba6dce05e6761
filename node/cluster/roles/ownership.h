// Takes in what peers say about the owners of slots.
#pragma once

#include "node/cluster/config.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/shards.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/roles/arrival.h"
#include "node/cluster/roles/leftovers.h"
#include "node/cluster/roles/outdated_copy.h"
#include "node/cluster/roles/restart_check.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/roles/shard_moves.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct OwnershipUses {
  const Config& config_;
  StepContext& step_;
  SaveRequests& saves_;
  Membership& nodes_;
  Node* const self_;
  SlotOwners& slots_;
  const OwnRecords& own_;
  MoveState& moves_;
  Acceptor& acceptor_;
  const Shards& shards_;
  Messenger& messenger_;
  Leftovers& leftovers_;
  OutdatedCopy& outdated_copy_;
  MoveNews& move_news_;
  RoleChanges& roles_;
  RestartChecks& restart_checks_;
  Arrivals& arrivals_;
};

class Ownership : private OwnershipUses {
 public:
  explicit Ownership(const OwnershipUses& uses) : OwnershipUses(uses) {}

  void on_role_claim(Node& sender, const bus::Header& h);
  void on_slot_claims(Node& sender, const bus::Header& h);
  void on_update(const bus::UpdateBody& body);
  void on_event(const DatasetLoaded& e);
  void review_spare_keys();
  void release_unclaimed();
  // Takes the ledger's rosters in too.
  void learn_owners(const bus::Ledger& ledger);

 private:
  Millis unclaimed_delay() const;
  bool free_to_claim(Slot s, ConfigEpoch epoch) const;
  void note_unclaimed(Node& owner, ConfigEpoch epoch, const SlotSet& claimed);
  void rebind(Node& claimant, ConfigEpoch epoch, const SlotSet& claimed);
  SlotSet claimed_by_move(const Node& source, const Node& target) const;
  void correct_old_claims(Node& sender, const bus::Header& h);
  bool has_exactly(const Node& n, const SlotSet& slots) const;
  bool has_silent_primary() const;
};

}  // namespace guccho::cluster
