// Who owns which slot: claims in headers and UPDATE messages, and what follows when our own slots go.
#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "node/cluster/rules.h"

namespace guccho::cluster {

namespace {

// Longer than any two heartbeats of one node can overtake each other on their links: one that was late does not look
// like a slot given up.
Millis unclaimed_delay(const Core& c) {
  return c.config.node_timeout;
}
// By then every node that claims the slot has been heard several times.
constexpr Millis kUnownedAfter{5000};

// A node may hear of the old owner's next epoch before it hears of the move. It must not keep the slot from the new
// owner then: it would pass on a part of that owner's slots, and a replica could be elected with only those.
bool free_to_claim(const Core& c, Slot s, ConfigEpoch epoch) {
  const auto it = c.slots.unclaimed().find(s.value);
  if (it == c.slots.unclaimed().end()) return false;
  return epoch > it->second.claimed_in || c.now - it->second.since > unclaimed_delay(c);
}

// What the owner says about its own slots is the truth about them: what it does not claim, it gave up (to a claim that
// we have not heard of yet, or by an administrator's order), whatever its epoch has become since. Until somebody else
// claims such a slot, clients are still sent to it, as in Redis, but nobody is told that the slot is its: such an
// UPDATE would take the slot from the one who really has it, and nobody would claim it any more. Only by what was said
// in the newest epoch: older heartbeats may come late.
void note_unclaimed(Core& c, Node& owner, ConfigEpoch epoch, const SlotSet& claimed) {
  if (epoch != owner.config_epoch) return;
  const SlotOwners::Unclaimed note{.since = c.now, .claimed_in = std::exchange(owner.slots_epoch, epoch)};
  c.slots.note_claimed(owner, claimed);
  const auto known = c.slots.of(owner);
  if (known == nullptr) return;
  SlotSet given_up = *known;
  given_up -= claimed;
  given_up.for_each([&](Slot s) {
    if (c.moves.importing.contains(s.value) || !c.slots.note_unclaimed(s, note)) return;
    c.log(LogLevel::kVerbose, fmt::format("Slot {} is not claimed by its owner {} any more", s.value, owner.id.view()));
  });
}

// Replies that wait for the members must not leave any more.
void note_lost_slots(Core& c) {
  ++c.members.rule.losses;
  c.changed(Urgency::kNow);
}

// A slot is rebound only to a greater config epoch; an unowned one, and one that its owner has given up, to anybody.
void rebind(Core& c, Node& claimant, ConfigEpoch epoch, const SlotSet& claimed) {
  Node* mine = &c.shard_primary();
  Node* new_primary = nullptr;
  size_t lost = 0;
  SlotSet lost_slots;
  SlotSet lost_by_shard;
  std::vector<NodeId> replaced;  // who had no other slots
  claimed.for_each([&](Slot s) {
    Node* owner = c.slots.owner(s);
    if (owner == &claimant) return;
    if (owner != nullptr && owner->config_epoch >= epoch && !free_to_claim(c, s, epoch)) return;
    // What is being imported here goes on arriving, from the new owner.
    if (const auto arriving = c.moves.importing.find(s.value); arriving != c.moves.importing.end())
      arriving->second = claimant.id;
    if (owner != nullptr && owner != c.self && owner->slot_count == 1) replaced.push_back(owner->id);
    // Whether it holds keys is for the runtime to see: what we were told of may be a moment old.
    // Of those that it takes as agreed, the runtime removes the keys by and by.
    const bool agreed = c.moves.leaving.slots.contains(s) && c.moves.leaving.peer == claimant.id;
    if (owner == c.self && !agreed) lost_slots.insert(s);
    const auto leaving = c.moves.migrating.find(s.value);
    const bool expected = agreed || (leaving != c.moves.migrating.end() && leaving->second == claimant.id);
    if (owner == c.self) c.moves.migrating.erase(s.value);
    if (owner == mine) {
      new_primary = &claimant;
      ++lost;
      lost_by_shard.insert(s);
      // What was on its way is on the new owner's disk, which outweighs ours.
      if (!expected) c.save_now();
    }
    // It may have told its primary's epoch as a replica, and that must lend no weight to a late claim of its own.
    if (!claimant.owns_slots()) claimant.config_epoch = epoch;
    c.slots.assign(s, claimant);
    if (epoch < claimant.slots_epoch) c.slots.note_unclaimed(s, {c.now, epoch});  // a late message
    c.learned();
  });
  if (!lost_slots.empty()) note_lost_slots(c);
  for (const NodeId& old : replaced) replace_in_moves(c, old, claimant.id);
  if (new_primary == nullptr) {
    // Our primary became a replica of another: follow that one.
    Node* primary = c.self->primary;
    if (primary != nullptr && primary->primary != nullptr && primary->primary != c.self) {
      follow(c, *primary->primary, "our primary became a replica itself");
    }
    return;
  }
  // Left without slots by a failover (or by the migration of the last slot): serve as a replica of the new owner.
  const bool all_from_us = lost == claimed.size();
  Node* next = successor_of(c, *mine);
  if (next == nullptr && (c.config.allow_replica_migration || all_from_us)) next = &claimant;
  const bool follows_next = mine->slot_count == 0 && next != nullptr;
  // The primary may end before it has deleted these keys, or told of them.
  if (mine != c.self && !follows_next && mine->version.knows_claims()) {
    ShardMoves& told = c.moves.of_primary;
    lost_by_shard.for_each([&](Slot s) {
      const bool was_moved = has_announced_move(*mine, claimant) || told.migrating.contains(s.value);
      (was_moved ? told.useless : told.taken).insert(s);
    });
  }
  if (follows_next) {
    c.log(LogLevel::kWarning,
          fmt::format("Configuration change detected. Reconfiguring myself as a replica of {}", next->id.view()));
    follow(c, *next, "it took over our slots with a newer epoch");
  } else if (!lost_slots.empty() && claimant.shard_id == c.self->shard_id) {
    // A successor has probably given the other slots away. This node may have to replace it before the next sync.
    c.moves.spare |= lost_slots;
    c.moves.spare_until = c.now + kUnownedAfter;
  } else if (!lost_slots.empty()) {
    // After a restart, only the open claim tells that these slots were moving.
    const bus::Claim* claim = claim_about(c, c.self->id);
    const bool were_moved = claim != nullptr && claim->to == claimant.id && SlotSet::of(claim->moved) == lost_slots;
    c.drop_keys(lost_slots, !were_moved);
  }
}

// The sender claims slots that somebody owns with a newer epoch: tell it.
void correct_old_claims(Core& c, Node& sender, const bus::Header& h) {
  std::vector<Node*> told;
  h.slots->for_each([&](Slot s) {
    Node* owner = c.slots.owner(s);
    if (owner == nullptr || owner == &sender || owner->config_epoch <= h.config_epoch) return;
    if (c.slots.is_unclaimed(s)) return;
    if (std::find(told.begin(), told.end(), owner) != told.end()) return;
    told.push_back(owner);
    c.log(LogLevel::kVerbose, fmt::format("Node {} has old slots configuration, sending an UPDATE message about {}",
                                          sender.id.view(), owner->id.view()));
    send_update(c, sender, *owner);
  });
}

// Does it own just these? O(its slots), and no table of all slots is searched.
bool has_exactly(const Core& c, const Node& n, const SlotSet& slots) {
  return n.slot_count == slots.size() && c.slots.owns_all(n, slots);
}

bool has_silent_primary(const Core& c) {
  return std::ranges::any_of(c.nodes, [&c](const Node* n) {
    return n != c.self && n->is_primary() && !n->in_handshake() &&
           (!n->link_open || n->has(bus::kFlagPfail | bus::kFlagFail) || c.now - n->heard > c.config.node_timeout);
  });
}

bool same_slots(const std::shared_ptr<const SlotSet>& a, const std::shared_ptr<const SlotSet>& b) {
  return a == b || (a != nullptr && b != nullptr && *a == *b);
}

}  // namespace

void send_update(Core& c, Node& to, Node& owner) {
  send_to(c, to,
          {.header = make_header(c, bus::MessageType::kUpdate, &to),
           .body = bus::UpdateBody{.config_epoch = owner.config_epoch, .node = owner.id, .slots = c.slots.claimed_by(owner)}});
}

Node* successor_of(const Core& c, const Node& primary) {
  const auto found = std::ranges::find_if(c.nodes, [&](const Node* n) {
    return n->owns_slots() && !n->shard_id.is_null() && n->shard_id == primary.shard_id &&
           n->config_epoch > primary.config_epoch;
  });
  return found != c.nodes.end() ? *found : nullptr;
}

void follow(Core& c, Node& primary, const std::string& reason) {
  if (c.self == &primary) return;
  c.started_as_primary = false;
  release_moved_copy(c, primary);
  forget_empty_copy(c, primary);
  if (c.self->primary != &primary) {
    c.primary_reached = ReplOffset();
    c.sightings.clear();
  }
  if (c.self->is_primary()) {
    note_lost_slots(c);
    c.slots.unassign_all(*c.self);
    c.self->clear(bus::kFlagPrimary | bus::kFlagMigrateTo);
    c.self->set(bus::kFlagReplica);
    c.moves.migrating.clear();
    c.moves.importing.clear();
    c.moves.leaving = c.moves.receiving = {};
    // What we held as a primary is ours until the sync replaces it.
    if (c.awaiting.active && c.awaiting.bounded && !c.non_empty.empty() && !leaves_emptied_shard(c, primary)) {
      // Files that were too old to be served may be the shard's last copy, if the new primary loses its data too.
      c.own.held = {.source = c.self->id, .generation = DataGeneration()};
      c.held_partial = c.save_own = true;
    }
    c.awaiting = AwaitingTakeover();
    c.shard_made_up = false;
    c.self->root = {};
  }
  if (c.self->primary != &primary && c.replication.link_up) {
    // What the runtime said last was about the link to another.
    c.replication.link_up = false;
    c.replication.down_since = c.now;
  }
  c.nodes.set_primary_of(*c.self, &primary);
  if (!primary.shard_id.is_null()) {
    c.self->shard_id = primary.shard_id;
    c.own.shard_id = primary.shard_id;
  }
  c.save_own = true;
  c.election.cancel();
  end_manual_failover(c);
  c.save_now();
  c.emit(SetReplicaOf{.primary = primary.id, .reason = reason});
  // The new primary must know at once who holds its data, should it be restarted without it.
  broadcast_pong(c);
}

void on_role_claim(Core& c, Node& sender, const bus::Header& h) {
  if (!h.primary) {
    if (!sender.is_primary()) {
      c.nodes.make_primary(sender);
      c.learned();
    }
    return;
  }
  if (sender.is_primary()) {
    c.slots.unassign_all(sender);
    sender.clear(bus::kFlagPrimary | bus::kFlagMigrateTo);
    sender.set(bus::kFlagReplica);
    sender.root = {};
    for (Node* r : std::vector<Node*>(sender.replicas)) {
      // Its replicas follow when they hear of it; until then we do not know whom they follow. Ours is kept: the rule
      // about a primary that became a replica needs it.
      if (r == c.self) continue;
      c.nodes.set_primary_of(*r, nullptr);
      if (r->shard_id.is_null()) r->shard_id = sender.shard_id;  // it was not heard since our start
      c.save_own |= r->shard_id == c.own.shard_id;
    }
    c.learned();
  }
  Node* primary = c.find(*h.primary);
  if (primary != nullptr && primary != &sender && sender.primary != primary) {
    c.nodes.set_primary_of(sender, primary);
    c.learned();
  }
}

void on_slot_claims(Core& c, Node& sender, const bus::Header& h) {
  Node* shard = sender.is_primary() ? &sender : sender.primary;
  if (shard == nullptr) return;
  const auto known = c.slots.of(*shard);
  const bool same = same_slots(known, h.slots);
  if (shard == c.self && same && !sender.knows_our_slots) {
    sender.knows_our_slots = true;
    settle_awaited(c);
  }
  if (same) {
    shard->slots = h.slots;  // one bitmap for both
  } else if (h.slots != nullptr) {
    if (sender.is_primary()) {
      rebind(c, sender, h.config_epoch, *h.slots);
      if (sender.slots_stale && has_exactly(c, sender, *h.slots)) {
        sender.slots = h.slots;
        sender.slots_stale = false;
      }
    }
    correct_old_claims(c, sender, h);
  } else if (shard != &sender && shard->config_epoch > h.config_epoch) {
    send_claim_message(c, sender, bus::ClaimBody::Step::kNews);  // it has missed its primary's first slots
  }
  if (sender.is_primary() && (!same || !c.slots.unclaimed().empty())) {
    note_unclaimed(c, sender, h.config_epoch, h.slots != nullptr ? *h.slots : SlotSet());
  } else if (sender.is_primary()) {
    sender.slots_epoch = std::max(sender.slots_epoch, h.config_epoch);
  }
  // A replica of a node that turned into a replica without any claim of slots.
  Node* primary = c.self->primary;
  if (primary == &sender && sender.primary != nullptr && sender.primary != c.self) {
    follow(c, *sender.primary, "our primary became a replica itself");
  }
}

void on_update(Core& c, const bus::UpdateBody& body) {
  Node* n = c.find(body.node);
  if (n == nullptr || n->config_epoch >= body.config_epoch) return;
  if (n == c.self) {
    if (n->is_replica()) return resume_forgotten_role(c, body);
    // The source of a move may follow its target before the voters have told the target.
    return c.own.arrival.from.is_null() ? resume_forgotten_slots(c, body) : on_own_slots(c, body);
  }
  if (n->is_replica()) c.nodes.make_primary(*n);
  n->config_epoch = body.config_epoch;
  c.learned();
  if (body.slots != nullptr) rebind(c, *n, body.config_epoch, *body.slots);
  note_unclaimed(c, *n, body.config_epoch, body.slots != nullptr ? *body.slots : SlotSet());
}

// If no primary claims this node's other slots, an administrator has divided the shard, and the keys are useless here.
void review_spare_keys(Core& c) {
  MoveState& m = c.moves;
  if (m.spare.empty()) return;
  if (c.self->is_replica()) return m.spare.clear();
  if (has_silent_primary(c)) m.spare_until = c.now + kUnownedAfter;
  if (c.now < m.spare_until + 2 * unclaimed_delay(c)) return;
  const SlotSet useless = SlotSet::where([&](Slot s) {
    const bool arrives =
        m.importing.contains(s.value) || m.receiving.slots.contains(s) || c.own.arrival.slots.contains(s);
    return m.spare.contains(s) && !arrives && c.slots.owner(s) != nullptr && c.slots.owner(s) != c.self;
  });
  m.spare.clear();
  if (!useless.empty()) c.drop_keys(useless, true);
}

// A slot that nobody claims: the owner that we believe in would send clients on, perhaps in a circle.
void release_unclaimed(Core& c) {
  if (c.slots.unclaimed().empty()) return;
  // From silence nothing is decided: whoever may claim it must be heard.
  if (has_silent_primary(c)) return;
  SlotSet released;
  const Micros limit = std::max<Micros>(kUnownedAfter, 2 * unclaimed_delay(c));
  for (const auto& [s, note] : c.slots.unclaimed()) {
    if (c.now - note.since > limit) released.insert(Slot(s));
  }
  if (released.empty()) return;
  c.log(LogLevel::kWarning, fmt::format("SlotsUnclaimed: no node claims slots {}: they have no owner now. Give them to "
                                        "one with CLUSTER ADDSLOTS or redis-cli --cluster fix.",
                                        released.str()));
  released.for_each([&c](Slot s) { c.slots.unassign(s); });
  c.save_now();
}

}  // namespace guccho::cluster
