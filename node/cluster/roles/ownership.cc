// Who owns which slot: claims in headers and UPDATE messages, and what follows when our own slots go.
#include "node/cluster/roles/ownership.h"

#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/links/links.h"
#include "node/cluster/persisted.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/roles/arrival.h"
#include "node/cluster/roles/leftovers.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/roles/shard_moves.h"
#include "node/cluster/state/move_state.h"
#include "node/cluster/state/slot_owners.h"

namespace guccho::cluster {
namespace {

// By then every node that claims the slot has been heard several times.
constexpr Millis kUnownedAfter{5000};

bool same_slots(const std::shared_ptr<const SlotSet>& a, const std::shared_ptr<const SlotSet>& b) {
  return a == b || (a != nullptr && b != nullptr && *a == *b);
}

}  // namespace

// Longer than any two heartbeats of one node can overtake each other on their links: one that was late does not look
// like a slot given up.
Millis Ownership::unclaimed_delay() const {
  return config_.node_timeout;
}

// A node may hear of the old owner's next epoch before it hears of the move. It must not keep the slot from the new
// owner then: it would pass on a part of that owner's slots, and a replica could be elected with only those.
bool Ownership::free_to_claim(Slot s, ConfigEpoch epoch) const {
  const auto it = slots_.unclaimed().find(s.value);
  if (it == slots_.unclaimed().end()) return false;
  return epoch > it->second.claimed_in || now() - it->second.since > unclaimed_delay();
}

// What the owner says about its own slots is the truth about them: what it does not claim, it gave up (to a claim that
// we have not heard of yet, or by an administrator's order), whatever its epoch has become since. Until somebody else
// claims such a slot, clients are still sent to it, as in Redis, but nobody is told that the slot is its: such an
// UPDATE would take the slot from the one who really has it, and nobody would claim it any more. Only by what was said
// in the newest epoch: older heartbeats may come late.
void Ownership::note_unclaimed(const Node& owner, ConfigEpoch epoch, const SlotSet& claimed) {
  if (epoch != owner.config_epoch) return;
  const SlotOwners::Unclaimed note{.since = now(), .claimed_in = std::exchange(owner.slots_epoch, epoch)};
  slots_.note_claimed(owner, claimed);
  const auto known = slots_.of(owner);
  if (known == nullptr) return;
  SlotSet given_up = *known;
  given_up -= claimed;
  given_up.for_each([&](Slot s) {
    if (moves_.importing.contains(s.value) || !slots_.note_unclaimed(s, note)) return;
    step_->log(LogLevel::kVerbose,
               fmt::format("Slot {} is not claimed by its owner {} any more", s.value, owner.id.view()));
  });
}

// The target has offered a claim only when its shard had all keys of the claim's slots.
SlotSet Ownership::claimed_by_move(const Node& source, const Node& target) const {
  const bus::Claim* claim = acceptor_->claim_about(source.id);
  if (claim != nullptr && claim->from == source.id && claim->to == target.id) return SlotSet::of(claim->moved);
  const bool was_asked = &source != self_ && moves_.claim_of_primary.peer == target.id;
  return was_asked && has_announced_move(source, target) ? moves_.claim_of_primary.slots : SlotSet();
}

// A slot is rebound only to a greater config epoch; an unowned one, and one that its owner has given up, to anybody.
void Ownership::rebind(const Node& claimant, ConfigEpoch epoch, const SlotSet& claimed) {
  const Node* mine = &self_->shard_primary();
  const Node* new_primary = nullptr;
  size_t lost = 0;
  SlotSet lost_slots;
  SlotSet lost_by_shard;
  bool takes_from_others = false;
  std::vector<NodeId> replaced;  // who had no other slots
  claimed.for_each([&](Slot s) {
    const Node* owner = slots_.owner(s);
    if (owner == &claimant) return;
    if (owner != nullptr && owner->config_epoch >= epoch && !free_to_claim(s, epoch)) return;
    // What is being imported here goes on arriving, from the new owner.
    if (const auto arriving = moves_.importing.find(s.value); arriving != moves_.importing.end())
      arriving->second = claimant.id;
    if (owner != nullptr && owner != self_ && owner->slot_count == 1) replaced.push_back(owner->id);
    // Whether it holds keys is for the runtime to see: what we were told of may be a moment old.
    // Of those that it takes as agreed, the runtime removes the keys by and by.
    const bool agreed = moves_.leaving.slots.contains(s) && moves_.leaving.peer == claimant.id;
    if (owner == self_ && !agreed) lost_slots.insert(s);
    const auto leaving = moves_.migrating.find(s.value);
    const bool expected = agreed || (leaving != moves_.migrating.end() && leaving->second == claimant.id);
    if (owner == self_) moves_.migrating.erase(s.value);
    takes_from_others |= owner != nullptr && owner != mine;
    if (owner == mine) {
      new_primary = &claimant;
      ++lost;
      lost_by_shard.insert(s);
      // What was on its way is on the new owner's disk, which outweighs ours.
      if (!expected) files_->save_now();
    }
    // It may have told its primary's epoch as a replica, and that must lend no weight to a late claim of its own.
    if (!claimant.owns_slots()) nodes_->set_config_epoch(claimant, epoch);
    slots_.assign(s, claimant);
    if (epoch < claimant.slots_epoch) slots_.note_unclaimed(s, {now(), epoch});  // a late message
    files_->note_news();
  });
  if (!lost_slots.empty()) in_sync_->note_lost_slots();
  for (const NodeId& old : replaced) move_news_.replace_in_moves(old, claimant.id);
  if (takes_from_others && &claimant == self_->primary) copy_->note_gained_slots(epoch);
  if (new_primary == nullptr) {
    // Our primary became a replica of another: follow that one.
    const Node* primary = self_->primary;
    if (primary != nullptr && primary->primary != nullptr && primary->primary != self_) {
      roles_.follow(*primary->primary, "our primary became a replica itself");
    }
    return;
  }
  // Left without slots by a failover (or by the migration of the last slot): serve as a replica of the new owner.
  const bool all_from_us = lost == claimed.size();
  const Node* next = nodes_->successor_of(*mine);
  if (next == nullptr && (config_.allow_replica_migration || all_from_us)) next = &claimant;
  const bool follows_next = mine->slot_count == 0 && next != nullptr;
  SlotSet moved = claimed_by_move(*mine, claimant);
  moved &= lost_by_shard;
  if (mine == self_) leftovers_.note_ended_move(moved);
  // The primary may end before it has deleted these keys, or told of them.
  if (mine != self_ && mine->version.knows_claims()) {
    moves_.of_primary.useless |= moved;
    if (!follows_next) moves_.of_primary.taken |= lost_by_shard;
  }
  if (follows_next) {
    step_->log(LogLevel::kWarning,
               fmt::format("This shard's last slot is gone: becoming a replica of {}", next->id.view()));
    if (takes_from_others && next == &claimant && moved.empty()) copy_->note_gained_slots(epoch);
    roles_.follow(*next, "it took over our slots with a newer epoch");
  } else if (!lost_slots.empty() && claimant.shard_id == self_->shard_id) {
    // A successor has probably given the other slots away. This node may have to replace it before the next sync.
    moves_.spare |= lost_slots;
    moves_.spare_until = now() + kUnownedAfter;
  } else if (!lost_slots.empty()) {
    leftovers_.drop_keys(lost_slots);
  }
}

// The sender claims slots that somebody owns with a newer epoch: tell it.
void Ownership::correct_old_claims(const Node& sender, const bus::Header& h) {
  std::vector<const Node*> told;
  h.slots->for_each([&](Slot s) {
    const Node* owner = slots_.owner(s);
    if (owner == nullptr || owner == &sender || owner->config_epoch <= h.config_epoch) return;
    if (slots_.is_unclaimed(s)) return;
    if (std::find(told.begin(), told.end(), owner) != told.end()) return;
    told.push_back(owner);
    step_->log(LogLevel::kVerbose, fmt::format("Node {} has an outdated claim: telling it that {} is the owner",
                                               sender.id.view(), owner->id.view()));
    ownership_.send_update(sender, *owner);
  });
}

// Does it own just these? O(its slots), and no table of all slots is searched.
bool Ownership::has_exactly(const Node& n, const SlotSet& slots) const {
  return n.slot_count == slots.size() && slots_.owns_all(n, slots);
}

bool Ownership::has_silent_primary() const {
  return std::ranges::any_of(*nodes_, [&](const Node* n) {
    return n != self_ && n->is_primary() && !n->in_handshake() &&
           (!links_->is_open(*n) || n->has(bus::kFlagPfail | bus::kFlagFail) ||
            now() - failures_->heard_at(*n) > config_.node_timeout);
  });
}

void Ownership::on_role_claim(const Node& sender, const bus::Header& h) {
  if (!h.primary) {
    if (!sender.is_primary()) {
      nodes_->make_primary(sender);
      files_->note_news();
    }
    return;
  }
  if (sender.is_primary()) {
    slots_.unassign_all(sender);
    nodes_->make_replica(sender);
    copy_->forget_root(sender);
    for (const Node* r : std::vector<const Node*>(sender.replicas)) {
      // Its replicas follow when they hear of it; until then we do not know whom they follow. Ours is kept: the rule
      // about a primary that became a replica needs it.
      if (r == self_) continue;
      nodes_->set_primary_of(*r, nullptr);
      if (r->shard_id.is_null()) nodes_->set_shard_id(*r, sender.shard_id);  // it was not heard since our start
      if (r->shard_id == self_->shard_id) files_->save_state_file();
    }
    files_->note_news();
  }
  const Node* primary = nodes_->find(*h.primary);
  if (primary != nullptr && primary != &sender && sender.primary != primary) {
    nodes_->set_primary_of(sender, primary);
    files_->note_news();
  }
}

void Ownership::on_slot_claims(const Node& sender, const bus::Header& h) {
  const Node* shard = sender.is_primary() ? &sender : sender.primary;
  if (shard == nullptr) return;
  const auto known = slots_.of(*shard);
  const bool same = same_slots(known, h.slots);
  if (shard == self_ && same && !sender.knows_our_slots) {
    sender.knows_our_slots = true;
    move_news_.settle_awaited();
  }
  if (same) {
    shard->slots = h.slots;  // one bitmap for both
  } else if (h.slots != nullptr) {
    if (sender.is_primary()) {
      rebind(sender, h.config_epoch, *h.slots);
      if (sender.slots_stale && has_exactly(sender, *h.slots)) {
        sender.slots = h.slots;
        sender.slots_stale = false;
      }
    }
    correct_old_claims(sender, h);
  } else if (shard != &sender && shard->config_epoch > h.config_epoch) {
    links_->send_claim(sender, bus::ClaimBody::Step::kNews);  // it has missed its primary's first slots
  }
  if (sender.is_primary() && (!same || !slots_.unclaimed().empty())) {
    note_unclaimed(sender, h.config_epoch, h.slots != nullptr ? *h.slots : SlotSet());
  } else if (sender.is_primary()) {
    sender.slots_epoch = std::max(sender.slots_epoch, h.config_epoch);
  }
  // A replica of a node that turned into a replica without any claim of slots.
  const Node* primary = self_->primary;
  if (primary == &sender && sender.primary != nullptr && sender.primary != self_) {
    roles_.follow(*sender.primary, "our primary became a replica itself");
  }
}

void Ownership::on_update(const bus::UpdateBody& body) {
  const Node* n = nodes_->find(body.node);
  if (n == nullptr || n->config_epoch >= body.config_epoch) return;
  if (n == self_) {
    if (n->is_replica()) return recovery_->resume_forgotten_role(body);
    // The source of a move may follow its target before the voters have told the target.
    return own_.arrival.from.is_null() ? recovery_->resume_forgotten_slots(body) : arrivals_.on_own_slots(body);
  }
  if (n->is_replica()) nodes_->make_primary(*n);
  nodes_->set_config_epoch(*n, body.config_epoch);
  files_->note_news();
  if (body.slots != nullptr) rebind(*n, body.config_epoch, *body.slots);
  note_unclaimed(*n, body.config_epoch, body.slots != nullptr ? *body.slots : SlotSet());
}

// The files may have the keys of slots that a successor has taken, or that this node lost without a move.
void Ownership::on_event(const DatasetLoaded& e) {
  if (!self_->is_primary()) return;
  const SlotSet unproven = leftovers_.unproven_among(leftovers_.foreign_among(e.non_empty));
  if (unproven.empty()) return;
  step_->log(LogLevel::kWarning,
             fmt::format("The files have keys of {} slots that this node does not own. It sets them "
                         "aside once all primaries have answered.",
                         unproven.size()));
  moves_.spare |= unproven;
  moves_.spare_until = now() + kUnownedAfter;
}

// If no primary claims this node's other slots, an administrator has divided the shard, and the keys are useless here.
void Ownership::review_spare_keys() {
  MoveState& m = moves_;
  if (m.spare.empty()) return;
  if (self_->is_replica()) return m.spare.clear();
  if (has_silent_primary()) m.spare_until = now() + kUnownedAfter;
  if (now() < m.spare_until + 2 * unclaimed_delay()) return;
  leftovers_.drop_keys(leftovers_.foreign_among(std::exchange(m.spare, {})));
}

// A slot that nobody claims: the owner that we believe in would send clients on, perhaps in a circle.
void Ownership::release_unclaimed() {
  if (slots_.unclaimed().empty()) return;
  // From silence nothing is decided: whoever may claim it must be heard.
  if (has_silent_primary()) return;
  SlotSet released;
  const Micros limit = std::max<Micros>(kUnownedAfter, 2 * unclaimed_delay());
  for (const auto& [s, note] : slots_.unclaimed()) {
    if (now() - note.since > limit) released.insert(Slot(s));
  }
  if (released.empty()) return;
  step_->log(LogLevel::kWarning,
             fmt::format("SlotsUnclaimed: no node claims slots {}: they have no owner now. Give them to "
                         "one with CLUSTER ADDSLOTS or redis-cli --cluster fix.",
                         released.str()));
  released.for_each([&](Slot s) { slots_.unassign(s); });
  files_->save_now();
}

void Ownership::send_update(const Node& to, const Node& owner) {
  links_->send(to, bus::MessageType::kUpdate, bus::UpdateBody{owner.config_epoch, owner.id, slots_.claimed_by(owner)});
}

bool Ownership::has_newer_owner(Slot slot, ConfigEpoch epoch) const {
  const Node* owner = slots_.owner(slot);
  return owner != nullptr && owner->config_epoch >= epoch && !slots_.is_unclaimed(slot);
}

bool Ownership::has_newer_owner(const SlotSet& slots, ConfigEpoch epoch) const {
  bool found = false;
  slots.for_each([&](Slot s) { found |= has_newer_owner(s, epoch); });
  return found;
}

void Ownership::resume(const bus::UpdateBody& told) {
  told.slots->for_each([&](Slot s) {
    if (!has_newer_owner(s, told.config_epoch)) slots_.assign(s, *self_);
  });
  SlotSet::where([&](Slot s) { return slots_.owner(s) == self_ && !told.slots->contains(s); }).for_each([&](Slot s) {
    slots_.unassign(s);
  });
  nodes_->set_config_epoch(*self_, told.config_epoch);
  acceptor_->observe_epoch(CurrentEpoch(told.config_epoch.value));
  files_->must_save();
}

void Ownership::learn_owners(const bus::Ledger& ledger) {
  for (const bus::UpdateBody& owner : ledger.owners) {
    owner.node == self_->id ? arrivals_.on_own_slots(owner) : on_update(owner);
  }
  acceptor_->learn_in_sync_sets(ledger);
}

}  // namespace guccho::cluster
