// Faults while slots move. None of them may lose a write that all nodes of a shard held: a process loses its data only
// while each other node of its shard has a copy.
#pragma once

#include <functional>
#include <vector>

#include "node/base/random.h"
#include "tests/sim/cell_mover.h"
#include "tests/sim/clients.h"
#include "tests/sim/nemesis.h"
#include "tests/sim/world.h"

namespace guccho::sim {

class MoveFaults {
 public:
  MoveFaults(World& world, Nemesis& nemesis, const Clients& clients)
      : world_(world), nemesis_(nemesis), clients_(clients), rng_(world.rng.next()) {}

  // One fault at any node.
  void anywhere();
  // With acknowledge replica: a replica falls behind, and then its primary fails (member_faults.cc).
  void at_members();
  // Faults at the nodes of this move, in the next milliseconds.
  void strike(const MoveOrder& order);
  // All processes run again, and no planned fault happens any more.
  void calm_down();

 private:
  void hold_back(int replica, int primary);
  void depose(int primary, int replica);
  void restart_with_less(int replica);
  void soon(Micros longest, std::function<void()> fault);
  void hit(const MoveOrder& order);
  int node_of(const MoveOrder& order);
  int replica_of(int primary);
  void kill(int node);
  void stall(int node);
  void force_failover(int replica);
  void cut_off(const std::vector<int>& nodes);
  void mute(int node);
  void restart_voters();
  bool has_other_copies(int node) const;
  Micros up_to(Micros longest) {
    return Micros(static_cast<int64_t>(rng_.below(static_cast<uint64_t>(longest.count()))));
  }
  int any_node() { return static_cast<int>(rng_.below(static_cast<uint64_t>(world_.size()))); }

  World& world_;
  Nemesis& nemesis_;
  const Clients& clients_;
  Rng rng_;
  bool calm_ = false;
  std::vector<Process::Loaded> restart_with_ =
      std::vector(static_cast<size_t>(world_.size()), Process::Loaded::kComplete);
};

}  // namespace guccho::sim
