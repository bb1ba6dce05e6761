// Applies the slot owners that peers announce, and reacts when this node's shard loses slots.
#include <fmt/core.h>

#include "node/cluster/copy/local_copy.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/leftovers/leftovers.h"
#include "node/cluster/links/links.h"
#include "node/cluster/moves/slot_moves.h"
#include "node/cluster/ownership/slot_ownership.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/roles/roles.h"

namespace guccho::cluster {
namespace {

// When an owner stops announcing a slot, the table keeps that owner for at least this long. That is enough time to hear
// several heartbeats from the slot's new owner, if there is one.
constexpr Millis kUnassignedAfter{5000};

// True if this is a late heartbeat, which the sender sent as a replica before it won its election. Applying it would
// take the winner's slots away again. A heartbeat is late if its epoch is older than the winning epoch. A heartbeat
// from the winning epoch itself is late if it says that the sender is still a candidate (`stands`).
bool is_from_before_its_election(const Node& sender, const bus::Header& h) {
  return h.primary && sender.is_primary() &&
         h.current_epoch.value < sender.config_epoch.value + (h.own && h.own->stands ? 1 : 0);
}

}  // namespace

// True if the sender has won an election and owns slots, but now calls itself a replica of the primary that it
// replaced. This happens when its volume was restored from a snapshot taken before the election.
bool SlotOwnership::has_forgotten_its_election(const Node& sender, const bus::Header& h) const {
  if (!h.primary || h.config_epoch > sender.config_epoch) return false;
  const Node* named = nodes_->find(*h.primary);
  return (named != nullptr && named->primary == &sender) || (h.slots != nullptr && h.slots->intersects(*of(sender)));
}

bool SlotOwnership::screen_heartbeat(const Node& sender, const bus::Header& h) {
  // If the heartbeat shows an outdated role or epoch, the sender may have restarted from old files. Send it an UPDATE
  // with its real epoch and slots. If the heartbeat was merely late, the UPDATE does no harm.
  if (sender.owns_slots() && sender_version(h).knows_histories()) {
    const bool is_rolled_back = has_forgotten_its_election(sender, h);
    if (is_rolled_back || (!h.primary && h.config_epoch < sender.config_epoch)) send_update(sender, sender);
    if (is_rolled_back) return false;
  }
  if (is_from_before_its_election(sender, h)) return false;
  // We may hear from a replaced primary, now a replica, before we hear from its successor. A replica's header carries
  // the epoch and slots of its primary, so apply it as an UPDATE about the successor. Otherwise the slots would have no
  // owner until the successor's own message arrives.
  if (h.primary && sender.owns_slots() && h.slots != nullptr && h.config_epoch > sender.config_epoch)
    on_update({h.config_epoch, *h.primary, h.slots});
  return true;
}

// Called for messages other than heartbeats. Applies a primary's header like an UPDATE, to learn its epoch and its
// slots together. If only the epoch were updated, the primary would seem to own, in that new epoch, slots that it has
// given away.
void SlotOwnership::on_other_message(const Node& sender, const bus::Header& h) {
  const bool is_primary = sender.is_primary() || ((h.flags & bus::kFlagPrimary) != 0 && h.slots != nullptr);
  if (is_primary && !h.primary && sender_version(h).knows_claims()) on_update({h.config_epoch, sender.id, h.slots});
}

// True if the slot passes to a primary that announces it in `epoch`. Normally `epoch` must be greater than the owner's.
// If the owner has stopped announcing the slot, `epoch` need only exceed the last epoch in which the owner did announce
// it. One node timeout after the owner stopped, any epoch is enough.
bool SlotOwnership::may_take(Slot slot, ConfigEpoch epoch) const {
  if (owner(slot) == nullptr || owner(slot)->config_epoch < epoch) return true;
  const auto note = unclaimed_.find(slot.value);
  return note != unclaimed_.end() &&
         (epoch > note->second.claimed_in || now() - note->second.since > config_.node_timeout);
}

SlotOwnership::Taken SlotOwnership::take(const Node& claimant, ConfigEpoch epoch, const SlotSet& claimed) {
  Taken taken;
  claimed.for_each([&](Slot s) {
    const Node* before = owner(s);
    if (before == &claimant || !may_take(s, epoch)) return;
    const SlotMoves::Cause cause = moves_->on_new_owner(s, claimant);
    if (before != nullptr && before != self_ && before->slot_count == 1) taken.emptied.push_back(before->id);
    if (before == self_ && cause != SlotMoves::Cause::kWholeMove) taken.from_self_without_move.insert(s);
    if (before == &self_->shard_primary()) {
      taken.from_shard.insert(s);
      // If no move explains the loss of this slot, save it at once. After a move, saving can wait: the new owner has
      // saved the change, and its newer epoch would override our files after a restart.
      if (cause == SlotMoves::Cause::kUnexpected) files_->save_now();
    } else if (before != nullptr) {
      taken.from_other_shards = true;
    }
    // If this is the claimant's first slot, set its epoch to the epoch of this announcement. The epoch that we had for
    // it may be too high, because as a replica it reported its primary's epoch. With that epoch, a late announcement
    // would seem newer than it really is.
    if (!claimant.owns_slots()) nodes_->set_config_epoch(claimant, epoch);
    set_owner(s, &claimant);
    // If a newer slot list of the claimant is already known, this message is late, and the slot may have moved on.
    if (epoch < compared_in_[claimant]) unclaimed_.emplace(s.value, Unclaimed{now(), epoch});
    files_->note_news();
  });
  return taken;
}

void SlotOwnership::on_shard_lost_slots(const Node& claimant, ConfigEpoch epoch, const Taken& taken,
                                        bool took_only_ours) {
  const Node& primary = self_->shard_primary();
  const Node* next = nodes_->successor_of(primary);
  if (next == nullptr && (config_.allow_replica_migration || took_only_ours)) next = &claimant;
  const bool follows_next = !primary.owns_slots() && next != nullptr;
  const bool is_by_move = moves_->on_shard_lost_slots(claimant, taken.from_shard, follows_next);
  if (follows_next) {
    step_->log(LogLevel::kWarning,
               fmt::format("This shard's last slot is gone: becoming a replica of {}", next->id.view()));
    if (taken.from_other_shards && next == &claimant && !is_by_move) copy_->note_gained_slots(epoch);
    return roles_->follow(*next, "it took over our slots with a newer epoch");
  }
  if (taken.from_self_without_move.empty()) return;
  // A claimant from our own shard has replaced this node. If this node still seems to own other slots, the claimant has
  // probably given those away. Keep the keys of the lost slots: if the claimant goes down before the next sync, this
  // node may have to take over again.
  if (claimant.shard_id == self_->shard_id) return leftovers_->keep_as_spare(taken.from_self_without_move);
  leftovers_->drop_keys(taken.from_self_without_move);
}

void SlotOwnership::rebind(const Node& claimant, ConfigEpoch epoch, const SlotSet& claimed) {
  const Taken taken = take(claimant, epoch, claimed);
  if (!taken.from_self_without_move.empty()) in_sync_->note_lost_slots();
  for (const NodeId& id : taken.emptied) moves_->replace_peer(id, claimant.id);
  if (taken.from_other_shards && &claimant == self_->primary) copy_->note_gained_slots(epoch);
  if (taken.from_shard.empty()) return roles_->follow_primary_of_primary();
  on_shard_lost_slots(claimant, epoch, taken, taken.from_shard.size() == claimed.size());
}

// Marks as unclaimed each slot that `node` owns in our table but no longer announces. The node has given such a slot to
// an owner that we do not know yet. Clients are still sent to the old owner, as in Redis. Our UPDATEs omit the slot,
// since they could otherwise make peers take it away from its new owner.
void SlotOwnership::note_unclaimed(const Node& node, ConfigEpoch epoch, const std::shared_ptr<const SlotSet>& claimed) {
  if (epoch != node.config_epoch) return;  // The message is late.
  const Unclaimed note{.since = now(), .claimed_in = std::exchange(compared_in_[node], epoch)};
  if (!node.owns_slots()) return;
  SlotSet given_up = *of(node);
  if (claimed != nullptr) given_up -= *claimed;
  std::erase_if(unclaimed_, [&](const auto& entry) {
    return owners_[entry.first] == &node && !given_up.contains(Slot(entry.first));
  });
  given_up.for_each([&](Slot s) {
    if (moves_->is_importing_by_key(s) || !unclaimed_.emplace(s.value, note).second) return;
    step_->log(LogLevel::kVerbose,
               fmt::format("Slot {} is not claimed by its owner {} any more", s.value, node.id.view()));
  });
}

void SlotOwnership::send_update(const Node& to, const Node& about) {
  links_->send_message(to, bus::MessageType::kUpdate, bus::UpdateBody{about.config_epoch, about.id, claimed_by(about)});
}

void SlotOwnership::correct_old_claims(const Node& sender, const bus::Header& h) {
  std::vector<const Node*> told;
  h.slots->for_each([&](Slot s) {
    const Node* real = owner(s);
    if (real == nullptr || real == &sender || real->config_epoch <= h.config_epoch || is_unclaimed(s)) return;
    if (std::ranges::count(told, real) != 0) return;
    told.push_back(real);
    step_->log(LogLevel::kVerbose, fmt::format("Node {} has an outdated claim: telling it that {} is the owner",
                                               sender.id.view(), real->id.view()));
    send_update(sender, *real);
  });
}

// Compares the heartbeat's slots with the table. This function changes owners only if the sender is a primary. It sends
// the current owners to a replica that is out of date. (screen_heartbeat can change owners for a replica's heartbeat.)
void SlotOwnership::on_heartbeat(const Node& sender, const bus::Header& h) {
  const Node* primary = sender.is_primary() ? &sender : sender.primary;
  if (primary == nullptr) return;
  const auto known = of(*primary);
  const bool is_as_known = known == h.slots || (known != nullptr && h.slots != nullptr && *known == *h.slots);
  if (is_as_known) {
    if (primary == self_) moves_->note_replica_knows_slots(sender);
    cache_[*primary].slots = h.slots;  // Share the set, so that the next comparison needs only the pointers.
  } else if (h.slots != nullptr) {
    if (sender.is_primary()) rebind(sender, h.config_epoch, *h.slots);
    if (sender.slot_count == h.slots->size() && owns_all(sender, *h.slots)) cache_[sender].slots = h.slots;
    correct_old_claims(sender, h);
  } else if (primary != &sender && primary->config_epoch > h.config_epoch) {
    // The replica thinks that its primary has no slots, and has an outdated epoch. Send it the current owners.
    links_->send_claim(sender, bus::ClaimBody::Step::kNews);
  }
  if (sender.is_primary() && (!is_as_known || !unclaimed_.empty())) {
    note_unclaimed(sender, h.config_epoch, h.slots);
  } else if (sender.is_primary()) {
    compared_in_[sender] = std::max(compared_in_[sender], h.config_epoch);
  }
  if (&sender == self_->primary) roles_->follow_primary_of_primary();
}

void SlotOwnership::on_update(const bus::UpdateBody& body) {
  const Node* node = nodes_->find(body.node);
  if (node == nullptr || node->config_epoch >= body.config_epoch) return;
  if (node == self_) {
    if (self_->is_replica()) return recovery_->resume_forgotten_role(body);
    // A peer knows a newer epoch for this primary than the primary itself does. If slots are moving here, this means
    // that the voters have accepted the move: the source's report can arrive before the voters' own. If no slots are
    // moving here, it means that this node started from old files.
    return moves_->is_arriving() ? moves_->on_own_slots(body) : recovery_->resume_forgotten_slots(body);
  }
  if (node->is_replica()) nodes_->make_primary(*node);
  nodes_->set_config_epoch(*node, body.config_epoch);
  files_->note_news();
  if (body.slots != nullptr) rebind(*node, body.config_epoch, *body.slots);
  note_unclaimed(*node, body.config_epoch, body.slots);
}

void SlotOwnership::learn_owners(const bus::Ledger& ledger) {
  for (const bus::UpdateBody& told : ledger.owners)
    told.node == self_->id ? moves_->on_own_slots(told) : on_update(told);
  acceptor_->learn_in_sync_sets(ledger);
}

// Unassigns each slot that its owner has not announced for too long. That owner would only redirect clients, perhaps in
// a circle. Does nothing while any primary is silent, because the silent primary may be the new owner.
void SlotOwnership::release_unclaimed() {
  const Micros limit = std::max(kUnassignedAfter, 2 * config_.node_timeout);
  if (!has_unclaimed_for(limit) || has_silent_primary()) return;
  SlotSet released;
  for (const auto& [slot, note] : unclaimed_) {
    if (now() - note.since > limit) released.insert(Slot(slot));
  }
  step_->log(LogLevel::kWarning, fmt::format("SlotsUnclaimed: no node claims slots {}: they have no owner now. Give "
                                             "them to one with CLUSTER ADDSLOTS or redis-cli --cluster fix.",
                                             released.str()));
  released.for_each([&](Slot s) { set_owner(s, nullptr); });
  files_->save_now();
}

}  // namespace guccho::cluster
