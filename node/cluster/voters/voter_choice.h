// Chooses voters so that each zone has less than half of them or, failing that, so that each machine does.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "node/base/types.h"

namespace guccho::cluster {

// The list is kept short because each voter syncs a file for each election and each slot move.
inline constexpr size_t kMaxChosenVoters = 15;
// If more nodes than this would vote, the cluster switches to a shorter list, even one that is not spread over zones or
// machines. Each voter watches all nodes, so fewer voters cause less traffic.
inline constexpr size_t kMaxClassicVoters = 32;

struct Nominee {
  NodeId id;
  std::string_view zone;
  std::string_view machine;
  bool is_primary = false;
  bool is_away = false;  // true if the node is a voter now, and is unreachable
};

// What can fail as a whole, from the smallest unit to the largest.
enum class FailureDomain : uint8_t { kNode, kMachine, kZone };

struct VoterChoice {
  std::vector<NodeId> voters;  // ascending and odd in number; empty with fewer than three nominees
  FailureDomain survives = FailureDomain::kNode;
};

// Returns the longest list that keeps a majority when any one zone fails. If there is none, tries the same for one
// machine, and then for one node. At each level, unreachable nominees are used only if no list exists without them.
VoterChoice choose_voters(std::span<const Nominee> nominees);

}  // namespace guccho::cluster
