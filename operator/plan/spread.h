// On which machines the voters run.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "operator/plan/behaviours.h"

namespace guccho::ops {

struct VoterPlacement {
  std::map<std::string, std::vector<const Member*>> by_machine;
  size_t total = 0;
  bool all_vote = false;  // in a cluster of one or two primaries; otherwise the primaries vote

  // So many may end with one machine: the others are a majority.
  size_t most() const { return (total - 1) / 2; }
  size_t on(const std::string& machine) const;
  // The voters above most(), on all machines together.
  size_t excess() const;
};

// Nothing when fewer than three vote, or when some machine is not known.
std::optional<VoterPlacement> placement_of_voters(const Picture& picture);

// The nodes choose their voters, and run on enough machines to keep a majority off each.
bool nodes_spread_their_voters(const Picture& picture);

// No step, fault or rollout is under way. A change for the sake of a fault that may come must not meet one that is
// there.
bool is_at_peace(const Picture& picture, const Draft& draft);

}  // namespace guccho::ops
