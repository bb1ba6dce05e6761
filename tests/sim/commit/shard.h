// A primary, its replicas and their log. Elections are not modelled: the other simulator checks them.
#pragma once

#include <deque>

#include "tests/sim/commit/network.h"
#include "tests/sim/commit/store.h"

namespace guccho::sim::commit {

struct World;
class Shard;

struct Node : Host {
  NodeId id;
  Shard* shard = nullptr;
  std::unique_ptr<Store> store = std::make_unique<Store>();
  bool leads = false;     // It acts as a primary, though it may have been replaced.
  bool diverged = false;  // Its log is no prefix of the shard's log, so it needs a full sync.
  size_t head = 0;
  size_t safe = 0;
  Entry saved;  // Its disk has this snapshot, and the log from `saved_at` to `head`.
  size_t saved_at = 0;
  std::deque<std::pair<size_t, Event>> held_replies;
  std::map<locks::LockId, Event> waiters;
};

class Shard {
 public:
  Shard(World& world, size_t replicas);

  Node& primary() { return *primary_; }
  // Returns the node that a sender takes for the primary.
  Node& route();
  void append(Node& node, Entry entry);
  // Runs the event when the node's whole present log is safe.
  static void when_safe(Node& node, Event event);
  // Applies the gain or loss of a slot. It is safe at once, and no later fault takes it back.
  void switch_slot(const Entry& entry);
  void replicate_soon(Micros time);
  // Returns whether all nodes have the whole log.
  bool is_level() const;
  void compare_replicas();

  void rewrite(Node& node);
  // With `loses`, these two may lose acknowledged writes.
  void restart(Node& node, bool loses);
  void fail_over(Node& successor, bool loses);
  void lose_all_data();

  const NodeId id;
  std::deque<Node> nodes;
  bool has_lost_writes = false;
  bool was_without_slots = false;

 private:
  void replicate(bool at_once);
  void follow(Node& node, size_t end);
  void full_sync(Node& node);
  void truncate(size_t size);
  void demote(Node& node);

  World& world_;
  Node* primary_ = nullptr;
  std::vector<Entry> log_;
  size_t last_switch_ = 0;
  bool is_replicating_ = false;
};

}  // namespace guccho::sim::commit
