// The types for a proposal to the voters, and for a voter's reasons to refuse it.
#pragma once

#include <cstdint>
#include <string>

#include "node/cluster/acceptor/in_sync_sets.h"
#include "node/cluster/common/node.h"

namespace guccho::cluster {

// The kinds of proposal that a majority of the voters decides.
enum class Decision : uint8_t {
  kVote,        // a replica takes its primary's slots
  kReelection,  // a primary stands for its own slots, to override a candidate that fell silent but may have won
  kClaim,       // slots pass to another primary
  kEpoch,       // a primary takes a new config epoch
  kInSyncSet,   // a primary names its in-sync replicas
};

// The reasons for which a voter refuses a proposal.
enum class Obstacle : uint8_t {
  kSpentEpoch,      // the voter has voted in this epoch, or has seen a later one
  kNewerOwner,      // the slots have a newer owner than the proposer knows
  kOpenVote,        // the voter has voted for a replica of the primary, and has not heard the outcome
  kOpenReelection,  // the voter has voted to re-elect the shard's primary, and has not heard the outcome
  kOpenClaim,       // the voter has agreed to a still undecided slot move from or to the candidate's primary
  kRefusedClaim,    // the voter has refused the claim permanently
  kLeftOut,         // the candidate is not in the newest in-sync set that the voter has
};

// A proposal points into the request message, so it is valid only during one call of the acceptor.
struct Proposal {
  Decision decision = Decision::kVote;
  const Node* proposer = nullptr;  // null for a slot claim, since any node that stores one may propose it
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
  // The claim's source and target must both be known nodes.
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

  // True if this refusal of a slot claim is permanent.
  bool is_final() const { return obstacle == Obstacle::kRefusedClaim || obstacle == Obstacle::kNewerOwner; }
};

}  // namespace guccho::cluster
