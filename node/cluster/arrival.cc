// The target's side of a move. From its first offer on, the target keeps its copy of the slots until it knows the
// outcome, also across a restart: the claim may be decided without it. It asks the source and the voters for that.
#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "node/cluster/claim_text.h"
#include "node/cluster/rules.h"

namespace guccho::cluster {
namespace {

constexpr Millis kQueryPeriod{200};

void end_arrival(Core& c) {
  SlotSet copies = std::exchange(c.own.arrival, {}).slots;
  if (const auto owned = c.slots.of(*c.self)) copies -= *owned;
  c.moves.remains |= copies;
  c.moves.arrival = {};
  c.note_ended();
  tell_moves(c);
}

void drop_copy(Core& c) {
  SlotSet slots = c.own.arrival.slots;
  if (const auto owned = c.slots.of(*c.self)) slots -= *owned;
  c.notice(fmt::format("Slots {} did not pass to this node: their copy is removed", slots.str()));
  end_arrival(c);
  c.drop_keys(slots);
}

bus::Claim query_of(const Core& c) {
  return {.from = c.own.arrival.from,
          .to = c.self->id,
          .epoch = ConfigEpoch(c.moves.arrival.query),
          .kept_epoch = c.self->config_epoch,
          .moved = c.own.arrival.slots.ranges()};
}

void ask_for_outcome(Core& c) {
  if (c.now >= c.moves.arrival.query_at) {
    c.moves.arrival.query_at = c.now + repeat_period(c, kQueryPeriod);
    if (c.moves.arrival.query == 0) c.moves.arrival.query = c.rng.next() | 1U;
    const bus::Claim query = query_of(c);
    for (Node* n : c.nodes) {
      if (n != c.self && (n->id == query.from || is_voter(c, *n))) {
        send_claim_message(c, *n, bus::ClaimBody::Step::kQuery, query);
      }
    }
  }
  c.wake_at(c.moves.arrival.query_at);
}

// Returns the slot's owner if that node has got the slot since the move began. Otherwise null.
Node* later_owner(const Core& c, Slot slot) {
  Node* owner = c.slots.owner(slot);
  if (owner == nullptr || owner->id == c.own.arrival.from) return nullptr;
  // Once the source has given the slots up, the table may show a former owner again. That proves nothing.
  const bool is_later = owner->config_epoch > c.own.arrival.from_epoch && !c.slots.is_unclaimed(slot);
  return is_later || !c.moves.arrival.offered ? owner : nullptr;
}

}  // namespace

Answer handle(Core& c, const request::ExpectSlots& r) {
  const auto source = check_import(c, r.slots, r.from);
  if (!source) return std::unexpected(source.error());
  if (!c.own.arrival.from.is_null()) end_arrival(c);
  c.own.arrival = {.from = r.from, .slots = r.slots, .from_epoch = std::max(r.from_epoch, (*source)->config_epoch)};
  c.save_own_with_members();
  c.must_save_own();
  c.changes.note_topology();
  c.changed(Urgency::kNow);
  tell_moves(c);
  return "OK";
}

Answer handle(Core& c, const request::OfferClaim& r) {
  const Arrival& arrival = c.own.arrival;
  if (arrival.from.is_null()) return refuse(Refusal::Kind::kSlotNotMoving, "ERR These slots are not arriving");
  if (c.absence.active || c.awaiting.active || c.manual.until) {
    return refuse(Refusal::Kind::kUndecided, "TRYAGAIN The target may be replaced by a replica");
  }
  for (const Node* peer : shard_peers(c, *c.self)) {
    if (std::ranges::count(r.copies, peer->id) != 0) continue;
    return refuse(Refusal::Kind::kUndecided,
                  fmt::format("TRYAGAIN replica {} of the target does not confirm the keys", peer->id.view()));
  }
  uint64_t newest = c.epochs.current().value;
  for (const Node* n : c.nodes) newest = std::max(newest, n->config_epoch.value);
  c.epochs.observe(CurrentEpoch(newest + 1));
  c.moves.arrival = {.offered = true, .query = 0, .query_at = c.now + repeat_period(c, kQueryPeriod)};
  c.changes.note_topology();
  c.changed(Urgency::kNow);
  const auto kept = c.slots.of(*c.self);
  return print_claim({.from = arrival.from,
                      .to = c.self->id,
                      .epoch = ConfigEpoch(c.epochs.current().value),
                      .kept_epoch = c.self->config_epoch,
                      .moved = arrival.slots.ranges(),
                      .kept = kept != nullptr ? kept->ranges() : std::vector<SlotRange>()});
}

Answer handle(Core& c, const request::EndArrival& r) {
  if (!c.own.arrival.from.is_null() && (r.given_up || !c.moves.arrival.offered)) end_arrival(c);
  c.moves.arrival.query_at = c.now;
  return "OK";
}

void on_own_slots(Core& c, const bus::UpdateBody& body) {
  if (!c.moves.arrival.offered || !c.self->is_primary() || body.config_epoch <= c.self->config_epoch) return;
  SlotSet slots = c.own.arrival.slots;
  if (body.slots == nullptr || !body.slots->intersects(slots)) return;
  // The source may have a greater epoch by now, and then does not claim the slots any more.
  slots.for_each([&](Slot s) {
    const Node* owner = c.slots.owner(s);
    if (owner == nullptr || owner->config_epoch < body.config_epoch || c.slots.is_unclaimed(s))
      c.slots.assign(s, *c.self);
  });
  c.self->config_epoch = body.config_epoch;
  c.epochs.observe(CurrentEpoch(body.config_epoch.value));
  c.notice(fmt::format("Slots {} are this node's now, in epoch {}", slots.str(), body.config_epoch.value));
  c.moves.remains -= slots;
  c.must_save();
  end_arrival(c);
  broadcast_pong(c);
}

void on_arrival_query(Core& c, Node& sender, const bus::Claim& claim) {
  // All slots of a claim pass at once, so one is proof. The others may have left by a later move.
  const auto owned = c.slots.of(*c.self);
  const bool idle = claim.from == c.self->id && c.self->is_primary() && c.moves.leaving.peer != sender.id &&
                    claim_about(c, c.self->id) == nullptr && owned && owned->intersects(SlotSet::of(claim.moved));
  send_claim_message(c, sender, idle ? bus::ClaimBody::Step::kIdle : bus::ClaimBody::Step::kNews, claim);
}

void on_source_idle(Core& c, const Node& sender, const bus::Claim& claim) {
  if (c.moves.arrival.offered && c.loaded && sender.id == c.own.arrival.from && claim == query_of(c)) drop_copy(c);
}

void review_arrival(Core& c) {
  const Arrival& arrival = c.own.arrival;
  if (arrival.from.is_null()) return;
  const Node* source = c.find(arrival.from);
  const Slot first = arrival.slots.ranges().front().first;
  // A replica gets its primary's data. The copy of a forgotten source's slots may be the only one, and stays.
  if (c.self->is_replica() || c.slots.owner(first) == c.self || source == nullptr) return end_arrival(c);
  bool elsewhere = later_owner(c, first) != nullptr;
  Node* successor = nullptr;
  if (elsewhere) {
    // A successor that this node has not heard of may have got all slots, and passed only some of them on.
    arrival.slots.for_each([&](Slot slot) {
      Node* owner = later_owner(c, slot);
      if (owner == nullptr && c.moves.arrival.offered) elsewhere = false;
      if (owner != nullptr && owner != c.self && owner->shard_id == c.self->shard_id) successor = owner;
    });
  }
  if (successor != nullptr && !c.self->owns_slots()) {
    // Our replicas would delete the keys with us, and one of them may have to replace that owner.
    follow(c, *successor, "it took our place, with the slots that were arriving");
    return end_arrival(c);
  }
  // This node follows its successor once it knows where its own slots went.
  const bool will_follow = successor != nullptr && c.moves.arrival.offered && source->shard_id != c.self->shard_id;
  if (elsewhere && !will_follow && c.loaded) return drop_copy(c);
  if (c.moves.arrival.offered) ask_for_outcome(c);
}

}  // namespace guccho::cluster
