// What keeps a voter from agreeing to what. docs/internals/acceptor.md has the argument.
//
// tests/model has the same table, and shows a counterexample for the removal of each row.
#pragma once

#include <cstdint>

namespace guccho::cluster {

// What a majority of the voters decides.
enum class Decision : uint8_t {
  kVote,        // a replica takes its primary's slots
  kReelection,  // a primary ends the election of a failed candidate
  kClaim,       // slots pass to another primary
  kEpoch,       // a primary takes a new config epoch
  kRoster,      // these replicas of a primary are in sync
};

// What a voter has promised or learnt.
enum class Obstacle : uint8_t {
  kSpentEpoch,      // it has voted in this epoch, or has seen a later one
  kNewerOwner,      // it knows that the slots have changed their owner since
  kOpenVote,        // it has voted for a replica of the primary, and has not heard the outcome
  kOpenReelection,  // the same for a re-election in that shard
  kOpenClaim,       // it holds a claim about the primary
  kRefusedClaim,    // it has refused the claim for good
  kLeftOut,         // the newest roster that it has leaves the candidate out
};

struct Conflict {
  Decision decision;
  Obstacle obstacle;
};

// A voter names the first obstacle that it meets, so the lasting ones of a decision come first.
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
    {Decision::kRoster,     Obstacle::kOpenVote},
    {Decision::kRoster,     Obstacle::kOpenReelection},
};
// clang-format on

}  // namespace guccho::cluster
