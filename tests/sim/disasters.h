// Faults after which some nodes stay dead. The copies of each shard lie in different zones, of three.
#pragma once

#include <vector>

#include "tests/sim/clients.h"
#include "tests/sim/move_faults.h"

namespace guccho::sim {

class Disasters {
 public:
  Disasters(World& world, const Clients& clients, MoveFaults& faults)
      : world_(world), clients_(clients), faults_(faults), rng_(world.rng.next()) {}

  // Plays one to three disasters close together. The world runs meanwhile.
  void happen();
  // The time in which each shard that may serve has to do so.
  Micros bound() const;
  bool only_primaries_died() const { return only_primaries_died_; }
  bool only_a_zone_died() const { return only_a_zone_died_; }
  bool only_disks_slowed() const { return count_ == 1 && world_.file_delay > Micros(0); }

 private:
  void lose_primaries();
  void lose_zone();
  void lose_any_node() { lose(below(world_.size())); }
  void lose_candidate();
  void lose_majority_for_long();
  void cut_power();
  void slow_down_disks();
  void passing_fault();
  void hand_over_some();
  void begin_switch_of_voters();

  void lose(int node);
  int below(int limit) { return static_cast<int>(rng_.below(static_cast<uint64_t>(limit))); }

  World& world_;
  const Clients& clients_;
  MoveFaults& faults_;
  Rng rng_;
  int count_ = 0;
  bool only_primaries_died_ = false;
  bool only_a_zone_died_ = false;
};

}  // namespace guccho::sim
