// One seed's cluster, and what the checks know about it. A run fails when one of these invariants breaks:
//
//   whole           A transaction is applied whole and once, or not at all.
//   told_truth      A transaction is applied if its client was told so, and absent if its client was told that.
//   constant_sum    A transaction that reads all accounts finds the sum 0.
//   fresh_reads     What a committed transaction has read was still so when it had all its locks.
//   replicas_equal  Nodes at the same place of the log have the same data, prepares, decisions and lineage.
//   no_false_abort  A shard that lost all its data never answers "aborted" for an earlier transaction.
//   no_false_doubt  An owner hears "unknown" only after a loss, or for an abort whose decider gave all slots away.
//   settles         After the faults, no lock and no decision stays, even if dead coordinators stay dead.
//   prompt          After a single fault, locks and decisions end within the time that the rules promise.
//   patient         A coordinator that is only slow keeps its locks.
//   true_replies    A coordinator that has lost the reply to a decision at once learns the decider's replies.
//   own_clock       A step at once runs at a time that is at most 20 ms ahead of its owner's clock, and 1 s behind it.
//   own_slots       A batch waits only briefly for a slot that not all its members need.
//   in_order        The transactions of a crowd begin in the order of their arrival.
//
// The first two spare the earlier transactions of a shard that lost acknowledged writes. The third ends at such a loss.
#pragma once

#include <set>

#include "tests/sim/commit/coordinator.h"
#include "tests/sim/commit/coverage.h"

namespace guccho::sim::commit {

struct Transaction {
  Postings postings;
  std::vector<Slot> slots;
  bool knows_commands = false;  // it can commit at once
  std::set<const Shard*> shards;
  locks::Decision told = locks::Decision::kUnknown;
  bool is_spared = false;
};

struct World : Network {
  World(uint64_t seed, Coverage& counts);

  void count(Path path) { ++coverage[static_cast<size_t>(path)]; }
  void check(bool holds, std::string_view invariant);
  void note_loss(Shard& shard);
  bool is_settled();
  void check_transactions();

  std::vector<Slot> slots_of(const Shard& shard) const;
  Shard& shard_named(const NodeId& id);
  // Returns the shard that a sender takes for the slot's owner. Shortly after a move, it may be the former one.
  Shard& route(Slot slot);

  struct Place {
    Shard* owner = nullptr;
    Shard* former = nullptr;
    Instant known_at{};
  };
  std::deque<Shard> shards;
  std::deque<Coordinator> coordinators;
  std::map<Slot, Place> places;
  std::optional<Slot> moving;  // This slot gets no new lock.

  bool has_clients = true;
  bool has_faults = false;
  bool has_administrator = false;  // Otherwise an owner takes "unknown" for "aborted".
  // This is called for each step that is sent, so that faults can strike in the middle of a commit.
  std::function<void(Coordinator&, Node&, Step::Kind)> on_step;

  std::deque<Transaction> transactions;
  std::set<locks::LockId> safe_commits;
  std::map<locks::LockId, int64_t> sums_at_decision;
  std::set<uint64_t> lost_lineages;
  uint64_t aborts = 0;
  std::set<std::string_view> broken;
  Coverage& coverage;
};

}  // namespace guccho::sim::commit
