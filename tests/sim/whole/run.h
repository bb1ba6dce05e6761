// One run of the whole: a cluster forms, clients write, changes and faults happen, and the cluster settles. Beside the
// invariants of key_checker.h it has these:
//
//   cluster_forms   the operator forms the cluster
//   own_volumes     no pod mounts a claim of an earlier cluster
//   successor_first a member is released only while its successor runs, and a silent one only with proof of its end
//   settles         after the last fault the cluster becomes as its spec says
//
// Several faults together can take a majority of the voters, or each whole copy. Such a run may end in a wait for a
// person.
#pragma once

#include <optional>
#include <string>

#include "tests/sim/whole/changes.h"
#include "tests/sim/whole/mishaps.h"

namespace guccho::ops {

struct RunOrder {
  uint64_t seed = 1;
  // With a change, this is one run of a sweep. Without one, the seed chooses all changes and faults.
  const Change* change = nullptr;
  const Mishaps::Kind* fault = nullptr;
  int step = 0;              // the fault comes after this step of the change
  bool is_released = false;  // all nodes are of the last release
  bool prints_trace = false;

  // The options that repeat this run.
  std::string str() const;
};

struct RunResult {
  Setup setup;
  std::optional<sim::Violation> violation;
  bool is_waiting = false;  // for a person, after several faults
  std::string story;        // of a violation or a wait: the last events and the state
  int steps = 0;
  uint64_t hash = 0;
  Micros simulated{0};
  cluster::Marks marks;
};

// The seed chooses among the modes of persistence and acknowledgement in turn.
Setup setup_of_sweep(const RunOrder& order);
// Whether the product promises to survive this fault during this change.
bool is_promised(const Setup& setup, const Change& change, const Mishaps::Kind& fault);
RunResult run_whole(const RunOrder& order);

}  // namespace guccho::ops
