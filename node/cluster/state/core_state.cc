// Builds the parts from the two state files.
#include "node/cluster/state/core_state.h"

namespace guccho::cluster {

CoreState::CoreState(Config settings, const PersistedData& stored, Rng rng)
    : config(std::move(settings)), step{.rng = rng}, own(stored.own), electorate(stored.own.electorate) {
  const auto restore_move = [this](const PersistedNode::Moving& m, std::map<uint16_t, NodeId>& by_slot) {
    if (!nodes.contains(m.peer)) return moves.dropped.push_back(m);
    by_slot[m.slot.value] = m.peer;
  };
  for (const PersistedNode& p : stored.conf.nodes) {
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
  for (const PersistedNode& p : stored.conf.nodes) {
    Node* n = nodes.find(p.id);
    p.slots.for_each([this, n](Slot s) { slots.assign(s, *n); });
    if (Node* primary = nodes.find(p.primary); primary != nullptr && primary != n) nodes.set_primary_of(*n, primary);
    if (n != self) continue;
    for (const auto& m : p.migrating) restore_move(m, moves.migrating);
    for (const auto& m : p.importing) restore_move(m, moves.importing);
  }
  for (const auto& [id, shard] : own.shards) {
    if (Node* n = nodes.find(id)) n->shard_id = shard;
  }
  for (const auto& [id, root] : own.roots) {
    if (Node* n = nodes.find(id)) n->root = root;
  }
  self->shard_id = own.shard_id;
  for (const NodeId& id : own.shard_members) {
    if (Node* n = nodes.find(id); n != nullptr && n->primary == nullptr) n->shard_id = own.shard_id;
  }
  moves.arrival.offered = !own.arrival.from.is_null();
}

}  // namespace guccho::cluster
