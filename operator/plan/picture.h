// One observation made easy to ask: who lives where, who answered, who owns which slot. Built once for each plan.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "operator/plan/plan.h"
#include "operator/plan/sights.h"
#include "operator/plan/wording.h"

namespace guccho::ops {

// A place, and the node in it.
struct Member {
  InstanceId place;
  const Instance* instance = nullptr;  // null: the world shows no such place
  const NodeStatus* status = nullptr;  // null: silence
  NodeId id;                           // as it answered, else as remembered; null: not known
  bool wanted = false;                 // the cluster shall have this place
  bool joining = false;                // of a shard that is to get its first slots: nobody depends on it yet
  std::string name = {};               // as the user knows the place

  bool answers() const { return status != nullptr; }
  bool has_loaded() const { return status && !status->loading; }
  bool is_going() const { return instance && instance->is_going(); }
  // Only such a node may get slots or a role, or count as a copy.
  bool usable() const { return has_loaded() && !is_going(); }
  // The migration that runs from this node; null: none does, or the node is silent.
  const Migration* running_migration() const {
    return status && status->migration && status->migration->state == Migration::State::kRunning ? &*status->migration : nullptr;
  }
  NodeAt at() const { return {place, id}; }
  const std::string& str() const { return name; }
};

class Picture {
 public:
  Picture(const Observed& observed, const RedisCluster& desired);
  Picture(const Picture&) = delete;
  Picture& operator=(const Picture&) = delete;

  const Observed& observed;
  const RedisCluster& desired;
  const RedisClusterStatus& memory;  // what the last round said
  const Wording words;

  // The shape to have now. A shard beyond those that are asked for is one of them until its last slot has left.
  int shards = 0;
  int size = 0;  // instances a shard
  int size_of(int shard) const {
    return size + (has_extra_place(memory, shard) || awaited_successors_.contains(shard) ? 1 : 0);
  }

  std::vector<Member> members;  // all places, wanted or present, ascending

  bool formed_before = false;   // the status says that the cluster was formed
  bool any_slot_owned = false;  // in any view
  // The slots are to be divided anew, or are being: another number of primaries is asked for than had them when they
  // were divided last, or an even spread.
  bool reshaping = false;
  bool all_wanted_answer = false;  // every wanted place answers, from a complete view of the world, none loading
  // Every answering wanted member that owns slots or follows somebody sees the same owner for each slot.
  bool views_equal = false;
  // The same; while slots move it is enough that it sees some owner for each, since news of a move takes a moment.
  bool views_agree = false;

  const Member* at(InstanceId place) const;     // null: neither there nor wanted
  std::span<const Member> members_of(int shard) const;
  const Member* by_id(const NodeId& id) const;  // the member that answered with this id
  // The member of this shard's places that owns slots (the most, if several), which may be silent. In a shard that is
  // to get its first slots: the one that will get them. Null: none.
  const Member* primary_of(int shard) const;
  // A shard that shall have slots, but all of whose nodes came to follow primaries of other shards when it had none. No
  // node can be made an empty primary again, so that its places are removed and made anew.
  bool to_be_remade(int shard) const { return remade_.contains(shard); }
  // A migration runs from this node or to it.
  bool migrates(const NodeId& id) const { return migrating_.contains(id); }
  // Who owns which slots, by the claim with the greatest epoch: from the owner itself or, for the silent, from the
  // others' views. Only owners are listed.
  const std::map<NodeId, SlotSet>& owned() const { return owned_; }
  const SlotSet& slots_of(const NodeId& id) const;  // empty for who owns none
  bool owns_slots(const NodeId& id) const { return owned_.contains(id); }
  // What the members of each shard own together, for shards 0 to `shards`-1.
  std::vector<SlotSet> slots_of_shards() const;
  const SlotSet& unowned() const { return unowned_; }
  // True when `viewer` has `other` as a full member of its cluster.
  bool knows(const Member& viewer, const Member& other) const { return sights_.knows(index(viewer), index(other)); }
  // Null: `viewer` is silent, or does not have `other` in its table.
  const PeerView* seen_by(const Member& viewer, const Member& other) const {
    return sights_.of(index(viewer), index(other));
  }
  const PeerView* seen_by(const Member& viewer, const NodeId& id) const;
  // The entries of all tables whose nodes did not answer. A node may have several.
  std::span<const PeerView* const> unheard_peers() const { return unheard_peers_; }
  bool is_in_any_view(const NodeId& id) const { return in_any_view_.contains(id); }
  // Returns a node that follows this one in some member's view, or null.
  const PeerView* seen_following(const NodeId& id) const;
  // The answering members that follow this node.
  std::vector<const Member*> followers(const NodeId& id) const;
  // The answering members that have this node in their table, but for itself.
  std::vector<const Member*> knowing(const NodeId& id) const;
  const NodeSummary* remembered(const NodeId& id) const;
  // Whether a person asked for a restart of the run in this place.
  bool restart_asked(const Member& member) const;
  // The annotation guccho.io/restart has a value that no earlier round took up.
  bool restart_is_new() const { return !desired.restart.empty() && desired.restart != memory.restarted; }
  // First place that cannot be heard, and why, in words: a wanted one, and if none of any. Empty: every place answers, apart
  // from those whose process has certainly ended. What everything irreversible asks is first_unheard() (death.h).
  std::string first_silence() const;

 private:
  size_t index(const Member& member) const { return static_cast<size_t>(&member - members.data()); }
  std::string silence_among(bool needed) const;
  int shards_to_have() const;
  void take_in_earlier_nodes();
  void await_successors();
  bool shall_reshape() const;
  void place_members();
  void index_views();
  void claim_slots();
  void claim_arrived(SlotSet& free);
  void mark_new_shards();
  const Member* head_of(int shard) const;
  void compare_views();

  Sights sights_;  // of the members, followed by the remembered nodes
  std::vector<const PeerView*> unheard_peers_;
  std::unordered_set<NodeId> in_any_view_;
  std::unordered_map<NodeId, const PeerView*> seen_following_;
  std::unordered_map<NodeId, std::vector<const Member*>> followers_;
  std::unordered_map<NodeId, const NodeSummary*> remembered_;
  std::map<NodeId, SlotSet> owned_;
  SlotSet unowned_;
  std::unordered_map<NodeId, const Member*> by_id_;
  std::set<int> remade_;
  std::set<int> awaited_successors_;  // by shard
  std::set<NodeId> migrating_;
};

}  // namespace guccho::ops
