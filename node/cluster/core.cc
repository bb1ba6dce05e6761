// Builds the parts from the files, and makes the changes that span several parts.
#include "node/cluster/core.h"

#include <algorithm>

namespace guccho::cluster {

Core::Core(Config c, const PersistedData& data, Rng r)
    : config(std::move(c)),
      rng(r),
      epochs(data.conf.current_epoch, data.conf.last_vote_epoch),
      voters(data.own.electorate),
      rosters(data.own.rosters),
      own(data.own) {
  const auto restore_move = [this](const PersistedNode::Moving& m, std::map<uint16_t, NodeId>& by_slot) {
    if (!nodes.contains(m.peer)) return moves.dropped.push_back(m);
    by_slot[m.slot.value] = m.peer;
  };
  for (const PersistedNode& p : data.conf.nodes) {
    // Whether a node can be reached is found out again; that a primary was agreed to have failed is kept, as in Redis.
    Node* n =
        nodes.add(p.id, static_cast<uint16_t>(p.flags & ~(bus::kFlagPfail | bus::kFlagHandshake | bus::kFlagMeet)));
    n->ip = p.ip;
    n->port = p.port;
    n->bus_port = p.bus_port;
    n->hostname = p.hostname;
    n->shard_id = p.shard_id;
    if (!p.slots.empty()) n->primary_at_start = p.id;
    n->config_epoch = n->slots_epoch = p.config_epoch;
    if (n->has(bus::kFlagMyself)) self = n;
  }
  for (const PersistedNode& p : data.conf.nodes) {
    Node* n = find(p.id);
    p.slots.for_each([this, n](Slot s) { slots.assign(s, *n); });
    if (Node* primary = find(p.primary); primary != nullptr && primary != n) nodes.set_primary_of(*n, primary);
    if (n != self) continue;
    for (const auto& m : p.migrating) restore_move(m, moves.migrating);
    for (const auto& m : p.importing) restore_move(m, moves.importing);
  }
  for (const auto& [id, shard] : own.shards) {
    if (Node* n = find(id)) n->shard_id = shard;
  }
  for (const auto& [id, root] : own.roots) {
    if (Node* n = find(id)) n->root = root;
  }
  self->shard_id = own.shard_id;
  for (const NodeId& id : own.shard_members) {
    if (Node* n = find(id); n != nullptr && n->primary == nullptr) n->shard_id = own.shard_id;
  }
  save_conf = data.fresh;
  for (const bus::Claim& claim : own.claims) epochs.observe(CurrentEpoch(claim.epoch.value));
  moves.arrival.offered = !own.arrival.from.is_null();
}

void Core::wake_at(Instant t) {
  if (t <= now) return;  // due: what could be done in this step is done
  if (!wake || t < *wake) wake = t;
}

void Core::remove_node(Node& node) {
  close_link(node);
  slots.unassign_all(node);
  for (auto* by_slot : {&moves.migrating, &moves.importing}) {
    std::erase_if(*by_slot, [&](const auto& m) { return m.second == node.id; });
  }
  failures.forget(node);
  nodes.remove(node);
}

void Core::rename_node(Node& node, const NodeId& id) {
  for (auto* by_slot : {&moves.migrating, &moves.importing}) {
    for (auto& [slot, peer] : *by_slot) {
      if (peer == node.id) peer = id;
    }
  }
  nodes.rename(node, id);
}

void Core::close_link(Node& node) {
  if (node.link.value == 0) return;
  act(CloseLink{.link = node.link});
  nodes.detach_link(node);
}

void Core::drop_keys(const SlotSet& foreign, bool may_be_last_copy) {
  foreign.for_each([this](Slot s) { require(slots.owner(s) != self, "a node deletes no keys of its own slots"); });
  emit(DropKeysInSlots{.slots = foreign, .may_be_last_copy = may_be_last_copy});
}

}  // namespace guccho::cluster
