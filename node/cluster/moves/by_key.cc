// Handles CLUSTER SETSLOT, by which an administrator moves a slot key by key. The checks and error texts are those of
// redis-server 7.0.
#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/leftovers/leftovers.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/roles/roles.h"

namespace guccho::cluster {
namespace {

SlotSet only(Slot slot) {
  return SlotSet::of(std::array{SlotRange{slot, slot}});
}

}  // namespace

OrRefusal<void> SlotMoves::check_setslot(Slot slot) const {
  if (self_->is_replica()) return refuse(Refusal::Kind::kWrongRole, "ERR Please use SETSLOT only with masters.");
  const bus::Claim* claim = acceptor_->claim_about(self_->id);
  if (leaving_.slots.contains(slot) || receiving_.slots.contains(slot) || arrival().slots.contains(slot) ||
      (claim != nullptr && SlotSet::of(claim->moved).contains(slot))) {
    return refuse(Refusal::Kind::kSlotMoving,
                  fmt::format("ERR Slot {} is being moved by this node: try again when that has ended", slot.value));
  }
  return {};
}

OrRefusal<const Node*> SlotMoves::setslot_peer(Slot slot, const NodeId& id, std::string_view unknown) const {
  if (const auto allowed = check_setslot(slot); !allowed) return std::unexpected(allowed.error());
  const Node* node = nodes_->find_member(id);
  if (node == nullptr) return refuse(Refusal::Kind::kUnknownNode, fmt::format("ERR {} {}", unknown, id.view()));
  if (node->is_replica()) return refuse(Refusal::Kind::kPeerIsReplica, "ERR Target node is not a master");
  return node;
}

// Tells the replicas which slots are migrating or importing. The message goes out before the client's reply, because a
// replica must continue those moves if this node goes down right after the reply.
Answer SlotMoves::publish_open_slots() {
  files_->save_later();
  tell_replicas();
  return publish_change();
}

Answer SlotMoves::handle(const request::SetSlotMigrating& r) {
  if (self_->is_primary() && slots_->owner(r.slot) != self_)
    return refuse(Refusal::Kind::kWrongOwner, fmt::format("ERR I'm not the owner of hash slot {}", r.slot.value));
  const auto target = setslot_peer(r.slot, r.to, "I don't know about node");
  if (!target) return std::unexpected(target.error());
  if (*target == self_) return refuse(Refusal::Kind::kNamesSelf, "ERR Can't migrate a slot to the node that owns it");
  open_.migrating[r.slot.value] = r.to;
  return publish_open_slots();
}

Answer SlotMoves::handle(const request::SetSlotImporting& r) {
  if (self_->is_primary() && slots_->owner(r.slot) == self_)
    return refuse(Refusal::Kind::kWrongOwner, fmt::format("ERR I'm already the owner of hash slot {}", r.slot.value));
  const auto source = setslot_peer(r.slot, r.from, "I don't know about node");
  if (!source) return std::unexpected(source.error());
  open_.importing[r.slot.value] = r.from;
  slots_->note_importing(r.slot);
  leftovers_->withdraw_proof(only(r.slot));
  return publish_open_slots();
}

Answer SlotMoves::handle(const request::SetSlotStable& r) {
  if (const auto allowed = check_setslot(r.slot); !allowed) return std::unexpected(allowed.error());
  open_.importing.erase(r.slot.value);
  open_.migrating.erase(r.slot.value);
  return publish_open_slots();
}

void SlotMoves::follow_if_emptied(const Node& new_owner) {
  if (self_->owns_slots() || !config_.allow_replica_migration) return;
  step_->log(LogLevel::kWarning,
             fmt::format("This shard's last slot is gone: becoming a replica of {}", new_owner.id.view()));
  roles_->follow(new_owner, "our last slot went to it");
}

Answer SlotMoves::handle(const request::SetSlotNode& r) {
  const auto target = setslot_peer(r.slot, r.node, "Unknown node");
  if (!target) return std::unexpected(target.error());
  const bool leaves = slots_->owner(r.slot) == self_ && *target != self_;
  const bool has_keys = copy_->non_empty().contains(r.slot);
  if (leaves && has_keys) {
    return refuse(
        Refusal::Kind::kNotEmpty,
        fmt::format("ERR Can't assign hashslot {} to a different node while I still hold keys for this hash slot.",
                    r.slot.value));
  }
  if (!has_keys) open_.migrating.erase(r.slot.value);
  slots_->assign_without_vote(only(r.slot), **target);
  if (leaves) follow_if_emptied(**target);
  if (*target != self_) return publish_open_slots();
  if (open_.importing.erase(r.slot.value) != 0) {
    slots_->bump_epoch();
    step_->notice(fmt::format("This node claims the imported slot {} with the highest epoch", r.slot.value));
    gossip_->broadcast_pong();
  }
  tell_replicas();
  files_->must_save();
  return publish_change();
}

// Called after ADDSLOTS has given `slots` to this node. Ends any import of those slots.
void SlotMoves::on_slots_added(const SlotSet& slots) {
  std::erase_if(open_.importing, [&](const auto& move) { return slots.contains(Slot(move.first)); });
  // After an earlier move, this node may have told its replicas that the keys in these slots are not needed. The slots
  // can now get new keys, so the replicas must hear that the earlier message no longer holds.
  tell_replicas();
}

void SlotMoves::on_slots_removed(const SlotSet& slots) {
  std::erase_if(open_.migrating, [&](const auto& move) { return slots.contains(Slot(move.first)); });
}

}  // namespace guccho::cluster
