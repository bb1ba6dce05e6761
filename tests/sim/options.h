// The simulator's command line.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "node/base/result.h"
#include "tests/sim/mark_tally.h"

namespace guccho::sim {

struct Options {
  uint64_t first_seed = 1;
  uint64_t last_seed = 1;
  // Shape of the cluster; what is not given is chosen by the seed.
  std::optional<int> primaries;
  std::optional<int> replicas;  // a primary
  int apart = 0;             // with --primaries: so many of them are formed as a cluster of their own and meet it later
  std::optional<int> nodes;  // in all; with neither of the other two: one replica a primary
  // Simulated time with faults, before the quiet time in which the cluster must converge.
  double minutes = 1.5;
  int jobs = 1;  // worker threads, each with its own worlds; at most 64
  bool moves = false;       // the scenario of moves.h
  bool plots = false;       // with the written executions of plots.h
  bool liveness = false;    // the scenario of liveness.h
  bool copies = false;      // the scenario of copies.h
  bool identities = false;  // the scenario of keyed/identities.h
  bool net_only = false;    // there, a worse copy may win if the better one is set aside
  bool zones = false;       // nodes announce zones, and the voters change between chosen and classic ones
  bool flat = false;        // small clusters use the flat bus too
  bool cost = false;        // the scenario of cost.h
  bool acknowledge = false;
  bool defaults = false;  // the faults of default_faults.h
  bool idle_phases = false;
  bool old_switch = false;  // its slots change their owner without a confirmation by the voters
  bool faults = true;
  bool codec = true;                  // messages pass through the bus codec's encoder and decoder
  bool trace = false;                 // print every event
  bool replay = false;                // run each seed twice and compare the hashes of the traces
  bool hashes = false;                // print the hash of each seed's trace
  std::optional<std::string> expect;  // succeed only if the invariant of this name breaks
  MarkTally reach;
  bool help = false;
};

extern const char* const kUsage;

// Errors name the option.
Result<Options> parse_options(const std::vector<std::string>& args);

}  // namespace guccho::sim
