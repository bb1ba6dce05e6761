// A primary tells its replicas of its moves, at each change and once a second. A replica that takes over continues the
// key-by-key moves. It deletes the keys of unfinished incoming moves, and the keys of slots that have moved away.
//
// The news is sent as a module message, which Redis ignores. The text has one line for each slot:
//   "> 5 ID"  slot 5 is migrating to the node ID
//   "< 5 ID"  slot 5 is being imported from the node ID
//   "x 5"     the keys in slot 5 are not needed
#include <fmt/core.h>

#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/leftovers/leftovers.h"
#include "node/cluster/links/links.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"

namespace guccho::cluster {
namespace {

constexpr uint64_t kMovesModule = 0x47756363686f4d76;  // "GucchoMv"
constexpr uint8_t kMovesType = 1;
constexpr Millis kRepeatNews{1000};

}  // namespace

std::optional<SlotMoves::MovesOfPrimary> SlotMoves::parse_news(std::string_view text) {
  MovesOfPrimary moves;
  while (!text.empty()) {
    const size_t end = text.find('\n');
    if (end == std::string_view::npos || end < 3 || text[1] != ' ') return std::nullopt;
    const char kind = text[0];
    const std::string_view rest = text.substr(2, end - 2);
    text.remove_prefix(end + 1);
    const size_t space = rest.find(' ');
    const auto slot = parse_slot(rest.substr(0, space));
    if (!slot) return std::nullopt;
    if (kind == 'x') {
      moves.useless.insert(*slot);
      continue;
    }
    const auto peer = space == std::string_view::npos ? std::nullopt : NodeId::parse(rest.substr(space + 1));
    if (!peer || (kind != '>' && kind != '<')) return std::nullopt;
    (kind == '>' ? moves.open.migrating : moves.open.importing)[slot->value] = *peer;
  }
  return moves;
}

void SlotMoves::tell_replicas() {
  if (!self_->is_primary()) return;
  std::string text;
  for (const auto& [slot, peer] : open_.migrating) text += fmt::format("> {} {}\n", slot, peer.view());
  for (const auto& [slot, peer] : open_.importing) text += fmt::format("< {} {}\n", slot, peer.view());
  SlotSet useless = leftovers_->remains();
  useless |= receiving_.slots;
  without_own(useless |= arrival().slots).for_each([&](Slot s) { text += fmt::format("x {}\n", s.value); });
  told_at_ = now();
  has_told_moves_ = !text.empty();
  for (const Node* replica : self_->replicas) {
    if (replica->is_guccho())
      links_->send_message(*replica, bus::MessageType::kModule,
                           bus::ModuleBody{.module_id = kMovesModule, .type = kMovesType, .payload = text});
  }
}

void SlotMoves::tick() {
  std::erase_if(of_primary_.open.importing,
                [&](const auto& move) { return slots_->owner(Slot(move.first)) == self_->primary; });
  const bool has_news = has_told_moves_ || !open_.migrating.empty() || !open_.importing.empty() ||
                        !receiving_.slots.empty() || is_arriving();
  if (has_news && now() - told_at_ >= kRepeatNews) tell_replicas();
  send_delayed_replies();
}

void SlotMoves::on_news(const Node& sender, const bus::ModuleBody& body) {
  if (body.module_id != kMovesModule || body.type != kMovesType || &sender != self_->primary) return;
  if (auto moves = parse_news(body.payload)) of_primary_ = std::move(*moves);
}

// Handles an order from a Valkey primary, which reports its moves on the replication link instead of the bus.
void SlotMoves::on_event(const PrimaryOrder& e) {
  using enum PrimaryOrder::Kind;
  const Node* primary = self_->primary;
  if (primary == nullptr || primary->is_guccho()) return;
  switch (e.kind) {
    case kImporting:
    case kMigrating:
      (e.kind == kImporting ? of_primary_.open.importing : of_primary_.open.migrating)[e.slot.value] = e.node;
      break;
    case kAssigned:
    case kStable:
      // Suppose that the order assigns the slot to this node's primary, and the primary goes down before it announces
      // the slot on the bus. This node then takes over without owning the slot, and must continue the import. So in
      // that case the import stays open, until tick() sees that the primary owns the slot.
      if (e.node != primary->id) of_primary_.open.importing.erase(e.slot.value);
      of_primary_.open.migrating.erase(e.slot.value);
      break;
    case kImportBegun:
      of_primary_.imports[e.import] = e.slots;
      break;
    case kImportEnded:
      of_primary_.imports.erase(e.import);
      break;
    case kSyncedAnew:
      of_primary_ = {};
      break;
    case kTakeOver:
      if (e.node == primary->id) manual_failover_->on_primary_shutdown();
      break;
  }
}

// If the claim moves slots away from this node's primary, remembers the slots and their target. When the slots change
// owner, on_shard_lost_slots() uses that record to mark their keys as not needed.
void SlotMoves::note_claim_of_primary(const bus::Claim& claim) {
  if (self_->primary == nullptr || self_->primary->id != claim.from) return;
  claim_of_primary_ = {SlotSet::of(claim.moved), claim.to};
  // The target's heartbeat can arrive before the claim does. Some slots have then changed owner already, and
  // on_shard_lost_slots() ran without the record. So mark the keys of those slots now.
  claim_of_primary_.slots.for_each([&](Slot s) {
    if (slots_->owner(s) != nullptr && slots_->owner(s)->id == claim.to) of_primary_.useless.insert(s);
  });
}

void SlotMoves::on_promotion() {
  MovesOfPrimary told = std::exchange(of_primary_, {});
  for (const auto& [slot, peer] : told.open.migrating) {
    if (slots_->owner(Slot(slot)) == self_ && nodes_->contains(peer)) open_.migrating[slot] = peer;
  }
  for (const auto& [slot, peer] : told.open.importing) {
    if (slots_->owner(Slot(slot)) != self_ && nodes_->contains(peer)) open_.importing[slot] = peer;
  }
  for (const auto& [name, slots] : told.imports) {
    // The old primary ran Valkey and did not finish this import, so the copied keys are normally not needed. But
    // suppose that a slot is unclaimed: its owner has stopped announcing it. The owner may then have deleted its keys
    // already, and this node may have the only copy. So the keys of an unclaimed slot stay.
    told.useless |= SlotSet::where([&](Slot s) { return slots.contains(s) && !slots_->is_unclaimed(s); });
  }
  // This node drops keys only in *foreign* slots: slots that a peer owns and that the old primary was not importing key
  // by key. A slot that looks empty counts too, since keys may have arrived after the runtime's last report.
  const SlotSet foreign = SlotSet::where([&](Slot s) {
    return slots_->owner(s) != self_ && slots_->owner(s) != nullptr && !told.open.importing.contains(s.value);
  });
  leftovers_->note_ended_move(told.useless &= foreign);
  leftovers_->drop_keys((told.taken &= foreign) |= told.useless);
  step_->changes.note_topology();
}

void SlotMoves::replace_peer(const NodeId& peer, const NodeId& successor) {
  bool is_changed = false;
  for (PeersBySlot* peers :
       {&open_.migrating, &open_.importing, &of_primary_.open.migrating, &of_primary_.open.importing}) {
    for (auto& [slot, id] : *peers) {
      if (id != peer) continue;
      id = successor;
      is_changed = true;
    }
  }
  if (!is_changed) return;
  step_->notice(fmt::format("Slots that were moving to or from {} go on with {}", peer.view(), successor.view()));
  step_->changes.note_topology();
  files_->note_news();
  tell_replicas();
}

}  // namespace guccho::cluster
