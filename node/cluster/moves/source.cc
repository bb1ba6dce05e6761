// The source's side of a move.
#include <fmt/core.h>

#include "node/cluster/availability/availability.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/leftovers/leftovers.h"
#include "node/cluster/links/links.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/voters/voters.h"
#include "node/cluster/whole_slots.h"

namespace guccho::cluster {

namespace {

constexpr const char* kEarlierMove = "TRYAGAIN An earlier move of slots is not decided yet";

}

bool SlotMoves::can_confirm(const Node& from, const Node& to) const {
  return std::ranges::none_of(*nodes_, [&](const Node* n) {
    return n->is_other_server() && (voters_->is_voter(*n) || n == &to || n->primary == &from || n->primary == &to);
  });
}

Status SlotMoves::check_voters(const bus::Claim& claim) const {
  if (const std::optional<NodeId> candidate = acceptor_->possible_winner(claim)) {
    return fail(fmt::format("Replica {} may have been elected, and has not told the outcome", candidate->view()));
  }
  Round trial(*this);
  for (const Node* n : *nodes_) {
    if (n != self_ && links_->is_reachable(*n)) trial.add_acceptance(n->id);
  }
  if (!trial.is_won(true)) return fail("This node does not reach a majority of the voters");
  return {};
}

OrRefusal<const Node*> SlotMoves::other_primary(const NodeId& id) const {
  using enum Refusal::Kind;
  if (self_->is_replica()) return refuse(kWrongRole, "ERR This node is a replica: ask its primary");
  const Node* node = nodes_->find_member(id);
  if (node == nullptr) return refuse_unknown(id);
  if (node == self_) return refuse(kNamesSelf, "ERR Slots do not move from a node to itself");
  if (node->is_replica()) return refuse(kPeerIsReplica, fmt::format("ERR {} is a replica", id.view()));
  return node;
}

// Refuses a new move while an earlier one is undecided, or while this node may lack its shard's newest data. With
// outdated data, a source would send old keys, and a target would add keys to an old copy.
OrRefusal<void> SlotMoves::check_settled() const {
  if (!recovery_->has_settled_data())
    return refuse(Refusal::Kind::kUndecided,
                  "TRYAGAIN This node does not know yet whether it holds the newest copy of its shard");
  if (has_open_claim()) return refuse(Refusal::Kind::kUndecided, kEarlierMove);
  return {};
}

Answer SlotMoves::handle(const request::LeaveSlots& r) {
  using enum Refusal::Kind;
  if (r.slots.empty()) {
    // An empty request ends the move. An administrator may have given one of the move's slots to another node before
    // the slot's keys had moved. This node may have the only copy of those keys, so it sets them aside in a file.
    SlotSet taken = leftovers_->unproven_among(std::exchange(leaving_, {}).slots);
    leftovers_->drop_keys(taken -= leftovers_->spare());
    return publish_change();
  }
  const auto target = other_primary(r.to);
  if (!target) return std::unexpected(target.error());
  if (const auto slot = slots_->first_not_of(self_, r.slots))
    return refuse(kWrongOwner, fmt::format("ERR This node does not own slot {}", slot->value));
  for (const auto& [slot, peer] : open_.migrating) {
    if (r.slots.contains(Slot(slot)))
      return refuse(kSlotMoving, fmt::format("ERR Slot {} is on its way to {}, key by key", slot, peer.view()));
  }
  if (const auto settled = check_settled(); !settled) return std::unexpected(settled.error());
  if (is_arriving()) return refuse(kUndecided, kEarlierMove);
  // A new primary starts no move until a majority of the voters has stored its first in-sync set, which lists the
  // replicas that may be elected. Until then the previous primary could be elected again, and its data in these slots
  // may differ from what this node would have sent.
  if (in_sync_->rule().closed)
    return refuse(kUndecided, "TRYAGAIN A majority has not stored this primary's roster yet");
  const bool is_confirmed = can_confirm(*self_, **target);
  if (const Status ready = is_confirmed ? check_voters({.from = self_->id, .to = r.to}) : Status(); !ready)
    return refuse(kUndecided, "TRYAGAIN " + ready.error().text);
  leaving_ = {r.slots, r.to};
  (void)publish_change();
  // Tell the replicas of the move before the slots change their owner. A replica that sees slots go without a known
  // move must assume that the new owner lacks the keys, and would needlessly set those keys aside in a file.
  gossip_->ping_replicas();
  return std::string(is_confirmed ? kConfirmedSwitch : "OK");
}

Status SlotMoves::check_hand_over(const bus::Claim& claim) const {
  if (claim.from != self_->id || leaving_.peer != claim.to || leaving_.slots != SlotSet::of(claim.moved))
    return fail("The claim is not about the slots that leave");
  if (!acceptor_->is_open(claim) || acceptor_->has_newer_owner(claim))
    return fail("The slots or the target have changed since the move began");
  if (acceptor_->claim_about(self_->id) != nullptr) return fail("An earlier move of slots is not decided yet");
  if (manual_failover_->is_running()) return fail("This node hands its slots to a replica");
  if (availability_->is_confirming_presence() || recovery_->is_awaiting_takeover())
    return fail("This node may have been replaced");
  return check_voters(claim);
}

// Before any voter is asked, publishes a view that marks the slots' owner as uncertain. That view makes the workers
// stop serving the slots.
OrRefusal<void> SlotMoves::begin_hand_over(RequestId request, const bus::Claim& claim) {
  if (const Status ready = check_hand_over(claim); !ready)
    return refuse(Refusal::Kind::kUndecided, "ERR " + ready.error().text);
  acceptor_->store_claim(claim);
  files_->must_save_state_file();
  (void)publish_change();
  hand_over_ = request;
  round_of(claim).ask_again_at(now());
  return {};
}

void SlotMoves::answer_hand_over(const bus::Claim& claim) {
  using enum Refusal::Kind;
  const Node* owner = slots_->owner(claim.moved.front().first);
  if (owner != self_) tell_replicas();
  if (!hand_over_) return;
  Answer outcome = "OK";
  if (owner == self_ && self_->config_epoch >= claim.epoch) {
    outcome = refuse(kWrongRole, "ERR A replica failed during its election, so the slots stay. Try again");
  } else if (owner == self_) {
    outcome = refuse(kWrongRole, fmt::format("ERR {} was replaced or forgotten", claim.to.view()));
  } else if (owner == nullptr || owner->id != claim.to) {
    outcome = refuse(kWrongOwner, "ERR Another node than the target has taken the slots");
  }
  step_->emit(Reply{*std::exchange(hand_over_, std::nullopt), std::move(outcome)});
}

// Answers a target (`sender`) that asks what became of its claim. The answer Idle means that the move is off, and lets
// the target delete the copied keys. The answer News only tells the target what this node knows.
void SlotMoves::on_arrival_query(const Node& sender, const bus::Claim& query) {
  const bool has_no_move = leaving_.peer != sender.id && acceptor_->claim_about(self_->id) == nullptr;
  // An accepted claim takes all of its slots from the source at once. So if this node still owns even a single slot of
  // the claim, the claim was not accepted.
  // That holds only once this node has served since it started, since its volume may have returned from a snapshot.
  const bool is_idle = query.from == self_->id && has_no_move && availability_->served_until() &&
                       is_slot_owner(*self_) && slots_->of(*self_)->intersects(SlotSet::of(query.moved));
  links_->send_claim(sender, is_idle ? bus::ClaimBody::Step::kIdle : bus::ClaimBody::Step::kNews, query);
}

}  // namespace guccho::cluster
