// Names the rare branches of the core. Each step reports the branches that it took. The simulator's runs in CI must
// reach every one.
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
