// Keeps the indexes of the nodes, and the links between primaries and replicas, consistent.
#include "node/cluster/common/node_table.h"

#include "node/cluster/invariant.h"
#include "node/cluster/persisted.h"

namespace guccho::cluster {
namespace {

void insert_sorted(std::vector<const Node*>& nodes, const Node* node) {
  nodes.insert(std::ranges::lower_bound(nodes, node->id, {}, &Node::id), node);
}

}  // namespace

// Loads the saved nodes. As in Redis, the FAIL flag survives a restart and PFAIL does not.
NodeTable::NodeTable(CurrentStep& step, const PersistedData& stored) : step_(step) {
  for (const PersistedNode& p : stored.conf.nodes) {
    Node& n = add(p.id, static_cast<uint16_t>(p.flags & ~(bus::kFlagPfail | bus::kFlagHandshake | bus::kFlagMeet)));
    n.address = {.ip = p.ip, .port = p.port, .bus_port = p.bus_port};
    n.hostname = p.hostname;
    n.shard_id = p.shard_id;
    n.config_epoch = p.config_epoch;
    if (!p.slots.empty()) n.primary_at_start = p.id;
    if (n.has(bus::kFlagMyself)) self_ = &n;
  }
  restore_shards(stored);
}

void NodeTable::restore_shards(const PersistedData& stored) {
  for (const PersistedNode& p : stored.conf.nodes) {
    if (contains(p.primary) && p.primary != p.id) set_primary_of(*find(p.id), find(p.primary));
  }
  for (const auto& [id, shard] : stored.own.shards) {
    if (const Node* n = find(id)) set_shard_id(*n, shard);
  }
  set_shard_id(*self_, stored.own.shard_id);
  for (const NodeId& id : stored.own.shard_members) {
    if (const Node* n = find(id); n != nullptr && n->primary == nullptr) set_shard_id(*n, stored.own.shard_id);
  }
}

const Node* NodeTable::find(const NodeId& id) const {
  const auto found = by_id_.find(id);
  return found == by_id_.end() ? nullptr : found->second;
}

const Node* NodeTable::find_member(const NodeId& id) const {
  const Node* node = find(id);
  return node != nullptr && node->in_handshake() ? nullptr : node;
}

bool NodeTable::has_peers() const {
  return std::ranges::any_of(order_, &Node::is_peer);
}

std::vector<const Node*> NodeTable::shard_peers(const Node& primary) const {
  std::vector<const Node*> peers;
  for (const Node* n : order_) {
    // A replica counts as part of its primary's shard. So this also finds replicas that still follow a former primary.
    const Node& head = primary_or_self(*n);
    const bool same_shard = !head.shard_id.is_null() && head.shard_id == primary.shard_id && !n->owns_slots();
    if (n != &primary && (&head == &primary || same_shard)) peers.push_back(n);
  }
  return peers;
}

bool NodeTable::is_shard_peer(const Node& node) const {
  const auto shard = [](const Node& n) { return n.is_replica() ? n.primary : &n; };
  return shard(node) == shard(*self_) && shard(node) != nullptr;
}

const Node* NodeTable::successor_of(const Node& primary) const {
  const auto found = std::ranges::find_if(order_, [&](const Node* n) {
    return n->owns_slots() && !n->shard_id.is_null() && n->shard_id == primary.shard_id &&
           n->config_epoch > primary.config_epoch;
  });
  return found != order_.end() ? *found : nullptr;
}

void NodeTable::change_flags(const Node& node, uint16_t cleared, uint16_t set) {
  edit(node).flags = static_cast<uint16_t>((node.flags & ~cleared) | set);
}

Node& NodeTable::add(const NodeId& id, uint16_t flags) {
  const auto index = static_cast<uint32_t>(std::find(entries_.begin(), entries_.end(), nullptr) - entries_.begin());
  if (index == entries_.size()) entries_.emplace_back();
  entries_[index] = std::make_unique<Entry>(
      Entry{{.id = id, .index = index, .serial = ++last_serial_, .flags = flags}, visits_.size()});
  Node& node = entries_[index]->node;
  by_id_[id] = &node;
  insert_sorted(order_, &node);
  visits_.push_back({.node = &node});
  has_unsaved_ = true;
  step_.changes.note_membership();
  return node;
}

void NodeTable::remove(const Node& node) {
  require(!node.owns_slots(), "a removed node owns no slots");
  if (node.primary != nullptr) std::erase(edit(*node.primary).replicas, &node);
  for (const Node* replica : node.replicas) edit(*replica).primary = nullptr;
  std::erase(order_, &node);
  const size_t visit = entries_[node.index]->visit;
  visits_[visit] = visits_.back();
  entries_[visits_[visit].node->index]->visit = visit;
  visits_.pop_back();
  step_.changes.note_membership();
  by_id_.erase(node.id);
  entries_[node.index].reset();
}

void NodeTable::rename(const Node& node, const NodeId& id) {
  by_id_.erase(node.id);
  std::erase(order_, &node);
  edit(node).id = id;
  by_id_[id] = &node;
  insert_sorted(order_, &node);
  touch(node);
  has_unsaved_ = true;
  step_.changes.note_membership();
}

// Also updates the MigrateTo flag of the old and the new primary. If a primary with that flag has no working replica
// left, a replica of another shard is allowed to move to it.
void NodeTable::set_primary_of(const Node& replica, const Node* primary) {
  if (replica.primary == primary) return;
  if (replica.primary != nullptr) {
    std::erase(edit(*replica.primary).replicas, &replica);
    if (replica.primary->replicas.empty()) change_flags(*replica.primary, bus::kFlagMigrateTo, 0);
  }
  edit(replica).primary = primary;
  if (primary != nullptr) {
    insert_sorted(edit(*primary).replicas, &replica);
    ++edit(*primary).replicas_gained;

    edit(replica).primary_at_start = primary->primary_at_start;
    change_flags(*primary, 0, bus::kFlagMigrateTo);
  }
  step_.changed(Urgency::kTick);
}

void NodeTable::make_primary(const Node& node) {
  if (node.is_primary()) return;
  if (node.primary != nullptr) {
    // The promoted node and its old primary share a shard. If one of them has sent nothing since this process started,
    // its shard ID may be unknown. Then copy the ID from the other.
    if (node.shard_id.is_null()) set_shard_id(node, node.primary->shard_id);
    if (node.primary->shard_id.is_null()) set_shard_id(*node.primary, node.shard_id);
    set_primary_of(node, nullptr);
    if (&node != self_) change_flags(node, 0, bus::kFlagMigrateTo);
  }
  change_flags(node, bus::kFlagReplica, bus::kFlagPrimary);
  step_.changed(&node == self_ ? Urgency::kNow : Urgency::kSoon);
}

void NodeTable::make_replica(const Node& node) {
  change_flags(node, bus::kFlagPrimary | bus::kFlagMigrateTo, bus::kFlagReplica);
}

void NodeTable::touch_all() {
  for (Visit& visit : visits_) visit.at = Instant::min();
}

void NodeTable::audit() const {
  for (const Node* n : order_) {
    require(n->is_primary() != n->is_replica() || n->in_handshake(), "a member is either a primary or a replica");
    require(n->primary == nullptr || std::ranges::count(n->primary->replicas, n) == 1,
            "a primary lists each of its replicas once");
  }
}

}  // namespace guccho::cluster
