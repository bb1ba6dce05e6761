// The scenario of --liveness: disasters strike a cluster with default timeouts, and their dead stay dead.
//
//   shard_comes_back   each shard that may serve does so within a bound
//   zone_may_fail      with --zones, no shard waits after the loss of one zone
//   shards_take_turns  primaries that die together cost fewer than two elections each
//   slow_is_not_dead   no node counts as failed because its disk is slow
//   converges          the cluster becomes whole again when the dead return after all
//
// A shard need not serve without a majority, or without a copy that its mode allows. docs/guarantees.md lists these
// states. The checker derives them from the messages and the data, and asks no node why it waits.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "tests/sim/disasters.h"
#include "tests/sim/routers.h"
#include "tests/sim/scenario.h"

namespace guccho::sim {

class Liveness {
 public:
  // Before the cluster forms.
  Liveness(World& world, Nemesis& nemesis);

  // Returns false when an invariant broke.
  bool play();
  const Recovery& recovery() const { return recovery_; }

 private:
  // A shard's newest roster that any node has sent.
  struct SentRoster {
    bus::Roster roster;
    uint64_t primary_boot = 0;
  };

  void observe(int from, const bus::Message& message);
  void check_cost(const Disasters& disasters);
  bool is_in_doubt(const Process& voter) const;
  bool has_majority() const;
  bool is_age_forgotten(const Process& copy) const;
  bool may_serve(const Process& copy) const;
  bool answers(int shard) const;
  std::string shard_that_is_down();
  bool demand(const char* invariant, Micros within, const std::function<std::string()>& why_not);

  World& world_;
  Nemesis& nemesis_;
  std::optional<Clients> clients_;
  std::optional<Routers> routers_;
  std::optional<MoveFaults> faults_;
  std::map<int, SentRoster> rosters_;  // by shard
  std::map<int, Instant> served_at_;   // by shard: when a primary last said that it serves
  std::map<NodeId, Instant> failed_at_;
  std::set<std::pair<int, CurrentEpoch>> elections_;
  int false_failures_ = 0;
  Recovery recovery_;
};

}  // namespace guccho::sim
