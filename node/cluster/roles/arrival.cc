// The target's side of a move. From its first offer on, the target keeps its copy of the slots until it knows the
// outcome, also across a restart: the claim may be decided without it. It asks the source and the voters for that.
#include "node/cluster/roles/arrival.h"

#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/claim_text.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/links/links.h"
#include "node/cluster/persisted.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/roles/leftovers.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/roles/shard_moves.h"
#include "node/cluster/roles/whole_slots.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/slot_owners.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

constexpr Millis kQueryPeriod{200};

}  // namespace

void Arrivals::end_arrival() {
  SlotSet copies = std::exchange(own_.arrival, {}).slots;
  if (const auto owned = slots_.of(*self_)) copies -= *owned;
  leftovers_.note_ended_move(copies);
  moves_.arrival = {};
  files_->note_ended_move();
  move_news_.tell_moves();
}

void Arrivals::drop_copy() {
  SlotSet slots = own_.arrival.slots;
  if (const auto owned = slots_.of(*self_)) slots -= *owned;
  step_->notice(fmt::format("Slots {} did not pass to this node: their copy is removed", slots.str()));
  end_arrival();
  leftovers_.drop_keys(slots);
}

bus::Claim Arrivals::query_of() const {
  return {.from = own_.arrival.from,
          .to = self_->id,
          .epoch = ConfigEpoch(moves_.arrival.query),
          .kept_epoch = self_->config_epoch,
          .moved = own_.arrival.slots.ranges()};
}

void Arrivals::ask_for_outcome() {
  if (now() >= moves_.arrival.query_at) {
    moves_.arrival.query_at = now() + failures_->repeat_period(kQueryPeriod);
    if (moves_.arrival.query == 0) moves_.arrival.query = step_->rng.next() | 1U;
    const bus::Claim query = query_of();
    for (const Node* n : *nodes_) {
      if (n != self_ && (n->id == query.from || voters_->is_voter(*n))) {
        links_->send_claim(*n, bus::ClaimBody::Step::kQuery, query);
      }
    }
  }
  step_->wake_at(moves_.arrival.query_at);
}

// Returns the slot's owner if that node has got the slot since the move began. Otherwise null.
const Node* Arrivals::later_owner(Slot slot) const {
  const Node* owner = slots_.owner(slot);
  if (owner == nullptr || owner->id == own_.arrival.from) return nullptr;
  // Once the source has given the slots up, the table may show a former owner again. That proves nothing.
  const bool is_later = owner->config_epoch > own_.arrival.from_epoch && !slots_.is_unclaimed(slot);
  return is_later || !moves_.arrival.offered ? owner : nullptr;
}

Answer Arrivals::handle(const request::ExpectSlots& r) {
  const auto source = whole_slots_.check_import(r.slots, r.from);
  if (!source) return std::unexpected(source.error());
  if (!own_.arrival.from.is_null()) end_arrival();
  own_.arrival = {.from = r.from, .slots = r.slots, .from_epoch = std::max(r.from_epoch, (*source)->config_epoch)};
  files_->save_state_file_with_nodes();
  files_->must_save_state_file();
  step_->changes.note_topology();
  step_->changed(Urgency::kNow);
  move_news_.tell_moves();
  return "OK";
}

Answer Arrivals::handle(const request::OfferClaim& r) {
  const Arrival& arrival = own_.arrival;
  if (arrival.from.is_null()) return refuse(Refusal::Kind::kSlotNotMoving, "ERR These slots are not arriving");
  if (service_.absence.active || recovery_->is_awaiting_takeover() || manual_failover_->is_running()) {
    return refuse(Refusal::Kind::kUndecided, "TRYAGAIN The target may be replaced by a replica");
  }
  for (const Node* peer : nodes_->shard_peers(*self_)) {
    if (std::ranges::count(r.copies, peer->id) != 0) continue;
    return refuse(Refusal::Kind::kUndecided,
                  fmt::format("TRYAGAIN replica {} of the target does not confirm the keys", peer->id.view()));
  }
  uint64_t newest = acceptor_->current_epoch().value;
  for (const Node* n : *nodes_) newest = std::max(newest, n->config_epoch.value);
  acceptor_->observe_epoch(CurrentEpoch(newest + 1));
  moves_.arrival = {.offered = true, .query = 0, .query_at = now() + failures_->repeat_period(kQueryPeriod)};
  step_->changes.note_topology();
  step_->changed(Urgency::kNow);
  const auto kept = slots_.of(*self_);
  return print_claim({.from = arrival.from,
                      .to = self_->id,
                      .epoch = ConfigEpoch(acceptor_->current_epoch().value),
                      .kept_epoch = self_->config_epoch,
                      .moved = arrival.slots.ranges(),
                      .kept = kept != nullptr ? kept->ranges() : std::vector<SlotRange>()});
}

Answer Arrivals::handle(const request::EndArrival& r) {
  if (!own_.arrival.from.is_null() && (r.given_up || !moves_.arrival.offered)) end_arrival();
  moves_.arrival.query_at = now();
  return "OK";
}

void Arrivals::on_own_slots(const bus::UpdateBody& body) {
  if (!moves_.arrival.offered || !self_->is_primary() || body.config_epoch <= self_->config_epoch) return;
  SlotSet slots = own_.arrival.slots;
  if (body.slots == nullptr || !body.slots->intersects(slots)) return;
  // The source may have a greater epoch by now, and then does not claim the slots any more.
  slots.for_each([&](Slot s) {
    const Node* owner = slots_.owner(s);
    if (owner == nullptr || owner->config_epoch < body.config_epoch || slots_.is_unclaimed(s)) slots_.assign(s, *self_);
  });
  nodes_->set_config_epoch(*self_, body.config_epoch);
  acceptor_->observe_epoch(CurrentEpoch(body.config_epoch.value));
  step_->notice(fmt::format("Slots {} are this node's now, in epoch {}", slots.str(), body.config_epoch.value));
  moves_.remains -= slots;
  files_->must_save();
  end_arrival();
  gossip_->broadcast_pong();
}

void Arrivals::on_arrival_query(const Node& sender, const bus::Claim& claim) {
  // All slots of a claim pass at once, so one is proof. The others may have left by a later move.
  const auto owned = slots_.of(*self_);
  const bool idle = claim.from == self_->id && self_->is_primary() && moves_.leaving.peer != sender.id &&
                    acceptor_->claim_about(self_->id) == nullptr && owned &&
                    owned->intersects(SlotSet::of(claim.moved));
  links_->send_claim(sender, idle ? bus::ClaimBody::Step::kIdle : bus::ClaimBody::Step::kNews, claim);
}

void Arrivals::on_source_idle(const Node& sender, const bus::Claim& claim) {
  if (moves_.arrival.offered && copy_->is_loaded() && sender.id == own_.arrival.from && claim == query_of())
    drop_copy();
}

void Arrivals::review() {
  const Arrival& arrival = own_.arrival;
  if (arrival.from.is_null()) return;
  const Node* source = nodes_->find(arrival.from);
  const Slot first = arrival.slots.ranges().front().first;
  // A replica gets its primary's data. The copy of a forgotten source's slots may be the only one, and stays.
  if (source == nullptr) leftovers_.withdraw_proof(std::exchange(own_.arrival.slots, {}));
  if (self_->is_replica() || slots_.owner(first) == self_ || source == nullptr) return end_arrival();
  bool elsewhere = later_owner(first) != nullptr;
  const Node* successor = nullptr;
  if (elsewhere) {
    // A successor that this node has not heard of may have got all slots, and passed only some of them on.
    arrival.slots.for_each([&](Slot slot) {
      const Node* owner = later_owner(slot);
      if (owner == nullptr && moves_.arrival.offered) elsewhere = false;
      if (owner != nullptr && owner != self_ && owner->shard_id == self_->shard_id) successor = owner;
    });
  }
  if (successor != nullptr && !self_->owns_slots()) {
    // Our replicas would delete the keys with us, and one of them may have to replace that owner.
    roles_.follow(*successor, "it took our place, with the slots that were arriving");
    return end_arrival();
  }
  // This node follows its successor once it knows where its own slots went.
  const bool will_follow = successor != nullptr && moves_.arrival.offered && source->shard_id != self_->shard_id;
  if (elsewhere && !will_follow && copy_->is_loaded()) return drop_copy();
  if (moves_.arrival.offered) ask_for_outcome();
}

}  // namespace guccho::cluster
