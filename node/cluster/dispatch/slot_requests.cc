// Checks, texts and effects are those of redis-server 7.0.
#include "node/cluster/dispatch/slot_requests.h"

#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/persisted.h"
#include "node/cluster/roles/leftovers.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/roles/shard_moves.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/slot_owners.h"

namespace guccho::cluster {
namespace {

using Kind = Refusal::Kind;

}  // namespace

Answer SlotRequests::handle(const request::AddSlots& r) {
  std::optional<Slot> busy;
  r.slots.for_each([&](Slot s) {
    if (!busy && slots_.owner(s) != nullptr) busy = s;
  });
  if (busy) return refuse(Kind::kWrongOwner, fmt::format("ERR Slot {} is already busy", busy->value));
  // Redis allows it. Here the replica would take writes, which its next sync would delete.
  if (self_->is_replica()) return refuse(Kind::kWrongRole, "ERR Please use ADDSLOTS only with masters.");
  r.slots.for_each([&](Slot s) {
    moves_.importing.erase(s.value);
    slots_.assign(s, *self_);
  });
  move_news_.tell_moves();  // a replica may take new keys of these slots for the remains of a move
  files_->must_save();
  return "OK";
}

Answer SlotRequests::handle(const request::DelSlots& r) {
  std::optional<Slot> free;
  r.slots.for_each([&](Slot s) {
    if (!free && slots_.owner(s) == nullptr) free = s;
  });
  if (free) return refuse(Kind::kWrongOwner, fmt::format("ERR Slot {} is already unassigned", free->value));
  r.slots.for_each([&](Slot s) {
    moves_.migrating.erase(s.value);
    slots_.unassign(s);
  });
  files_->must_save();
  return "OK";
}

Answer SlotRequests::handle(const request::FlushSlots&) {
  if (!copy_->non_empty().empty())
    return refuse(Kind::kNotEmpty, "ERR DB must be empty to perform CLUSTER FLUSHSLOTS.");
  slots_.unassign_all(*self_);
  moves_.migrating.clear();
  files_->must_save();
  return "OK";
}

// Whether SETSLOT may touch the slot: not while it moves as a whole.
OrRefusal<void> SlotRequests::setslot_may(Slot slot) const {
  if (self_->is_replica()) return refuse(Kind::kWrongRole, "ERR Please use SETSLOT only with masters.");
  const bus::Claim* claim = acceptor_->claim_about(self_->id);
  if (moves_.leaving.slots.contains(slot) || moves_.receiving.slots.contains(slot) ||
      own_.arrival.slots.contains(slot) || (claim != nullptr && SlotSet::of(claim->moved).contains(slot))) {
    return refuse(Kind::kSlotMoving,
                  fmt::format("ERR Slot {} is being moved by this node: try again when that has ended", slot.value));
  }
  return {};
}

// The node that a SETSLOT names.
OrRefusal<const Node*> SlotRequests::setslot_target(Slot slot, const NodeId& id, const char* unknown) {
  if (const auto s = setslot_may(slot); !s) return std::unexpected(s.error());
  const Node* n = nodes_->find_member(id);
  if (n == nullptr) return refuse(Kind::kUnknownNode, fmt::format("ERR {} {}", unknown, id.view()));
  if (n->is_replica()) return refuse(Kind::kPeerIsReplica, "ERR Target node is not a master");
  return n;
}

// A slot was opened for a move key by key, or closed. Our replicas hear of it before the answer; should this process
// end, it is they who must know. The disk has time: a process that comes back has none of the keys.
Answer SlotRequests::opened() {
  step_->changes.note_topology();
  files_->save_later();
  step_->changed(Urgency::kNow);
  move_news_.tell_moves();
  return "OK";
}

OrRefusal<void> SlotRequests::may_move_by_key() const {
  return in_sync_->check_order("A move key by key", "Use CLUSTER MIGRATESLOTS");
}

Answer SlotRequests::handle(const request::SetSlotMigrating& r) {
  if (const auto s = may_move_by_key(); !s) return std::unexpected(s.error());
  if (self_->is_primary() && slots_.owner(r.slot) != self_) {
    return refuse(Kind::kWrongOwner, fmt::format("ERR I'm not the owner of hash slot {}", r.slot.value));
  }
  const auto target = setslot_target(r.slot, r.to, "I don't know about node");
  if (!target) return std::unexpected(target.error());
  if (*target == self_) return refuse(Kind::kNamesSelf, "ERR Can't migrate a slot to the node that owns it");
  moves_.migrating[r.slot.value] = r.to;
  return opened();
}

Answer SlotRequests::handle(const request::SetSlotImporting& r) {
  if (const auto s = may_move_by_key(); !s) return std::unexpected(s.error());
  if (self_->is_primary() && slots_.owner(r.slot) == self_) {
    return refuse(Kind::kWrongOwner, fmt::format("ERR I'm already the owner of hash slot {}", r.slot.value));
  }
  const auto target = setslot_target(r.slot, r.from, "I don't know about node");
  if (!target) return std::unexpected(target.error());
  moves_.importing[r.slot.value] = r.from;
  slots_.note_claimed(r.slot);
  leftovers_.withdraw_proof(SlotSet::of(std::array{SlotRange{r.slot, r.slot}}));
  return opened();
}

Answer SlotRequests::handle(const request::SetSlotStable& r) {
  if (const auto s = setslot_may(r.slot); !s) return std::unexpected(s.error());
  moves_.importing.erase(r.slot.value);
  moves_.migrating.erase(r.slot.value);
  return opened();
}

// The end of a migration that brought the slot here: the new claim needs an epoch of its own, greater than the old
// owner's, and everybody should know at once.
void SlotRequests::finish_import(Slot slot) {
  moves_.importing.erase(slot.value);
  roles_.bump_epoch_without_consensus();
  step_->notice(fmt::format("This node claims the imported slot {} with the highest epoch", slot.value));
  gossip_->broadcast_pong();
}

Answer SlotRequests::handle(const request::SetSlotNode& r) {
  const auto target = setslot_target(r.slot, r.node, "Unknown node");
  if (!target) return std::unexpected(target.error());
  const Node& n = **target;
  const bool was_mine = slots_.owner(r.slot) == self_;
  if (was_mine && &n != self_ && copy_->non_empty().contains(r.slot)) {
    return refuse(
        Kind::kNotEmpty,
        fmt::format("ERR Can't assign hashslot {} to a different node while I still hold keys for this hash slot.",
                    r.slot.value));
  }
  // Nothing is left to migrate, whoever owns it now.
  if (!copy_->non_empty().contains(r.slot)) moves_.migrating.erase(r.slot.value);
  slots_.assign(r.slot, n);
  step_->changes.note_topology();
  if (was_mine && &n != self_ && !self_->owns_slots() && config_.allow_replica_migration) {
    step_->log(LogLevel::kWarning,
               fmt::format("This shard's last slot is gone: becoming a replica of {}", n.id.view()));
    roles_.follow(n, "our last slot went to it");
  }
  if (&n == self_ && moves_.importing.contains(r.slot.value)) finish_import(r.slot);
  // What is another node's is on its disk, by the same rule as what we hear of on the bus.
  if (&n != self_) return opened();
  move_news_.tell_moves();
  files_->must_save();
  return "OK";
}

}  // namespace guccho::cluster
