// Reports the running moves to the view, the files and the other protocols. Updates the moves when owners or roles
// change.
#include "node/cluster/moves/slot_moves.h"

#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/leftovers/leftovers.h"
#include "node/cluster/links/links.h"
#include "node/cluster/ownership/slot_ownership.h"

namespace guccho::cluster {

const Arrival& SlotMoves::arrival() const {
  static const Arrival kNone;
  if (const auto* copying = std::get_if<Copying>(&target_)) return copying->arrival;
  return has_offered_claim() ? std::get<Offered>(target_).arrival : kNone;
}

// Returns the stored claim whose source is this node, or null.
const bus::Claim* SlotMoves::own_claim() const {
  const auto claim = std::ranges::find(acceptor_->claims(), self_->id, &bus::Claim::from);
  return claim != acceptor_->claims().end() ? &*claim : nullptr;
}

bool SlotMoves::is_busy() const {
  return !open_.migrating.empty() || !open_.importing.empty() || !leaving_.slots.empty() || !receiving_.slots.empty() ||
         is_arriving() || !acceptor_->claims().empty();
}

bool SlotMoves::has_open_claim() const {
  return has_offered_claim() || acceptor_->claim_about(self_->id) != nullptr;
}

bool SlotMoves::is_coming(Slot slot) const {
  return is_importing_by_key(slot) || receiving_.slots.contains(slot) || arrival().slots.contains(slot);
}

NodeId SlotMoves::target_of_move() const {
  return own_claim() != nullptr ? own_claim()->to : leaving_.peer;
}

// Losing all slots does not prove a move: an administrator may have reassigned the slots while their keys were still in
// this shard. A true result lets the next full sync discard this node's data, so each branch looks for more evidence.
bool SlotMoves::has_moved_shard_to(const Node& target) const {
  const Node& primary = self_->shard_primary();
  if (primary.owns_slots()) return false;
  SlotSet kept = copy_->non_empty();
  if (&primary != self_) {
    if (std::ranges::any_of(of_primary_.open.migrating, [&](const auto& move) { return move.second == target.id; }))
      return true;
    // This node is a replica, and its primary must have announced a move to `target`. A reachable primary saves any
    // keys that did not move in a file. If the primary is unreachable, this node may have the last copy of such keys,
    // so each key on this node must be in a slot that is marked as not needed.
    return has_announced_move(primary, target) &&
           (links_->is_reachable(primary) || (kept -= of_primary_.useless).empty());
  }
  if (!copy_->is_loaded()) return target_of_move() == target.id;
  // This node is the primary. Each key that it still has must be in a slot whose move has ended, or in a slot that it
  // is moving to `target` without a vote.
  if (leaving_.peer == target.id && !can_confirm(*self_, target)) kept -= leaving_.slots;
  return (kept -= leftovers_->proven()).empty();
}

void SlotMoves::add_moving(const PeersBySlot& by_key, const WholeSlots& whole, bool is_source, bool in_doubt,
                           std::vector<SlotTable::Moving>& out) const {
  for (const auto& [slot, peer] : by_key) out.push_back({.slot = Slot(slot), .peer = peer});
  if (whole.slots.empty()) return;
  whole.slots.for_each([&](Slot s) {
    if ((slots_->owner(s) == self_) == is_source && !by_key.contains(s.value))
      out.push_back({.slot = s, .peer = whole.peer, .whole = true, .in_doubt = in_doubt});
  });
  std::ranges::sort(out, {}, [](const SlotTable::Moving& m) { return m.slot.value; });
}

void SlotMoves::describe(SlotTable& table) const {
  const bus::Claim* claim = own_claim();
  add_moving(open_.migrating, claim != nullptr ? WholeSlots{SlotSet::of(claim->moved), claim->to} : leaving_, true,
             claim != nullptr, table.migrating);
  add_moving(open_.importing, is_arriving() ? WholeSlots{arrival().slots, arrival().from} : receiving_, false,
             has_offered_claim(), table.importing);
}

Answer SlotMoves::publish_change() {
  step_->changes.note_topology();
  step_->changed(Urgency::kNow);
  return "OK";
}

void SlotMoves::print_open_slots(std::string& nodes_conf) const {
  for (const auto& [slot, peer] : open_.migrating) print_moving(nodes_conf, Slot(slot), "->-", peer);
  for (const auto& [slot, peer] : open_.importing) print_moving(nodes_conf, Slot(slot), "-<-", peer);
}

// Restores the moves after a restart.
void SlotMoves::restore(const PersistedData& stored) {
  const auto reopen = [this](const PersistedNode::Moving& move, PeersBySlot& peers) {
    if (!nodes_->contains(move.peer)) return with_unknown_peers_.push_back(move);
    peers[move.slot.value] = move.peer;
  };
  for (const auto& move : stored.conf.self().migrating) reopen(move, open_.migrating);
  for (const auto& move : stored.conf.self().importing) reopen(move, open_.importing);
  // The state file records an incoming move, but does not say whether this node had already offered its claim. If it
  // had, the voters may have given it the slots, and the source may have deleted its keys. So this node resumes in the
  // state Offered, in which it keeps the copied keys until it learns the outcome.
  if (!stored.own.arrival.from.is_null()) target_ = Offered{stored.own.arrival};
}

void SlotMoves::start() {
  for (const PersistedNode::Moving& move : std::exchange(with_unknown_peers_, {})) {
    step_->log(LogLevel::kWarning,
               fmt::format("nodes.conf: slot {} moves to or from the unknown node {}: it does not move now",
                           move.slot.value, move.peer.view()));
    files_->save_nodes_conf();
  }
}

SlotMoves::Cause SlotMoves::on_new_owner(Slot slot, const Node& claimant) {
  // If this node is importing the slot key by key, the slot's new owner becomes the source of that import.
  if (const auto import = open_.importing.find(slot.value); import != open_.importing.end())
    import->second = claimant.id;
  const auto migration = open_.migrating.find(slot.value);
  const bool is_by_key = migration != open_.migrating.end() && migration->second == claimant.id;
  if (slots_->owner(slot) == self_) open_.migrating.erase(slot.value);
  if (leaving_.slots.contains(slot) && leaving_.peer == claimant.id) return Cause::kWholeMove;
  return is_by_key ? Cause::kMoveByKey : Cause::kUnexpected;
}

// Finds the slots in `lost` that went to `claimant` in a move with a vote, and records that this shard may delete their
// keys. Deleting is safe: `claimant` offered its claim only after every node of its own shard had those keys.
bool SlotMoves::on_shard_lost_slots(const Node& claimant, const SlotSet& lost, bool follows_new_owner) {
  const Node& primary = self_->shard_primary();
  const bus::Claim* claim = acceptor_->claim_about(primary.id);
  SlotSet moved;
  if (claim != nullptr && claim->from == primary.id && claim->to == claimant.id) {
    moved = SlotSet::of(claim->moved);
  } else if (&primary != self_ && claim_of_primary_.peer == claimant.id && has_announced_move(primary, claimant)) {
    moved = claim_of_primary_.slots;
  }
  moved &= lost;
  if (&primary == self_) {
    leftovers_->note_ended_move(moved);
  } else if (primary.is_guccho()) {
    // This replica must remember the lost slots itself. If the primary goes down before it has dropped their keys, this
    // replica may take over and must then drop them.
    of_primary_.useless |= moved;
    if (!follows_new_owner) of_primary_.taken |= lost;
  }
  return !moved.empty();
}

void SlotMoves::forget(const NodeId& peer) {
  for (PeersBySlot* peers : {&open_.migrating, &open_.importing})
    std::erase_if(*peers, [&](const auto& move) { return move.second == peer; });
}

void SlotMoves::on_demotion() {
  open_ = {};
  leaving_ = receiving_ = {};
}

void SlotMoves::reset() {
  on_demotion();
  target_ = NoArrival{};
}

void SlotMoves::audit() const {
  require(self_->is_primary() || (!is_arriving() && leaving_.slots.empty()),
          "only a primary is the source or the target of a move");
  require(!hand_over_ || acceptor_->claim_about(self_->id) != nullptr,
          "a hand-over waits only while its claim is open");
}

}  // namespace guccho::cluster
