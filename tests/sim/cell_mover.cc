// Copies and deletes cells.
#include "tests/sim/cell_mover.h"

#include <utility>

namespace guccho::sim {
namespace {

SlotSet slots_of_cells(const World& world, const std::vector<size_t>& cells) {
  SlotSet slots;
  for (const size_t cell : cells) slots.insert(world.slot_of_cell(cell));
  return slots;
}

}  // namespace

CellMover::CellMover(World& world, Clients& clients, MoveOrder order, std::function<void()> at_switch)
    : Mover(world, world.process(order.source), world.process(order.target), slots_of_cells(world, order.cells),
            order.old_switch),
      world_(world),
      clients_(clients),
      order_(std::move(order)),
      at_switch_(std::move(at_switch)) {}

bool CellMover::send_data() {
  for (const size_t cell : order_.cells) {
    clients_.read(order_.source, cell);
    world_.process(order_.target).data.set_cell(cell, world_.process(order_.source).data.cells()[cell]);
  }
  return true;
}

bool CellMover::confirms(const NodeId& peer) {
  const Process& target = world_.process(order_.target);
  Process& replica = *world_.process_of(peer);
  replica.data.catch_up();
  return world_.reaches(target, replica) && replica.data.in_sync() && replica.data.following() == target.id() &&
         world_.histories.contains(replica.data.position(), target.data.position());
}

void CellMover::purge_data(CoreProcess& node, const SlotSet& slots) {
  for (const size_t cell : order_.cells) {
    if (slots.contains(world_.slot_of_cell(cell))) world_.process(node.index()).data.set_cell(cell, 0);
  }
}

}  // namespace guccho::sim
