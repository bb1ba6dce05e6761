// The known nodes with their roles and links, and the nodes that were forgotten recently.
#pragma once

#include <cstdint>
#include <cstring>
#include <map>
#include <memory>
#include <unordered_map>
#include <vector>

#include "node/cluster/common/view_changes.h"
#include "node/cluster/state/node.h"

namespace guccho::cluster {

// CLUSTER FORGET keeps a node from coming back through gossip for this long.
inline constexpr std::chrono::seconds kForgetBan{60};

class Membership {
 public:
  // `now` is the time of the current step.
  Membership(const Instant& now, ViewChanges& changes) : now_(now), changes_(changes) {}

  // The nodes ascend by ID. They include this node and the nodes in a handshake.
  auto begin() const { return order_.begin(); }
  auto end() const { return order_.end(); }
  size_t size() const { return order_.size(); }
  Node* operator[](size_t index) const { return order_[index]; }
  Node* find(const NodeId& id) const;
  bool contains(const NodeId& id) const { return by_id_.contains(id); }

  // What is O(nodes) for each piece of news (a view, nodes.conf) is done no more often than this: a small share of a
  // processor's time at any size.
  Micros pace() const { return Micros(500) * static_cast<int64_t>(size()); }

  Node* add(const NodeId& id, uint16_t flags);
  // Rules call Links::remove_node and Links::rename_node, which update the other parts too.
  void remove(Node& node);
  void rename(Node& node, const NodeId& id);
  void set_primary_of(Node& replica, Node* primary);
  void make_primary(Node& node);
  // Whether nodes.conf lacks a node.
  bool has_unsaved() const { return has_unsaved_; }
  void note_saved() { has_unsaved_ = false; }

  LinkId attach_link(Node& node);
  void detach_link(Node& node);
  // Names a link that belongs to no node.
  LinkId reserve_link() { return LinkId(next_link_++); }
  // Returns null for an inbound link, and for one that was detached.
  Node* at_link(LinkId link) const;

  void ban(const NodeId& id, Micros duration) { bans_[id] = now_ + duration; }
  void lift_ban(const NodeId& id) { bans_.erase(id); }
  void lift_all_bans() { bans_.clear(); }
  bool is_banned(const NodeId& id);
  // The values are the ends of the bans, which may have passed.
  const std::map<NodeId, Instant>& bans() const { return bans_; }

  // Makes the next tick visit the node.
  void touch(const Node& node) { watches_[node.watch].at = Instant::min(); }
  void touch_all();
  // `visit` returns the time of the node's next visit. It must not add or remove a node.
  template <class Visit>
  void visit_due(Visit visit) {
    for (Watch& watch : watches_) {
      if (watch.at <= now_) watch.at = visit(*watch.node);
    }
  }

 private:
  // IDs are random, so their first characters spread well.
  struct Hash {
    size_t operator()(const NodeId& id) const {
      uint64_t words[2];
      std::memcpy(words, id.view().data(), sizeof words);
      return static_cast<size_t>((words[0] ^ (words[1] << 4)) * 0x9e3779b97f4a7c15ULL);
    }
  };
  struct Watch {
    Node* node = nullptr;
    Instant at = Instant::min();
  };

  const Instant& now_;
  ViewChanges& changes_;
  std::unordered_map<NodeId, std::unique_ptr<Node>, Hash> by_id_;
  std::vector<Node*> order_;
  std::vector<Watch> watches_;  // indexed by Node::watch
  std::unordered_map<uint64_t, Node*> by_link_;
  uint64_t next_link_ = 1;
  std::map<NodeId, Instant> bans_;
  bool has_unsaved_ = false;
};

}  // namespace guccho::cluster
