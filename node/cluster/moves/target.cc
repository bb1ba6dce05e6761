// The target's side of a move. Once the target has offered a claim, it keeps the copied keys until it knows the claim's
// outcome, even across a restart. It asks the source and the voters for the outcome.
#include <fmt/core.h>

#include "node/cluster/availability/availability.h"
#include "node/cluster/claim_text.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/leftovers/leftovers.h"
#include "node/cluster/links/links.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/roles/roles.h"
#include "node/cluster/voters/voters.h"
#include "node/cluster/whole_slots.h"

namespace guccho::cluster {
namespace {

constexpr Millis kQueryPeriod{200};

}

// Returns the source node if the slots may be copied to this node, and otherwise a refusal.
OrRefusal<const Node*> SlotMoves::prepare_import(const SlotSet& slots, const NodeId& from) {
  using enum Refusal::Kind;
  const auto source = other_primary(from);
  if (!source) return std::unexpected(source.error());
  if (const auto settled = check_settled(); !settled) return std::unexpected(settled.error());
  if (const auto slot = slots_->first_not_of(*source, slots))
    return refuse(kWrongOwner,
                  fmt::format("ERR {} does not own slot {}, as this node sees it", from.view(), slot->value));
  for (const auto& [slot, peer] : open_.importing) {
    if (slots.contains(Slot(slot)))
      return refuse(kSlotMoving, fmt::format("{}{} arrives from {}, key by key", kOpenSlot, slot, peer.view()));
  }
  // The move would overwrite any keys that this node still has in these slots. If those keys may exist nowhere else,
  // set them aside first.
  if (const SlotSet held = leftovers_->unproven_among(slots); !held.empty()) {
    leftovers_->drop_keys(held);
    return refuse(kUndecided, fmt::format("TRYAGAIN The target first sets aside the keys that it has in slot {}",
                                          held.ranges().front().first.value));
  }
  return *source;
}

SlotSet SlotMoves::without_own(SlotSet slots) const {
  if (const auto owned = slots_->of(*self_)) slots -= *owned;
  return slots;
}

// Ends the incoming move. Allows the deletion of the keys in the slots `copies`, except in slots that this node owns.
void SlotMoves::end_arrival(const SlotSet& copies) {
  leftovers_->note_ended_move(without_own(copies));
  target_ = NoArrival{};
  files_->note_ended_move();
  tell_replicas();
}

void SlotMoves::drop_copy() {
  const SlotSet slots = without_own(arrival().slots);
  step_->notice(fmt::format("Slots {} did not pass to this node: their copy is removed", slots.str()));
  end_arrival(slots);
  leftovers_->drop_keys(slots);
}

Answer SlotMoves::handle(const request::ExpectSlots& r) {
  const auto source = prepare_import(r.slots, r.from);
  if (!source) return std::unexpected(source.error());
  if (is_arriving()) end_arrival(arrival().slots);
  target_ = Copying{{.from = r.from, .slots = r.slots, .from_epoch = std::max(r.from_epoch, (*source)->config_epoch)}};
  files_->save_state_file_with_nodes();
  files_->must_save_state_file();
  tell_replicas();
  return publish_change();
}

// Returns a claim for the arriving slots. Refuses unless every other node of this shard has confirmed that it has the
// copied keys, since any of those nodes may be elected next.
Answer SlotMoves::handle(const request::OfferClaim& r) {
  using enum Refusal::Kind;
  if (!is_arriving()) return refuse(kSlotNotMoving, "ERR These slots are not arriving");
  if (availability_->is_confirming_presence() || recovery_->is_awaiting_takeover() || manual_failover_->is_running())
    return refuse(kUndecided, "TRYAGAIN The target may be replaced by a replica");
  for (const Node* peer : nodes_->shard_peers(*self_)) {
    if (std::ranges::count(r.copies, peer->id) == 0)
      return refuse(kUndecided,
                    fmt::format("TRYAGAIN replica {} of the target does not confirm the keys", peer->id.view()));
  }
  const ConfigEpoch epoch(slots_->greatest_epoch().value + 1);
  acceptor_->observe_epoch(CurrentEpoch(epoch.value));
  target_ = Offered{.arrival = arrival(), .query_at = now() + failures_->repeat_period(kQueryPeriod)};
  (void)publish_change();
  return print_claim({.from = arrival().from,
                      .to = self_->id,
                      .epoch = epoch,
                      .kept_epoch = self_->config_epoch,
                      .moved = arrival().slots.ranges(),
                      .kept = self_->owns_slots() ? slots_->of(*self_)->ranges() : std::vector<SlotRange>()});
}

Answer SlotMoves::handle(const request::EndArrival& r) {
  if (is_arriving() && (r.given_up || !has_offered_claim())) end_arrival(arrival().slots);
  if (has_offered_claim()) std::get<Offered>(target_).query_at = now();
  return "OK";
}

// Takes the arriving slots if a peer lists this node as the owner of some of them, in an epoch greater than this node's
// own. A peer can report that only after the voters have accepted the claim.
void SlotMoves::on_own_slots(const bus::UpdateBody& body) {
  if (!has_offered_claim() || !self_->is_primary() || body.config_epoch <= self_->config_epoch) return;
  SlotSet slots = arrival().slots;
  if (body.slots == nullptr || !body.slots->intersects(slots)) return;
  if (availability_->served_until()) {
    slots_->receive(slots, body.config_epoch);
  } else {
    // This node has not served since it started, so its table may come from old files. Suppose that this node gave a
    // slot away after those files were written. The table still lists the slot here, and announcing it in the new epoch
    // would take it back from its new owner. So of the owned and the arriving slots, this node keeps only those that
    // the peer lists for this node.
    SlotSet kept = slots;
    if (const auto owned = slots_->of(*self_)) kept |= *owned;
    kept &= *body.slots;
    leftovers_->withdraw_proof(SlotSet(slots) -= kept);
    slots &= kept;
    slots_->resume({.config_epoch = body.config_epoch, .node = body.node, .slots = std::make_shared<SlotSet>(kept)});
  }
  step_->notice(fmt::format("Slots {} are this node's now, in epoch {}", slots.str(), body.config_epoch.value));
  leftovers_->note_received(slots);
  end_arrival(slots);
  gossip_->broadcast_pong();
}

// Builds the message that asks what became of the claim that this node last offered. The epoch field holds a random
// number, which the answer repeats. So a delayed answer about an earlier claim does not match, and is ignored.
bus::Claim SlotMoves::query() const {
  return {.from = arrival().from,
          .to = self_->id,
          .epoch = ConfigEpoch(std::get<Offered>(target_).query_number),
          .kept_epoch = self_->config_epoch,
          .moved = arrival().slots.ranges()};
}

void SlotMoves::ask_for_outcome(Offered& offer) {
  if (now() >= offer.query_at) {
    offer.query_at = now() + failures_->repeat_period(kQueryPeriod);
    if (offer.query_number == 0) offer.query_number = step_->rng.next() | 1U;
    const bus::Claim question = query();
    for (const Node* n : *nodes_) {
      if (n != self_ && (n->id == question.from || voters_->is_voter(*n)))
        links_->send_claim(*n, bus::ClaimBody::Step::kQuery, question);
    }
  }
  step_->wake_at(offer.query_at);
}

void SlotMoves::on_source_idle(const Node& sender, const bus::Claim& answered) {
  if (has_offered_claim() && copy_->is_loaded() && sender.id == arrival().from && answered == query()) drop_copy();
}

// Returns the slot's owner if the slot has passed to another node since the move began, and otherwise null.
const Node* SlotMoves::later_owner(Slot slot) const {
  const Node* owner = slots_->owner(slot);
  if (owner == nullptr || owner->id == arrival().from) return nullptr;
  // Suppose that the voters have accepted this node's claim, and the source has stopped announcing the slot. A delayed
  // announcement from a node that owned the slot before the source can then put that node back into the table. That
  // entry looks as if the move had failed, and this node would delete keys that it needs. So once the claim is offered,
  // an owner counts only if it still announces the slot and has a greater epoch than the source had when the move
  // began.
  const bool is_later = owner->config_epoch > arrival().from_epoch && !slots_->is_unclaimed(slot);
  return is_later || !has_offered_claim() ? owner : nullptr;
}

void SlotMoves::review_arrival() {
  const Node* source = nodes_->find(arrival().from);
  if (source == nullptr) {
    // The source was removed from the cluster. Without an offered claim, the slots cannot have passed to this node, and
    // the source has all keys. Otherwise the copied keys may be the only copy.
    if (!has_offered_claim() && copy_->is_loaded()) return drop_copy();
    leftovers_->withdraw_proof(arrival().slots);
    return end_arrival({});
  }
  const Slot first = arrival().slots.ranges().front().first;
  if (self_->is_replica() || slots_->owner(first) == self_) return end_arrival(arrival().slots);
  bool is_elsewhere = later_owner(first) != nullptr;
  const Node* successor = nullptr;
  if (is_elsewhere) {
    // The first slot alone does not show that the move has failed. Suppose that a replica has replaced this node,
    // received all the slots, and then moved the first slot to another shard. The remaining slots still belong to this
    // shard, which needs their keys. So look at the owner of every slot.
    arrival().slots.for_each([&](Slot slot) {
      const Node* owner = later_owner(slot);
      // If a slot has no later owner yet, the offered claim may still have succeeded.
      if (owner == nullptr && has_offered_claim()) is_elsewhere = false;
      if (owner != nullptr && owner != self_ && owner->shard_id == self_->shard_id) successor = owner;
    });
  }
  // `successor` is a node of this shard that has replaced this node and owns some of the arriving slots. This node
  // follows the successor as soon as the table lists no slots for this node.
  if (successor != nullptr && !self_->owns_slots()) {
    roles_->follow(*successor, "it took our place, with the slots that were arriving");
    return end_arrival(arrival().slots);
  }
  // If this node has offered a claim to a source in another shard, it keeps the copied keys while it waits to follow
  // the successor. A deletion would also reach this node's replicas, which may later have to replace the successor.
  const bool will_follow = successor != nullptr && has_offered_claim() && source->shard_id != self_->shard_id;
  if (is_elsewhere && !will_follow && copy_->is_loaded()) return drop_copy();
  if (has_offered_claim()) ask_for_outcome(std::get<Offered>(target_));
}

}  // namespace guccho::cluster
