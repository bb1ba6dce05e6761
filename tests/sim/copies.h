// Executions in which an older or a foreign copy meets the good one. The seed chooses the execution, the shape, the
// mode of acknowledge and the times. The checks use the tree of true histories, never a node's timeline history.
//
//   best_copy_serves      the shard ends up serving the copy that has its last writes
//   loss_is_reported      a node that serves less than its shard held records the loss
//   no_false_alarm        an ordinary failover records no loss
#pragma once

#include <vector>

#include "tests/sim/world.h"

namespace guccho::sim {

class Copies {
 public:
  // With `net_only`, a worse copy may win as long as the better one is set aside.
  Copies(World& world, bool net_only) : world_(world), net_only_(net_only) {}

  // Returns false when an invariant broke.
  bool play();

 private:
  void a_volume_returns_from_a_snapshot();
  void a_volume_returns_while_the_replicas_are_silent();
  void an_old_primary_has_the_longer_log();
  void a_replica_brings_the_data_of_another_shard();
  void an_empty_primary_learns_its_root_from_peers();
  void a_cut_off_replica_takes_over();
  void a_linked_replica_takes_over();

  Millis up_to(Millis most) { return Millis(world_.rng.below(static_cast<uint64_t>(most.count()))); }
  std::vector<int> replicas_of(int shard) const;
  void cut(int node, const std::vector<int>& others, bool on);
  // Lets the primaries write for a while and the replicas catch up. Returns the data of the node.
  Position write_and_rest(int node);
  void stop_all();
  void start_later(int node, Millis delay, Process::Loaded outcome);
  // Moves a replica of shard 1, which has the longer log, to shard 0. It cannot sync. Returns that replica.
  int attach_foreign_replica();
  int wait_for_server(int shard);
  void expect_served(const Position& best);
  void expect_loss_reported(bool is_expected);

  World& world_;
  const bool net_only_;
};

}  // namespace guccho::sim
