// Chooses voters so that no zone, or else no machine, has half of them.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "node/base/types.h"

namespace guccho::cluster {

// Each voter syncs a file for each election and each slot move.
inline constexpr size_t kMaxChosenVoters = 15;
// Each voter watches all nodes. Above this number, a list is worth its price even if it protects against no shared
// failure.
inline constexpr size_t kMaxClassicVoters = 32;

struct Nominee {
  NodeId id;
  std::string_view zone;
  std::string_view machine;
  bool is_primary = false;
  bool is_away = false;  // a voter that has been failed for long
};

// Ascending by the size of the loss.
enum class FailureDomain : uint8_t { kNode, kMachine, kZone };

struct VoterChoice {
  std::vector<NodeId> voters;  // ascending and odd in number; empty with fewer than three nominees
  FailureDomain survives = FailureDomain::kNode;
};

// Returns the longest list that survives the largest domain. Nominees that are away stay only if it needs them for
// that.
VoterChoice choose_voters(std::span<const Nominee> nominees);

}  // namespace guccho::cluster
