// The course of a run: the cluster forms, faults rage, it converges, single primaries fall in calm weather.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "node/cluster/marks.h"
#include "tests/sim/options.h"
#include "tests/sim/shape.h"
#include "tests/sim/simulation.h"

namespace guccho::sim {

struct MoveCounts {
  uint64_t done = 0;
  uint64_t failed = 0;
  uint64_t struck = 0;  // a fault came at the switch
};

struct WriteCounts {
  uint64_t acknowledged = 0;
  uint64_t replayed = 0;
  uint64_t repeated = 0;
  uint64_t uncertain = 0;
};

struct Recovery {
  int exempt = 0;  // shards that stayed down, since they lack a majority or a copy
  Millis took{0};
};

struct Outcome {
  uint64_t seed = 0;
  Shape shape;
  std::optional<Violation> violation;
  std::string last_events;
  std::string state;  // of every process at the break
  uint64_t hash = 0;  // of the whole trace
  uint64_t events = 0;
  double simulated_seconds = 0;
  // From the death of a primary to the moment when another node served its slots, in calm weather.
  std::vector<Millis> killed_failovers;  // the process died, its kernel refuses
  std::vector<Millis> silent_failovers;  // the machine died, or the process was stopped
  MoveCounts moves;
  WriteCounts writes;
  Recovery recovery;
  cluster::Marks marks;
};

Outcome run_seed(const Options& options, uint64_t seed);

}  // namespace guccho::sim
