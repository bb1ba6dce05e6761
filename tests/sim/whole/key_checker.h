// The invariants at the end of a run. They use only the ledger of the keys and the conditions of the resource.
//
//   key_kept                    each key is served or set aside, unless a fault has destroyed its last copy
//   acknowledged_write_served   after harmless faults, and with `acknowledge replica`, each acknowledged key is served
//   loss_is_reported            a loss sets DataLost, unless `acknowledge primary` took the write just around a fault
//   no_false_alarm              after harmless faults, neither DataLost nor CopySetAside has been set
//   one_canary                  a revision that cannot run has one pod at most
//   copies_restored             in a settled cluster, each shard has all its keys on as many nodes as the spec says
#pragma once

#include "tests/sim/whole/operated_cluster.h"

namespace guccho::ops {

class KeyChecker {
 public:
  explicit KeyChecker(OperatedCluster& cluster) : cluster_(cluster), nodes_(cluster.nodes()) {}

  // A fault that may cost writes comes now.
  void note_fault();
  // A volume returns from a snapshot that lacks these keys.
  void note_rollback(const sim::KeySet& keys) { rolled_back_ |= keys; }
  // A person gives these slots to another node without their keys.
  void note_taken(const SlotSet& slots) { taken_ |= slots; }
  bool has_taken_slots() const { return !taken_.empty(); }
  // A second process runs from a copy of a volume.
  void note_twin() { has_twin_ = true; }
  int faults() const { return faults_; }
  void check_settled();
  void check_one_canary(const std::string& bad_revision);
  // In a cluster that waits for a person, a key may lie in a copy that nobody serves.
  void check_waiting();

 private:
  void check_copies();
  void expect_none(const char* invariant, const sim::KeySet& keys, const char* what);

  OperatedCluster& cluster_;
  sim::KeyedCluster& nodes_;
  int faults_ = 0;
  bool has_twin_ = false;
  sim::KeySet rolled_back_;
  SlotSet taken_;
  std::vector<std::pair<uint32_t, uint32_t>> near_faults_;  // ranges of key numbers
};

}  // namespace guccho::ops
