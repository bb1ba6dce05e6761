// Knows the owner of each slot, and is the only class that changes it. docs/internals/slot-ownership.md has the design.
//
// States:    a slot is unassigned, owned, or *unclaimed*: its owner's heartbeats no longer list it. Each primary has a
//            config epoch. If two primaries list one slot, the primary with the greater epoch owns it.
// Messages:  each header lists the slots of the sender's shard. UPDATE and the voters' messages name other owners.
//            AskEpoch and Granted give a primary a new epoch when two primaries have equal epochs.
// Saved:     nodes.conf has the owners and their epochs. This node saves its own slots and epoch before it announces
//            them.
// Waits:     an unclaimed slot becomes unassigned after 5 s or two node timeouts, whichever is longer. That happens
//            only while all primaries answer.
#pragma once

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/cluster/acceptor/round.h"
#include "node/cluster/common/per_node.h"
#include "node/cluster/context.h"
#include "node/cluster/persisted.h"

namespace guccho::cluster {

class SlotOwnership : Context {
 public:
  using Context::Context;

  // --- the table (table.cc) ---
  const Node* owner(Slot slot) const { return owners_[slot.value]; }
  uint16_t assigned() const { return assigned_; }
  // Returns the first of `slots` that `node` does not own. If `node` is null, returns the first slot that has an owner.
  std::optional<Slot> first_not_of(const Node* node, const SlotSet& slots) const;
  bool owns_all(const Node& node, const SlotSet& slots) const { return !first_not_of(&node, slots); }
  // Returns the node's slots, or null if it has none.
  std::shared_ptr<const SlotSet> of(const Node& node) const;
  // Returns the node's slots without the unclaimed slots, or null if the table lists no slots for the node. Use this
  // set whenever a message tells a peer which slots the node owns.
  std::shared_ptr<const SlotSet> claimed_by(const Node& node) const;
  // Returns the node's slots as nodes.conf lists them.
  std::string_view text_of(const Node& node) const;
  bool is_unclaimed(Slot slot) const { return unclaimed_.contains(slot.value); }
  bool has_unclaimed_for(Micros time) const;
  // True if the owner of at least one of the slots still announces it, and has a config epoch of `epoch` or greater.
  bool has_newer_owner(const SlotSet& slots, ConfigEpoch epoch) const;
  bool has_silent_primary() const;
  // Returns the time of the last change of any slot's owner, or this node's start time if that is later.
  Instant changed_at() const { return changed_at_; }
  void restore(const PersistedData& stored);
  void note_start() { changed_at_ = now(); }
  void audit() const;

  // --- owners that peers announce (announcements.cc) ---
  // Returns false if the heartbeat's role and slots are outdated, and must be ignored.
  bool screen_heartbeat(const Node& sender, const bus::Header& h);
  void on_heartbeat(const Node& sender, const bus::Header& h);
  void on_other_message(const Node& sender, const bus::Header& h);
  void on_update(const bus::UpdateBody& body);
  // Applies a peer's report of what the peer knows (a ledger). Treats each listed slot owner like an UPDATE, and hands
  // the listed in-sync sets to the acceptor.
  void learn_owners(const bus::Ledger& ledger);
  void release_unclaimed();

  // --- owners that this node changes itself (own_changes.cc) ---
  // Takes the old primary's slots. Called when this replica was elected, or was ordered to take over.
  void inherit_from(const Node& old_primary);
  // Called when the voters have accepted a move to this node. Takes the move's epoch and slots. Skips a slot if its
  // present owner announces it in `epoch` or later.
  void receive(const SlotSet& slots, ConfigEpoch epoch);
  // Adopts the slots and the epoch that a peer lists for this node. Called when this node's files have an older epoch.
  void resume(const bus::UpdateBody& told);
  // Takes all slots. Called when a lone node with keys is about to meet another node.
  void take_all();
  // Gives the slots to `node` without asking the voters. Used for ADDSLOTS, SETSLOT NODE, and moves in which some node
  // runs another server.
  void assign_without_vote(const SlotSet& slots, const Node& node);
  // Unassigns all slots of `node`, for example because that node has become a replica or is being forgotten.
  void unassign_all(const Node& node);
  void note_importing(Slot slot) { unclaimed_.erase(slot.value); }
  Answer handle(const request::AddSlots& r);
  Answer handle(const request::DelSlots& r);
  Answer handle(const request::FlushSlots&);
  void reset();

  // --- config epochs (epochs.cc) ---
  ConfigEpoch greatest_epoch() const;
  bool has_greatest_epoch() const;
  void observe_epochs(const Node& sender, const bus::Header& h);
  void take_won_epoch(ConfigEpoch epoch) { nodes_->set_config_epoch(*self_, std::max(self_->config_epoch, epoch)); }
  // Takes the greatest epoch without a vote. Returns false if this node had it already.
  bool bump_epoch();
  // Gives this node the greatest epoch without a vote. Used for moves in which some node runs another server.
  // Skips `lead` further epochs, in case a peer has taken them without this node's knowledge.
  void outbid_all(uint64_t lead);
  // Builds the request in which this primary asks the voters for `epoch`. The request is a claim that moves no slots.
  bus::Claim claim_for_epoch(ConfigEpoch epoch) const;
  void resolve_collision(const Node& sender, ConfigEpoch epoch);
  // Returns true if this node, as a voter or as a replica of `primary`, lets the primary take the epoch of `claim`.
  bool grant_epoch(const Node& primary, const bus::Claim& claim);
  void take_granted_epoch(ConfigEpoch epoch);
  void on_epoch_request(const Node& sender, const bus::Claim& claim);
  void on_epoch_granted(const Node& sender, const bus::Message& m);
  Answer handle(const request::SetConfigEpoch& r);
  Answer handle(const request::BumpEpoch&);

 private:
  struct Unclaimed {
    Instant since;
    ConfigEpoch claimed_in;  // the last epoch in which the owner listed the slot
  };
  struct Cache {
    std::shared_ptr<const SlotSet> slots;
    std::string text;
    bool is_text_valid = false;
  };
  // Records which slots one announcement has taken from their previous owners.
  struct Taken {
    SlotSet from_shard;
    SlotSet from_self_without_move;
    bool from_other_shards = false;
    std::vector<NodeId> emptied;  // the peers that have lost their last slot
  };

  void set_owner(Slot slot, const Node* node);
  bool has_newer_owner(Slot slot, ConfigEpoch epoch) const;

  bool has_forgotten_its_election(const Node& sender, const bus::Header& h) const;
  bool may_take(Slot slot, ConfigEpoch epoch) const;
  Taken take(const Node& claimant, ConfigEpoch epoch, const SlotSet& claimed);
  void rebind(const Node& claimant, ConfigEpoch epoch, const SlotSet& claimed);
  void on_shard_lost_slots(const Node& claimant, ConfigEpoch epoch, const Taken& taken, bool took_only_ours);
  void note_unclaimed(const Node& node, ConfigEpoch epoch, const std::shared_ptr<const SlotSet>& claimed);
  void correct_old_claims(const Node& sender, const bus::Header& h);
  void send_update(const Node& to, const Node& about);

  void take_epoch(ConfigEpoch epoch);
  void end_collision(ConfigEpoch epoch);
  bool needs_votes_for_epoch() const;
  void ask_for_epoch();
  void count_grants();

  std::array<const Node*, kSlotCount> owners_{};
  uint16_t assigned_ = 0;
  Instant changed_at_{};
  std::map<uint16_t, Unclaimed> unclaimed_;
  PerNode<ConfigEpoch> compared_in_;  // the epoch of the newest slot list that we have processed from each node
  mutable PerNode<Cache> cache_;
  std::optional<Round> epoch_round_;
};

}  // namespace guccho::cluster
