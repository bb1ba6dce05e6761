// Clients that read and write the cells at whichever node serves them, and the invariants that they can see:
//
//   move_keeps_acknowledged   a shard that serves a cell has each write that the shard before it acknowledged
//   confirmed_write_kept      a shard's primary has each write that all nodes of a shard held
//   winner_stays              a primary that was replaced takes no epoch above that of its successor, but by an
//   election
//
// A replaced primary may serve old data until it notices, as in Redis. So only each shard's leader is judged: the node
// that was promoted last.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "node/cluster/move_protocol.h"
#include "tests/sim/world.h"

namespace guccho::sim {

class Clients {
 public:
  explicit Clients(World& world);
  ~Clients() { world_.on_view = nullptr; }
  Clients(const Clients&) = delete;
  Clients& operator=(const Clients&) = delete;

  // Until the next call, or the end of the node's process.
  void hold(int node, const SlotSet& slots, cluster::MoveStep::Hold hold);
  // Checks the node's copy of a cell as a read would.
  void read(int node, size_t cell);
  bool serves(int node, size_t cell) const;

  bool takes_write(int node, size_t cell) const;
  // Returns the new version of the cell.
  Version write(int node, size_t cell);
  // Whether that version came about by writes on top of the earlier one.
  bool includes(Version version, Version earlier) const;
  Version parent_of(Version version) const { return parent_[version]; }

  int shard_of(int node) const { return shard_[static_cast<size_t>(node)]; }
  int leader_of(int shard) const { return shards_[static_cast<size_t>(shard)].leader; }
  // The shard has owned the cell, or has changed its primary.
  bool may_have_remains(int shard, size_t cell) const;

 private:
  struct Shard {
    int leader = 0;
    uint64_t epoch = 0;  // in which the leader was promoted
    std::array<bool, kCells> served{};
  };
  struct Cell {
    int shard = -1;  // whose leader served it last
    Version acknowledged = 0;
    Version confirmed = 0;
  };
  struct Held {
    uint32_t incarnation = 0;
    SlotSet slots;
    cluster::MoveStep::Hold hold = cluster::MoveStep::Hold::kNone;
  };

  void tick();
  void on_view(int node, const cluster::View* old);
  void use(int node);
  void confirm(int node, size_t cell);
  cluster::MoveStep::Hold hold_on(int node, size_t cell) const;

  World& world_;
  std::vector<int> shard_;  // by node
  std::vector<Shard> shards_;
  std::vector<Held> held_;  // by node
  std::array<Cell, kCells> cells_{};
  std::vector<Version> parent_{0};  // by version: the one that it overwrote
};

}  // namespace guccho::sim
