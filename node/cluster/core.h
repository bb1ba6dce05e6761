// All parts and rules of one node. Each rule's struct NameUses lists what it may touch, and says by const what it
// only reads. A rule gets only what is declared before it.
#pragma once

#include <utility>

#include "node/cluster/dispatch/packet.h"
#include "node/cluster/dispatch/peers.h"
#include "node/cluster/dispatch/reports.h"
#include "node/cluster/dispatch/requests.h"
#include "node/cluster/dispatch/saving.h"
#include "node/cluster/dispatch/step_check.h"
#include "node/cluster/health/absence.h"
#include "node/cluster/health/shard_wait.h"
#include "node/cluster/health/state.h"
#include "node/cluster/roles/members.h"
#include "node/cluster/roles/replica_migration.h"
#include "node/cluster/state/core_state.h"

namespace guccho::cluster {

struct Core : CoreState {
  Core(Config settings, const PersistedData& stored, Rng rng)
      : CoreState(std::move(settings), stored, rng), acceptor(stored, step, saves, nodes, slots, self, election) {}

  // clang-format off
  // quorum
  Voters voters{{step, nodes, self, electorate, service}};
  Acceptor acceptor;
  const RoundContext rounds{nodes, *self, electorate, voters, acceptor};

  // queries
  BusTiming timing{{config, step, nodes, self, failures, bus, service, voters}};
  Shards shards{{config, nodes, self, slots, service, acceptor}};
  MoveChecks move_checks{{nodes, self, moves, acceptor, rounds, voters}};
  RosterChecks roster_checks{{config, self, data, manual, members, acceptor}};
  Copies copies{{config, step, nodes, self, own, data, service, move_checks}};
  CopyAge copy_age{{config, step, self, own, data, service, timing, copies}};
  Siblings siblings{{self, acceptor, copies}};
  FitnessChecks fitness{{self, data}};

  // messages
  ClusterDigests digests{{config, step, nodes, self, electorate, bus, data}};
  Messenger messenger{{config, step, nodes, self, slots, electorate, data, election, manual, service, acceptor,
      voters}};
  GossipChoice gossip_choice{{step, nodes, self, failures, bus, voters}};
  Heartbeats heartbeats{{config, step, nodes, self, electorate, bus, data, timing, copies, digests, messenger,
      gossip_choice}};

  // peers
  Suspicions suspicions{{config, step, saves, nodes, self, failures, bus, voters, timing, messenger, heartbeats}};
  Answers answers{{config, step, nodes, self, bus, voters, timing, messenger, heartbeats, suspicions}};
  Links links{{config, step, nodes, self, slots, failures, moves, timing, heartbeats, suspicions}};
  Admission admission{{config, step, saves, nodes, self, slots, data, service, acceptor, shards}};
  Handshakes handshakes{{config, step, saves, nodes, self, timing, shards, heartbeats, links, admission}};
  Incarnations incarnations{{config, step, nodes, self, service, timing, messenger, heartbeats}};
  FlatBus flat_bus{{config, step, nodes, self, slots, own, electorate, lists, bus, data, moves, acceptor, voters,
      timing, digests, heartbeats}};

  // roles
  LostWrites lost_writes{{config, step, saves, self, own, data, roster_checks, copies}};
  TwinWrites twin_writes{{step, self, own, messenger, lost_writes}};
  Roots roots{{step, saves, nodes, self, own, data, moves, voters, move_checks, copies}};
  Leftovers leftovers{{step, saves, self, slots, own, data, moves, copies}};
  OutdatedCopy outdated_copy{{saves, self, own, data, service}};
  MoveNews move_news{{step, saves, nodes, self, slots, own, moves, messenger, heartbeats, leftovers}};
  ManualFailovers manual_failovers{{config, step, nodes, self, own, data, manual, heartbeats}};
  Generations generations{{step, saves, nodes, self, own, data, roots}};
  RoleChanges roles{{step, saves, nodes, self, slots, own, data, moves, election, manual, members, service, acceptor,
      roster_checks, copies, heartbeats, lost_writes, roots, outdated_copy, move_news, manual_failovers, generations}};
  Rosters rosters{{config, step, saves, nodes, self, acceptor, rounds, voters, timing, roster_checks, messenger}};
  InSyncReplicas in_sync{{config, step, saves, nodes, self, data, members, service, acceptor, voters, timing, shards,
      messenger, heartbeats, rosters}};
  Recovery recovery{{config, step, saves, nodes, self, own, data, election, manual, service, acceptor, roster_checks,
      copies, heartbeats, lost_writes, outdated_copy, generations, roles, rosters}};
  RestartChecks restart_checks{{config, step, saves, nodes, self, slots, own, data, election, service, acceptor,
      heartbeats, lost_writes, outdated_copy, manual_failovers, recovery}};
  WholeSlotMoves whole_slots{{config, step, saves, nodes, self, slots, own, moves, members, acceptor, move_checks,
      copies, heartbeats, leftovers, move_news, roles}};
  Arrivals arrivals{{step, saves, nodes, self, slots, own, data, moves, manual, service, acceptor, voters, timing,
      shards, messenger, heartbeats, leftovers, move_news, roles, whole_slots}};
  Ownership ownership{{config, step, saves, nodes, self, slots, own, moves, acceptor, shards, messenger, leftovers,
      outdated_copy, move_news, roles, restart_checks, arrivals}};
  ReplicaMigration replica_migration{{config, step, saves, nodes, self, manual, service, roots, roles}};

  // decisions
  ChosenVoters chosen_voters{{config, step, nodes, self, slots, failures, electorate, voters}};
  ForgottenVotes forgotten_votes{{step, saves, nodes, self, electorate, lists, voters}};
  NextList next_list{{step, nodes, self, electorate, lists, voters, chosen_voters}};
  ListAdoption list_adoption{{config, step, saves, nodes, self, slots, own, electorate, lists, election, acceptor,
      voters, messenger, heartbeats, chosen_voters, next_list}};
  ListAgreement list_agreement{{step, saves, nodes, self, electorate, lists, data, acceptor, voters, messenger,
      heartbeats, forgotten_votes, next_list, list_adoption}};
  Voting voting{{config, step, saves, self, electorate, acceptor, voters, copies, copy_age, messenger}};
  ElectionTiming election_timing{{step, nodes, self, bus, data, election, voters, siblings, heartbeats}};
  Election elections{{config, step, saves, nodes, self, slots, own, electorate, bus, data, election, manual, service,
      acceptor, rounds, voters, timing, roster_checks, copies, copy_age, siblings, messenger, roles, ownership,
      election_timing}};
  Reelection reelection{{config, step, saves, nodes, self, slots, electorate, data, election, members, acceptor, rounds,
      voters, timing, move_checks, messenger, heartbeats, manual_failovers}};
  Claims claims{{step, saves, nodes, self, slots, bus, data, moves, election, manual, service, acceptor, rounds, voters,
      timing, move_checks, messenger, heartbeats, move_news, ownership}};
  EpochGrants epochs{{step, saves, nodes, self, slots, electorate, bus, service, acceptor, rounds, voters, timing,
      shards, move_checks, messenger, heartbeats}};
  Failovers failovers{{config, step, saves, self, data, moves, election, manual, roster_checks, messenger,
      manual_failovers, roles, list_adoption}};

  // health
  Presence presence{{config, step, nodes, self, failures, electorate, service, acceptor, voters, messenger,
      heartbeats}};
  Reliefs reliefs{{config, step, saves, self, data, manual, service, roster_checks, copy_age, siblings, failovers}};
  PortProbes port_probes{{config, step, nodes, self, members, voters, timing, messenger, reliefs}};
  Availability availability{{config, step, nodes, self, slots, data, service, voters, timing}};
  ShardWaits shard_waits{{config, step, self, own, data, election, members, service, acceptor, voters}};

  // dispatch
  GossipIntake gossip{{step, saves, nodes, self, own, data, voters, heartbeats, suspicions, links, twin_writes,
      roots, rosters, recovery, list_adoption}};
  ClaimMessages claim_messages{{step, self, acceptor, voters, messenger, heartbeats, rosters, arrivals, ownership,
      elections, reelection, claims, epochs}};
  Packets packets{{step, saves, nodes, self, slots, bus, acceptor, timing, copy_age, fitness, messenger, heartbeats,
      suspicions, answers, links, admission, handshakes, incarnations, flat_bus, twin_writes, move_news,
      manual_failovers, rosters, ownership, list_agreement, voting, elections, reelection, claims, epochs, reliefs,
      port_probes, gossip, claim_messages}};
  PeerTicks peer_ticks{{config, step, nodes, self, timing, heartbeats, suspicions, answers, links, admission,
      handshakes}};
  Reports reports{{config, step, saves, nodes, self, slots, failures, own, electorate, lists, data, moves, manual,
      service, shards, messenger, heartbeats, handshakes, manual_failovers}};
  NodeRequests node_requests{{step, saves, nodes, self, slots, own, electorate, lists, data, moves, election,
      acceptor, roster_checks, heartbeats, suspicions, links, handshakes, roots, manual_failovers, roles, recovery,
      list_adoption, epochs, failovers}};
  SlotRequests slot_requests{{config, step, saves, self, slots, own, data, moves, acceptor, roster_checks, heartbeats,
      leftovers, move_news, roles, node_requests}};
  ProofRequests proof_requests{{step, nodes, self, own, electorate, data, voters, roles, list_adoption, elections,
      failovers, node_requests}};
  Requests requests{{step, saves, self, fitness, move_news, whole_slots, arrivals, claims, node_requests,
      slot_requests, proof_requests}};
  Snapshots snapshots{{config, step, nodes, self, slots, own, electorate, data, moves, manual, members, service,
      acceptor, voters, shards, roster_checks, copies, digests}};
  Saving saving{{step, saves, nodes, self, own, electorate, lists, election, acceptor, roots, snapshots}};
  StepCheck step_check{{step, self, data, members, service, acceptor}};
  // clang-format on

  Instant reminded_at{};  // the last tick that repeated news of failed candidates and missed rosters
};

}  // namespace guccho::cluster
