// What a node asks the voters to agree to, and why a voter does not.
#pragma once

#include <cstdint>
#include <string>

#include "node/cluster/acceptor/in_sync_sets.h"
#include "node/cluster/common/node.h"

namespace guccho::cluster {

// What a majority of the voters decides.
enum class Decision : uint8_t {
  kVote,        // a replica takes its primary's slots
  kReelection,  // a primary ends the election of a failed candidate
  kClaim,       // slots pass to another primary
  kEpoch,       // a primary takes a new config epoch
  kInSyncSet,   // these replicas of a primary are in sync
};

// What a voter has promised or learnt.
enum class Obstacle : uint8_t {
  kSpentEpoch,      // it has voted in this epoch, or has seen a later one
  kNewerOwner,      // it knows that the slots have changed their owner since
  kOpenVote,        // it has voted for a replica of the primary, and has not heard the outcome
  kOpenReelection,  // the same for a re-election in that shard
  kOpenClaim,       // it holds a claim about the primary
  kRefusedClaim,    // it has refused the claim for good
  kLeftOut,         // the newest in-sync set that it has leaves the candidate out
};

// It points into the request, and lives for one call of the acceptor.
struct Proposal {
  Decision decision = Decision::kVote;
  const Node* proposer = nullptr;  // null for a claim, which any holder may propose
  CurrentEpoch epoch = {};
  const bus::Header* request = nullptr;
  bus::Standing standing = {};
  const bus::Claim* claim = nullptr;
  const InSyncSet* set = nullptr;

  // The candidate's primary must be known.
  static Proposal of_vote(const Node& candidate, const bus::Header& request, const bus::Standing& standing) {
    return {.proposer = &candidate, .epoch = request.current_epoch, .request = &request, .standing = standing};
  }
  static Proposal of_reelection(const Node& primary, const bus::Claim& claim) {
    return {.decision = Decision::kReelection,
            .proposer = &primary,
            .epoch = CurrentEpoch(claim.epoch.value),
            .claim = &claim};
  }
  // Both nodes of the claim must be known.
  static Proposal of_claim(const bus::Claim& claim) { return {.decision = Decision::kClaim, .claim = &claim}; }
  static Proposal of_epoch(const Node& primary, const bus::Claim& claim) {
    return {
        .decision = Decision::kEpoch, .proposer = &primary, .epoch = CurrentEpoch(claim.epoch.value), .claim = &claim};
  }
  static Proposal of_in_sync_set(const Node& primary, const InSyncSet& set) {
    return {.decision = Decision::kInSyncSet, .proposer = &primary, .set = &set};
  }
};

struct Objection {
  Obstacle obstacle = Obstacle::kSpentEpoch;
  std::string text;  // for the log

  // Whether the voter will never agree to this claim.
  bool is_final() const { return obstacle == Obstacle::kRefusedClaim || obstacle == Obstacle::kNewerOwner; }
};

}  // namespace guccho::cluster
