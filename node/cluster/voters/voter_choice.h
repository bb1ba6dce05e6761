// Chooses voters so that no zone, or else no machine, has half of them.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "node/base/types.h"

namespace guccho::cluster {

// The list is kept short because each voter syncs a file for each election and each slot move.
inline constexpr size_t kMaxChosenVoters = 15;
// With more classic voters than this, the cluster chooses a list even if that protects against no zone or machine
// failure. The reason is traffic: each voter watches all nodes.
inline constexpr size_t kMaxClassicVoters = 32;

struct Nominee {
  NodeId id;
  std::string_view zone;
  std::string_view machine;
  bool is_primary = false;
  bool is_away = false;  // a present voter that is unreachable
};

// What can fail as a whole, from the smallest unit to the largest.
enum class FailureDomain : uint8_t { kNode, kMachine, kZone };

struct VoterChoice {
  std::vector<NodeId> voters;  // ascending and odd in number; empty with fewer than three nominees
  FailureDomain survives = FailureDomain::kNode;
};

// Returns the longest list that keeps a majority when any one zone fails, or else any one machine, or else any one
// node. It includes nominees with `is_away` only if no such list exists without them.
VoterChoice choose_voters(std::span<const Nominee> nominees);

}  // namespace guccho::cluster
