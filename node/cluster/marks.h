// Rare branches of the core. Each step reports those that it took, and the simulator's runs in CI must reach them all.
#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <string_view>

namespace guccho::cluster {

enum class Mark : uint8_t {
  kReelected,
  kReelectedBesideMove,
  kCandidateGivesWay,
  kSplitVote,
  kClaimRefused,
  kEpochGranted,
  kRosterBlocked,
  kOnlySends,
  kStallsRelieved,
  kVotesRemembered,
  kAbandonedList,
  kRoleResumed,
  kFilesOutdated,
  kDuplicate,
};

// In the order of the enum.
inline constexpr auto kMarkNames = std::to_array<std::string_view>({
    "reelected",
    "reelected-beside-move",
    "candidate-gives-way",
    "split-vote",
    "claim-refused",
    "epoch-granted",
    "roster-blocked",
    "only-sends",
    "stalls-relieved",
    "votes-remembered",
    "abandoned-list",
    "role-resumed",
    "files-outdated",
    "duplicate",
});
static_assert(kMarkNames.size() == static_cast<size_t>(Mark::kDuplicate) + 1);

using Marks = std::bitset<kMarkNames.size()>;

}  // namespace guccho::cluster
