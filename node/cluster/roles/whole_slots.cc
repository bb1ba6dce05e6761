// Slots that move as a whole between two nodes of ours (move_protocol.h): the requests of both sides while keys are
// copied, and the switch of releases before 0.2.0. There the target claims the slots without asking the voters, so a
// failover at that moment can lose writes. It serves only while a node that matters lacks claims.cc.
#include "node/cluster/roles/whole_slots.h"

#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/move_checks.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/roles/leftovers.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/roles/shard_moves.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/whole_slots.h"

namespace guccho::cluster {
namespace {

using Kind = Refusal::Kind;

// The source of a move would hand out an older copy, and the target would write into one.
constexpr const char* kCopyInDoubt =
    "TRYAGAIN This node does not know yet whether it holds the newest copy of its shard";

std::optional<Slot> first_of(const SlotSet& slots, const std::map<uint16_t, NodeId>& moves) {
  for (const auto& [slot, peer] : moves) {
    if (slots.contains(Slot(slot))) return Slot(slot);
  }
  return std::nullopt;
}

}  // namespace

OrRefusal<const Node*> WholeSlotMoves::other_primary(const NodeId& id) {
  if (self_->is_replica()) return refuse(Kind::kWrongRole, "ERR This node is a replica: ask its primary");
  const Node* n = nodes_->find(id);
  if (n == nullptr || n->in_handshake())
    return refuse(Kind::kUnknownNode, fmt::format("ERR Unknown node {}", id.view()));
  if (n == self_) return refuse(Kind::kNamesSelf, "ERR Slots do not move from a node to itself");
  if (n->is_replica()) return refuse(Kind::kPeerIsReplica, fmt::format("ERR {} is a replica", id.view()));
  return n;
}

// The first slot that is not the node's; nothing when all are.
std::optional<Slot> WholeSlotMoves::first_not_of(const SlotSet& slots, const Node* node) const {
  std::optional<Slot> found;
  slots.for_each([&](Slot s) {
    if (!found && slots_.owner(s) != node) found = s;
  });
  return found;
}

// Workers must know; the disk need not.
Answer WholeSlotMoves::shown() {
  step_->changes.note_topology();
  step_->changed(Urgency::kNow);
  return "OK";
}

// Greater than any that is known, so that the claim outweighs the old owner's, and by `lead` more than the next one.
void WholeSlotMoves::take_newest_epoch(uint64_t lead) {
  uint64_t others =
      acceptor_->current_epoch().value - (acceptor_->current_epoch().value == self_->config_epoch.value ? 1 : 0);
  for (const Node* n : *nodes_) {
    if (n != self_) others = std::max(others, n->config_epoch.value);
  }
  if (lead == 0 && self_->config_epoch.value > others) return;
  acceptor_->observe_epoch(CurrentEpoch(std::max(acceptor_->current_epoch().value, others) + 1 + lead));
  nodes_->set_config_epoch(*self_, ConfigEpoch(acceptor_->current_epoch().value));
  step_->notice(fmt::format("New configEpoch set to {}", self_->config_epoch.value));
}

Answer WholeSlotMoves::handle(const request::LeaveSlots& r) {
  if (r.slots.empty()) {
    // An administrator may have given the slots to the target before their keys were there.
    SlotSet taken = leftovers_.unproven_among(leftovers_.foreign_among(std::exchange(moves_.leaving, {}).slots));
    leftovers_.drop_keys(taken -= moves_.spare);
    return shown();
  }
  const auto target = other_primary(r.to);
  if (!target) return std::unexpected(target.error());
  if (const auto s = first_not_of(r.slots, self_)) {
    return refuse(Kind::kWrongOwner, fmt::format("ERR This node does not own slot {}", s->value));
  }
  if (const auto s = first_of(r.slots, moves_.migrating)) {
    return refuse(Kind::kSlotMoving, fmt::format("ERR Slot {} is on its way to {}, key by key", s->value,
                                                 moves_.migrating[s->value].view()));
  }
  if (!recovery_->has_settled_data()) return refuse(Kind::kUndecided, kCopyInDoubt);
  if (acceptor_->claim_about(self_->id) != nullptr || !own_.arrival.from.is_null()) {
    return refuse(Kind::kUndecided, "TRYAGAIN An earlier move of slots is not decided yet");
  }
  // Until then its predecessor may be elected, with other contents of these slots.
  if (in_sync_->rule().closed)
    return refuse(Kind::kUndecided, "TRYAGAIN A majority has not stored this primary's roster yet");
  const bool confirmed = move_checks_.can_confirm(*self_, **target);
  const std::string obstacle = confirmed ? move_checks_.obstacle_to_claim({.from = self_->id, .to = r.to}) : "";
  if (!obstacle.empty()) return refuse(Kind::kUndecided, "TRYAGAIN " + obstacle);
  moves_.leaving = {.slots = r.slots, .peer = r.to};
  (void)shown();
  // The replicas must hear of the move before they hear that the slots are gone, or they would set the keys aside.
  gossip_->ping_replicas();
  return std::string(confirmed ? kConfirmedSwitch : "OK");
}

OrRefusal<const Node*> WholeSlotMoves::check_import(const SlotSet& slots, const NodeId& from) {
  const auto source = other_primary(from);
  if (!source) return source;
  if (!recovery_->has_settled_data()) return refuse(Kind::kUndecided, kCopyInDoubt);
  if (moves_.arrival.offered || acceptor_->claim_about(self_->id) != nullptr) {
    return refuse(Kind::kUndecided, "TRYAGAIN An earlier move of slots is not decided yet");
  }
  if (const auto s = first_not_of(slots, *source)) {
    return refuse(Kind::kWrongOwner,
                  fmt::format("ERR {} does not own slot {}, as this node sees it", from.view(), s->value));
  }
  if (const auto s = first_of(slots, moves_.importing)) {
    return refuse(Kind::kSlotMoving, fmt::format("{}{} arrives from {}, key by key", kOpenSlot, s->value,
                                                 moves_.importing[s->value].view()));
  }
  // The move would replace these keys.
  if (const SlotSet held = leftovers_.unproven_among(leftovers_.foreign_among(slots)); !held.empty()) {
    leftovers_.drop_keys(held);
    return refuse(Kind::kUndecided, fmt::format("TRYAGAIN The target first sets aside the keys that it has in slot {}",
                                                held.ranges().front().first.value));
  }
  return source;
}

Answer WholeSlotMoves::handle(const request::ReceiveSlots& r) {
  if (r.slots.empty()) {
    leftovers_.note_ended_move(std::exchange(moves_.receiving, {}).slots);
    return shown();
  }
  if (const auto source = check_import(r.slots, r.from); !source) return std::unexpected(source.error());
  moves_.receiving = {.slots = r.slots, .peer = r.from};
  // This switch takes the slots only by a step of this node, so after a crash the keys are copies.
  leftovers_.note_ended_move(r.slots);
  files_->save_now();
  move_news_.tell_moves();
  return shown();
}

Answer WholeSlotMoves::handle(const request::ClaimReceived& r) {
  const auto source = other_primary(r.from);
  if (!source) return std::unexpected(source.error());
  SlotSet missing = r.slots;
  missing -= moves_.receiving.slots;
  if (moves_.receiving.peer != r.from || !missing.empty())
    return refuse(Kind::kSlotNotMoving, "ERR These slots are not being received");
  // Another may have taken the owner's place, with newer data.
  if (const auto s = first_not_of(r.slots, *source)) {
    return refuse(Kind::kWrongOwner, fmt::format("ERR {} does not own slot {} any more", r.from.view(), s->value));
  }
  r.slots.for_each([&](Slot s) { slots_.assign(s, *self_); });
  moves_.receiving = {};
  moves_.remains -= r.slots;
  take_newest_epoch(0);
  files_->must_save();
  gossip_->broadcast_pong();
  move_news_.tell_moves();
  return "OK";
}

Answer WholeSlotMoves::handle(const request::GiveSlots& r) {
  const auto target = other_primary(r.to);
  if (!target) return std::unexpected(target.error());
  std::optional<Slot> wrong;
  r.slots.for_each([&](Slot s) {
    const Node* owner = slots_.owner(s);
    const bool may =
        owner == *target || (owner == self_ && moves_.leaving.slots.contains(s) && moves_.leaving.peer == r.to);
    if (!may && !wrong) wrong = s;
  });
  if (wrong)
    return refuse(Kind::kSlotNotMoving, fmt::format("ERR Slot {} is not leaving for {}", wrong->value, r.to.view()));
  const bool had_slots = self_->owns_slots();
  r.slots.for_each([&](Slot s) { slots_.assign(s, **target); });
  moves_.leaving = {};
  leftovers_.note_ended_move(r.slots);
  move_news_.tell_moves();
  files_->save_soon();  // the new owner's claim is on disk there
  if (had_slots && !self_->owns_slots() && config_.allow_replica_migration) {
    step_->log(LogLevel::kWarning,
               fmt::format("This shard's last slot is gone: becoming a replica of {}", r.to.view()));
    roles_.follow(**target, "our last slot went to it");
  }
  return shown();
}

// The node that was to claim slots of ours failed, and nobody knows whether it had claimed them: should it come back
// with a claim, ours is newer.
Answer WholeSlotMoves::handle(const request::KeepSlots& r) {
  if (self_->is_replica()) return refuse(Kind::kWrongRole, "ERR This node is a replica");
  if (const auto s = first_not_of(r.slots, self_)) {
    return refuse(Kind::kWrongOwner, fmt::format("ERR This node does not own slot {}", s->value));
  }
  moves_.leaving = {};
  take_newest_epoch(1);
  files_->must_save();
  gossip_->broadcast_pong();
  step_->changes.note_topology();
  return "OK";
}

}  // namespace guccho::cluster
