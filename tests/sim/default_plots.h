// Executions that chance hardly finds, each written down for one rule of the default settings. They play in a cluster
// of two or three shards with one replica each, and the invariants of routers.h and clients.h judge them.
#pragma once

#include <cstdint>
#include <initializer_list>

#include "tests/sim/shape.h"
#include "tests/sim/world.h"

namespace guccho::sim {

class DefaultPlots {
 public:
  explicit DefaultPlots(World& world) : world_(world) {}

  // The seed chooses one. Its faults last until they are calmed down. Returns false when an invariant broke.
  bool play();
  static Shape shape_of(uint64_t seed);

 private:
  struct Plot {
    void (DefaultPlots::*play)();
    int shards = 3;
    bool begins_in_sync = true;
  };
  static const Plot& plot_of(uint64_t seed);

  void nobody_hears_the_primary();
  void an_old_suspicion_fails_the_primary();
  void a_dropped_replica_gets_takeover();
  void a_replaced_primary_gets_bumpepoch();
  void the_only_informed_voter_loses_its_state();
  void the_primary_returns_from_a_snapshot();
  void an_emptied_primary_outlives_its_successor();
  void the_primary_votes_for_its_successor();
  void a_primary_misses_the_longer_voter_list();

  void split_off(std::initializer_list<int> nodes);
  void cut_replica_link(bool on);
  void drop_replica_in_secret();
  void run_for_timeouts(int count);

  World& world_;
};

}  // namespace guccho::sim
