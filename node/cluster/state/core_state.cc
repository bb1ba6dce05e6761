// Builds the parts from the two state files.
#include "node/cluster/state/core_state.h"

namespace guccho::cluster {

CoreState::CoreState(Config settings, const PersistedData& stored, Rng rng)
    : config(std::move(settings)), step{.rng = rng}, nodes(step, stored), own(stored.own) {
  const auto restore_move = [this](const PersistedNode::Moving& m, std::map<uint16_t, NodeId>& by_slot) {
    if (!nodes.contains(m.peer)) return moves.dropped.push_back(m);
    by_slot[m.slot.value] = m.peer;
  };

  for (const PersistedNode& p : stored.conf.nodes) {
    const Node* n = nodes.find(p.id);
    p.slots.for_each([this, n](Slot s) { slots.assign(s, *n); });
    n->slots_epoch = p.config_epoch;
    if (n != self) continue;
    for (const auto& m : p.migrating) restore_move(m, moves.migrating);
    for (const auto& m : p.importing) restore_move(m, moves.importing);
  }
  moves.arrival.offered = !own.arrival.from.is_null();
}

}  // namespace guccho::cluster
