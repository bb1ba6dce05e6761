// A move in a World, whose data is cells.
#pragma once

#include <functional>
#include <vector>

#include "tests/sim/clients.h"
#include "tests/sim/mover.h"
#include "tests/sim/world.h"

namespace guccho::sim {

struct MoveOrder {
  int source = 0;
  int target = 0;
  std::vector<size_t> cells;
  bool old_switch = false;
};

class CellMover final : public Mover {
 public:
  // `at_switch` is called when the source is about to ask the voters.
  CellMover(World& world, Clients& clients, MoveOrder order, std::function<void()> at_switch);

  const MoveOrder& order() const { return order_; }

 private:
  void hold(cluster::MoveStep::Hold hold) override { clients_.hold(order_.source, slots(), hold); }
  bool send_data() override;
  bool confirms(const NodeId& peer) override;
  void purge_data(CoreProcess& node, const SlotSet& slots) override;
  void on_switch() override { at_switch_(); }

  World& world_;
  Clients& clients_;
  const MoveOrder order_;
  const std::function<void()> at_switch_;
};

}  // namespace guccho::sim
