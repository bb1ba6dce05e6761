// Keeps the indexes of the nodes consistent with each other.
#include "node/cluster/state/membership.h"

#include "node/cluster/invariant.h"

namespace guccho::cluster {

namespace {

void insert_sorted(std::vector<Node*>& nodes, Node* node) {
  nodes.insert(std::ranges::lower_bound(nodes, node->id, {}, &Node::id), node);
}

}  // namespace

Node* Membership::find(const NodeId& id) const {
  const auto found = by_id_.find(id);
  return found == by_id_.end() ? nullptr : found->second.get();
}

Node* Membership::add(const NodeId& id, uint16_t flags) {
  Node* node = (by_id_[id] = std::make_unique<Node>()).get();
  node->id = id;
  node->flags = flags;
  node->known_since = now_;
  node->watch = watches_.size();
  insert_sorted(order_, node);
  watches_.push_back({.node = node});
  has_unsaved_ = true;
  changes_.note_membership();
  return node;
}

void Membership::remove(Node& node) {
  require(!node.owns_slots(), "a removed node owns no slots");
  detach_link(node);
  if (node.primary != nullptr) std::erase(node.primary->replicas, &node);
  for (Node* replica : node.replicas) replica->primary = nullptr;
  std::erase(order_, &node);
  watches_[node.watch] = watches_.back();
  watches_[node.watch].node->watch = node.watch;
  watches_.pop_back();
  changes_.note_membership();
  by_id_.erase(by_id_.find(node.id));
}

void Membership::rename(Node& node, const NodeId& id) {
  auto handle = by_id_.extract(node.id);
  std::erase(order_, &node);
  handle.key() = node.id = id;
  by_id_.insert(std::move(handle));
  insert_sorted(order_, &node);
  touch(node);
  has_unsaved_ = true;
  changes_.note_membership();
}

void Membership::set_primary_of(Node& replica, Node* primary) {
  if (replica.primary == primary) return;
  if (replica.primary != nullptr) {
    std::erase(replica.primary->replicas, &replica);
    if (replica.primary->replicas.empty()) replica.primary->clear(bus::kFlagMigrateTo);
  }
  replica.primary = primary;
  if (primary != nullptr) {
    insert_sorted(primary->replicas, &replica);
    replica.primary_at_start = primary->primary_at_start;
    primary->set(bus::kFlagMigrateTo);
    primary->orphaned_since.reset();
  }
  changes_.note(Urgency::kTick);
}

void Membership::make_primary(Node& node) {
  if (node.is_primary()) return;
  if (node.primary != nullptr) {
    // One of the two may not have been heard since our start.
    if (node.shard_id.is_null()) node.shard_id = node.primary->shard_id;
    if (node.primary->shard_id.is_null()) node.primary->shard_id = node.shard_id;
    set_primary_of(node, nullptr);
    // It was a replica of somebody: when it loses its last replica, others may migrate to it.
    if (!node.has(bus::kFlagMyself)) node.set(bus::kFlagMigrateTo);
  }
  node.clear(bus::kFlagReplica);
  node.set(bus::kFlagPrimary);
  changes_.note(node.has(bus::kFlagMyself) ? Urgency::kNow : Urgency::kSoon);
}

void Membership::touch_all() {
  for (Watch& w : watches_) w.at = Instant::min();
}

bool Membership::is_banned(const NodeId& id) {
  const auto it = bans_.find(id);
  if (it == bans_.end()) return false;
  if (it->second > now_) return true;
  bans_.erase(it);
  return false;
}

LinkId Membership::attach_link(Node& node) {
  node.link = LinkId(next_link_++);
  node.link_open = false;
  node.link_since = now_;
  by_link_[node.link.value] = &node;
  touch(node);
  return node.link;
}

void Membership::detach_link(Node& node) {
  by_link_.erase(std::exchange(node.link, LinkId()).value);
  node.link_open = node.link_light = false;
  touch(node);
  changes_.note(Urgency::kRefresh);
}

Node* Membership::at_link(LinkId link) const {
  const auto found = by_link_.find(link.value);
  return found == by_link_.end() ? nullptr : found->second;
}

}  // namespace guccho::cluster
