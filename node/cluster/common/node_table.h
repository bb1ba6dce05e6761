// Holds the known nodes. The table hands out only const nodes, so every change goes through one of its methods.
#pragma once

#include <cstdint>
#include <cstring>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

#include "node/cluster/common/current_step.h"
#include "node/cluster/common/node.h"

namespace guccho::cluster {

struct PersistedData;

enum class Health : uint16_t { kUp = 0, kSuspected = bus::kFlagPfail, kFailed = bus::kFlagFail };

class NodeTable {
 public:
  NodeTable(CurrentStep& step, const PersistedData& stored);

  // Iterates over the nodes in ascending order of ID, including this node and the nodes in a handshake.
  auto begin() const { return order_.begin(); }
  auto end() const { return order_.end(); }
  size_t size() const { return order_.size(); }
  const Node* operator[](size_t position) const { return order_[position]; }
  const Node& self() const { return *self_; }
  bool contains(const NodeId& id) const { return by_id_.contains(id); }
  const Node* find(const NodeId& id) const;
  // Like find(), but returns null for a node in a handshake, whose ID is only a placeholder.
  const Node* find_member(const NodeId& id) const;
  bool has_peers() const;
  // Returns the minimum pause between two runs of a task that visits all nodes, such as building a view.
  Micros pace() const { return Micros(500) * static_cast<int64_t>(size()); }

  // Returns the other nodes of the primary's shard: its replicas, and any former primaries with their replicas.
  std::vector<const Node*> shard_peers(const Node& primary) const;
  bool is_shard_peer(const Node& node) const;
  // Returns the slot owner that has taken the primary's place, or null.
  const Node* successor_of(const Node& primary) const;

  // --- roles and shards, mainly for the `Roles` class ---
  void set_primary_of(const Node& replica, const Node* primary);
  void make_primary(const Node& node);
  void make_replica(const Node& node);
  void set_shard_id(const Node& node, const NodeId& id) { edit(node).shard_id = id; }
  // --- epochs and slots, mainly for the `SlotOwnership` class ---
  void set_config_epoch(const Node& node, ConfigEpoch epoch) { edit(node).config_epoch = epoch; }
  void count_slots(const Node& node, int gained) {
    edit(node).slot_count = static_cast<uint16_t>(node.slot_count + gained);
  }
  // --- health, for the `FailureDetector` class ---
  void set_health(const Node& node, Health health) { change_flags(node, kUnreachable, std::to_underlying(health)); }
  // Drops the timeline history that the node last sent. Called when another process has taken over the node's ID.
  void forget_history(const Node& node) { edit(node).told = {}; }

  // True if a node was added or renamed since nodes.conf was last saved.
  bool has_unsaved() const { return has_unsaved_; }
  void note_saved() { has_unsaved_ = false; }

  // Makes the next tick visit the node.
  void touch(const Node& node) { visits_[entries_[node.index]->visit].at = Instant::min(); }
  void touch_all();
  // Calls `visit` for each node that is due. `visit` returns the node's next due time. It must not add or remove nodes.
  template <class Visitor>
  void visit_due(Visitor visit) {
    for (Visit& next : visits_) {
      if (next.at <= step_.now) next.at = visit(*next.node);
    }
  }

  void audit() const;

 private:
  friend class Membership;  // It adds and removes nodes, and stores what they say about themselves.

  // Hashes only the first 16 characters, which is enough because IDs are random.
  struct Hash {
    size_t operator()(const NodeId& id) const {
      uint64_t words[2];
      std::memcpy(words, id.view().data(), sizeof words);
      return static_cast<size_t>((words[0] ^ (words[1] << 4)) * 0x9e3779b97f4a7c15ULL);
    }
  };
  struct Entry {
    Node node;
    size_t visit = 0;  // its position in visits_
  };
  struct Visit {
    const Node* node = nullptr;
    Instant at = Instant::min();
  };

  Node& edit(const Node& node) { return entries_[node.index]->node; }
  void change_flags(const Node& node, uint16_t cleared, uint16_t set);
  Node& add(const NodeId& id, uint16_t flags);
  void remove(const Node& node);
  void rename(const Node& node, const NodeId& id);
  void restore_shards(const PersistedData& stored);

  CurrentStep& step_;
  std::vector<std::unique_ptr<Entry>> entries_;  // by Node::index; null where a node was removed
  std::unordered_map<NodeId, const Node*, Hash> by_id_;
  std::vector<const Node*> order_;
  std::vector<Visit> visits_;
  const Node* self_ = nullptr;
  uint64_t last_serial_ = 0;
  bool has_unsaved_ = false;
};

}  // namespace guccho::cluster
