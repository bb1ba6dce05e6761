// Executions that chance hardly finds, each written down for one rule of the moves. They play in a cluster of four
// shards with one replica each, of which the last begins without slots.
//
//   claim_is_decided   an open claim is decided soon, once the voters can hear each other
//   claim_ends         a dead candidate does not keep a claim open
//   failover_happens   a source that dies with an open claim is replaced, and so is a primary that keeps stalling
#pragma once

#include <functional>
#include <memory>

#include "tests/sim/cell_mover.h"
#include "tests/sim/clients.h"
#include "tests/sim/world.h"

namespace guccho::sim {

class Plots {
 public:
  Plots(World& world, Clients& clients) : world_(world), clients_(clients) {}

  // The seed chooses one. Its faults last until they are calmed down. False when an invariant broke.
  bool play();

 private:
  void equal_epochs_beside_an_election();
  void votes_and_claim_split_the_voters();
  void the_source_dies_with_its_claim();
  void the_replica_misses_the_first_slots();
  void a_voter_is_replaced_with_the_claim();
  void a_voter_is_replaced_with_the_outcome();
  void a_replaced_voter_accepts();
  void the_voters_restart_after_a_hidden_election();
  void the_candidate_of_the_source_dies();
  void the_candidate_of_the_target_dies();
  void a_primary_keeps_stalling();
  // With `acknowledge replica`.
  void a_voter_is_replaced_with_the_roster();

  void begin_move(std::function<void()> at_switch = [] {});
  void kill_candidate_during_move(int source, int target, int candidate);
  void wait_for_decision();
  void elect_on_the_far_side(bool voter_too);
  void force_failover(int replica);
  bool source_gave_slots() const;

  World& world_;
  Clients& clients_;
  std::shared_ptr<CellMover> mover_;
};

}  // namespace guccho::sim
