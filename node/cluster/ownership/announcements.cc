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

// If an owner stops announcing a slot, the table keeps that owner for at least this long. That is enough time to hear
// several heartbeats from the slot's new owner, if there is one.
constexpr Millis kUnassignedAfter{5000};

// True if the sender is a primary now, but sent this heartbeat as a replica, before it won its election. Applying the
// delayed heartbeat would make the sender a replica again and unassign its slots.
bool is_from_before_its_election(const Node& sender, const bus::Header& h) {
  // The winner's config epoch is the epoch of its election, so a heartbeat with a smaller current epoch is older than
  // the victory. A heartbeat from the election's own epoch is older too if it says that the sender is still a candidate
  // (`stands`).
  return h.primary && sender.is_primary() &&
         h.current_epoch.value < sender.config_epoch.value + (h.own && h.own->stands ? 1 : 0);
}

}  // namespace

// True if the sender has won an election and owns slots, but now calls itself a replica of the primary that it
// replaced. This happens when the sender's volume was restored from a snapshot taken before the election.
bool SlotOwnership::has_forgotten_its_election(const Node& sender, const bus::Header& h) const {
  if (!h.primary || h.config_epoch > sender.config_epoch) return false;
  const Node* named = nodes_->find(*h.primary);
  return (named != nullptr && named->primary == &sender) || (h.slots != nullptr && h.slots->intersects(*of(sender)));
}

bool SlotOwnership::screen_heartbeat(const Node& sender, const bus::Header& h) {
  // If the heartbeat shows an outdated role or epoch, the sender may have restarted from old files. Tell the sender its
  // real epoch and slots in an UPDATE. If the heartbeat was merely delayed, the UPDATE does no harm.
  if (sender.owns_slots() && sender_version(h).is_guccho()) {
    const bool is_rolled_back = has_forgotten_its_election(sender, h);
    if (is_rolled_back || (!h.primary && h.config_epoch < sender.config_epoch)) send_update(sender, sender);
    if (is_rolled_back) return false;
  }
  if (is_from_before_its_election(sender, h)) return false;
  // Suppose that a successor has replaced the sender, and the sender already follows that successor. This heartbeat may
  // be the first that this node hears of the failover. Recording the sender as a replica would unassign its slots until
  // the successor's own message arrives. But a replica's header carries its primary's epoch and slots, so this node
  // first applies the header as an UPDATE about the successor.
  if (h.primary && sender.owns_slots() && h.slots != nullptr && h.config_epoch > sender.config_epoch)
    on_update({h.config_epoch, *h.primary, h.slots});
  return true;
}

// Learns a primary's epoch and slots from the header of a message that is not a heartbeat.
void SlotOwnership::on_other_message(const Node& sender, const bus::Header& h) {
  const bool is_primary = sender.is_primary() || ((h.flags & bus::kFlagPrimary) != 0 && h.slots != nullptr);
  // Apply the epoch and the slots together, as an UPDATE does. Suppose that the sender has given a slot away and then
  // got a new epoch. If this node recorded only that epoch, the table would show the sender as the slot's owner in the
  // new epoch, and the real owner's announcement could lose against that entry.
  if (is_primary && !h.primary && sender_version(h).is_guccho()) on_update({h.config_epoch, sender.id, h.slots});
}

// True if a primary that announces the slot in `epoch` takes the slot from its owner in the table.
bool SlotOwnership::may_take(Slot slot, ConfigEpoch epoch) const {
  if (owner(slot) == nullptr || owner(slot)->config_epoch < epoch) return true;
  // The owner's epoch is at least `epoch`, but the owner may have given the slot away before it got that epoch. So if
  // the owner has stopped announcing the slot, compare with the last epoch in which it did announce the slot. Once the
  // slot has been unclaimed for a node timeout, any announcement takes it.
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
      // If no move explains why our shard lost this slot, write nodes.conf at once. After a move, the write can wait:
      // the new owner has saved the change, and its greater epoch would override our files after a restart.
      if (cause == SlotMoves::Cause::kUnexpected) files_->save_now();
    } else if (before != nullptr) {
      taken.from_other_shards = true;
    }
    // A claimant without slots gets the epoch of this announcement, even if the table has a greater epoch for it.
    // Suppose that the claimant owned the slot, lost it, and became a replica. Its heartbeats then carry its primary's
    // epoch, and this node records that epoch for the claimant. If an old announcement from the claimant arrives now,
    // the recorded epoch would make the outdated ownership look current.
    if (!claimant.owns_slots()) nodes_->set_config_epoch(claimant, epoch);
    set_owner(s, &claimant);
    // If we have already processed a newer slot list from the claimant, this message was delayed. The claimant may have
    // given the slot away since, so mark the slot as unclaimed.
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
  // A claimant from this shard has replaced this node. This node does not follow the claimant yet, usually because the
  // table still lists slots here that the claimant has since moved to another shard. If the claimant goes down before
  // this node has synced from it, this node may have to take over again. So this node keeps the keys of the lost slots
  // for now.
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

// Marks as unclaimed each slot that the table lists for `node`, but that is missing from the announcement `claimed`.
// Such a slot has probably gone to a new owner that this node has not heard from yet.
//
// As in Redis, clients are still sent to `node` for an unclaimed slot. But this node leaves the slot out of its UPDATEs
// about `node`, since such an UPDATE could make a peer that knows the new owner assign the slot to `node` again.
void SlotOwnership::note_unclaimed(const Node& node, ConfigEpoch epoch, const std::shared_ptr<const SlotSet>& claimed) {
  if (epoch != node.config_epoch) return;  // A newer message has overtaken this one.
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

// Compares the heartbeat's slots with the table. A primary's heartbeat can change owners here. A replica's cannot (but
// see screen_heartbeat). If the sender is out of date, sends it the current owners.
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
    // The sender is a replica that reports no slots and an outdated epoch for its primary. Send it the current owners.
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
    // A peer knows this node in a greater epoch than this node's own. During an incoming move, that means that the
    // voters have accepted the move, and that this UPDATE has arrived before the voters' messages. Outside a move, it
    // means that this node has started from old files.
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

// Unassigns each slot that has been unclaimed for too long. The owner in the table no longer serves such a slot, and
// would only redirect the clients that this node sends there, perhaps in a circle.
void SlotOwnership::release_unclaimed() {
  const Micros limit = std::max(kUnassignedAfter, 2 * config_.node_timeout);
  // Wait while any primary is silent, because that primary may be the new owner.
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
