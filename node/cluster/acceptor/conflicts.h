// Lists which obstacles make a voter refuse each kind of proposal. docs/internals/acceptor.md says why these suffice.
//
// tests/model has the same table. Each row is needed: if any row is left out, the model finds a counterexample.
#pragma once

#include "node/cluster/acceptor/proposal.h"

namespace guccho::cluster {

struct Conflict {
  Decision decision;
  Obstacle obstacle;
};

// A voter reports only the first obstacle that applies. For a claim, the permanent obstacles come first, so that a
// temporary obstacle cannot hide them.
// clang-format off
inline constexpr Conflict kConflicts[] = {
    {Decision::kVote,       Obstacle::kSpentEpoch},
    {Decision::kVote,       Obstacle::kOpenClaim},
    {Decision::kVote,       Obstacle::kLeftOut},
    {Decision::kVote,       Obstacle::kNewerOwner},
    {Decision::kReelection, Obstacle::kNewerOwner},
    {Decision::kReelection, Obstacle::kSpentEpoch},
    {Decision::kClaim,      Obstacle::kRefusedClaim},
    {Decision::kClaim,      Obstacle::kNewerOwner},
    {Decision::kClaim,      Obstacle::kOpenVote},
    {Decision::kClaim,      Obstacle::kOpenReelection},
    {Decision::kEpoch,      Obstacle::kNewerOwner},
    {Decision::kEpoch,      Obstacle::kOpenVote},
    {Decision::kEpoch,      Obstacle::kOpenReelection},
    {Decision::kInSyncSet,  Obstacle::kOpenVote},
    {Decision::kInSyncSet,  Obstacle::kOpenReelection},
};
// clang-format on

}  // namespace guccho::cluster
