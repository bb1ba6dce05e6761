// Keeps the promises that this node makes as a voter. docs/internals/acceptor.md has the design.
//
// States:    a voter holds the last epoch in which it voted, the votes whose outcome it has not heard (*open votes*),
//            the slot moves that it has agreed to (*claims*), and each primary's in-sync set. It makes a new promise
//            only if no row of conflicts.h forbids that promise.
// Messages:  none of its own. Each request and answer carries a *ledger*: the sender's promises and known slot owners.
// Saved:     each promise is on disk before the answer leaves. nodes.conf has the epochs, and the state file the rest.
// Waits:     no promise times out. An open vote ends when its candidate tells the outcome, or when the shard's primary
//            has a later epoch than the vote. A claim ends when the voters have decided it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/cluster/acceptor/epoch_clock.h"
#include "node/cluster/acceptor/in_sync_sets.h"
#include "node/cluster/acceptor/proposal.h"
#include "node/cluster/context.h"
#include "node/cluster/persisted.h"

namespace guccho::cluster {

class Acceptor : Context {
 public:
  using Context::Context;

  void restore(const PersistedData& stored);
  void store(OwnState& state) const;

  // --- proposals ---
  // Returns why this voter must refuse the proposal, or nullopt if it may agree.
  std::optional<Objection> judge(const Proposal& proposal) const;
  // Like judge(), but also makes the promise if there is no objection. Call it only if files_->can_save() is true.
  std::optional<Objection> agree(const Proposal& proposal);
  void refuse_for_good(const bus::Claim& claim);

  // --- this node as a proposer ---
  // Begins and returns an epoch in which this node has not voted. Leaves `skipped` epochs free for other candidates.
  CurrentEpoch begin_epoch(uint64_t skipped = 0) { return epochs_.advance(skipped); }
  void vote_for_self() { epochs_.vote_for(self_->id); }
  // Called when this node wins `epoch`. It must not vote for another node in that epoch afterwards.
  void note_win(CurrentEpoch epoch) { epochs_.abstain_up_to(epoch); }
  // Saves a claim, which proposes a new owner for some slots. A claim is valid once the slots' owner has stored it.
  void store_claim(const bus::Claim& claim);
  void store_in_sync_set(const InSyncSet& set);
  // Makes sure that the candidate's in-sync set from an earlier term as primary can elect nobody. Called when this node
  // votes for the candidate, and when this node is itself promoted.
  void void_in_sync_sets_of(const NodeId& candidate, ConfigEpoch epoch);

  // --- what other nodes tell ---
  void observe_epoch(CurrentEpoch epoch) { epochs_.observe(epoch); }
  void learn_in_sync_sets(const bus::Ledger& ledger);
  // Stores the open votes and undecided slot claims in `ledger`, as if this node had made those promises itself. This
  // keeps a new voter from agreeing to something that the earlier voters have promised to refuse.
  void inherit_promises(const bus::Ledger& ledger);
  void remember_vote(const bus::OpenVote& vote);

  // --- the end of a promise ---
  // Called when the candidate has reported the outcome of its elections up to `epoch`.
  void close_votes(const NodeId& candidate, CurrentEpoch epoch);
  // Called when the claim is decided, or can never be decided.
  void drop_claim(const bus::Claim& claim);
  // Drops the stored votes whose election can no longer replace a primary, and the in-sync sets of forgotten nodes.
  void drop_outdated();
  // Called when the voter list changes. A vote given under the old list must not be sent again under the new one.
  void forget_candidate() { epochs_.forget_candidate(); }
  // Drops the promises for CLUSTER RESET. Only a hard reset, which takes a new node ID, also forgets the epochs.
  void reset(bool is_hard);

  void audit() const;

  // --- the state ---
  CurrentEpoch current_epoch() const { return epochs_.current(); }
  CurrentEpoch last_vote() const { return epochs_.last_vote(); }
  bool has_voted_for(const NodeId& candidate, CurrentEpoch epoch) const {
    return epochs_.has_voted_for(candidate, epoch);
  }
  const std::vector<bus::OpenVote>& votes() const { return votes_; }
  const std::vector<bus::Claim>& claims() const { return claims_; }
  const InSyncSets& in_sync_sets() const { return sets_; }
  // True if a peer knew a later in-sync set of this node than the state file had. That file is then from a snapshot.
  bool has_old_state() const { return has_old_state_; }
  ConfigEpoch refused_up_to() const { return refused_up_to_; }
  // Returns the owners, claims, votes and in-sync sets that this node knows.
  bus::Ledger ledger() const;
  bool holds(const bus::Claim& claim) const;
  // Returns the first stored claim whose source or target is `node`, or null.
  const bus::Claim* claim_about(const NodeId& node) const;

  // --- what the promises mean now (obstacles.cc) ---
  // True if the vote's candidate would replace `primary` by winning. That can be so even if the candidate stood against
  // an earlier primary of the same shard.
  bool is_against(const bus::OpenVote& vote, const Node& primary) const;
  // True if one of `votes` may have elected another node in place of `primary`.
  bool may_be_deposed(const NodeId& primary, const std::vector<bus::OpenVote>& votes) const;
  // Returns a candidate that may have replaced the claim's source or target, or nullopt.
  std::optional<NodeId> possible_winner(const bus::Claim& claim) const;
  bool may_be_elected(const Node& candidate, const bus::Standing& standing) const;
  // True if the claim's slot move has not happened yet, as far as this node knows. That is, its source is still a
  // primary, owns all the slots, and has a lower epoch than the claim.
  bool is_open(const bus::Claim& claim) const;
  // True if, since the claim was made, its target was replaced or its source has lost some but not all of the slots.
  bool has_newer_owner(const bus::Claim& claim) const {
    return find_newer_owner(Proposal::of_claim(claim)).has_value();
  }
  // True if the claim's source still owns some of the claimed slots, but not all. The move may then have taken place,
  // although this node has not heard the whole result. obstacles.cc has an example.
  bool is_partly_lost(const bus::Claim& claim) const;

 private:
  std::optional<std::string> find(Obstacle obstacle, const Proposal& proposal) const;
  std::optional<std::string> find_spent_epoch(const Proposal& proposal) const;
  std::optional<std::string> find_newer_owner(const Proposal& proposal) const;
  std::optional<NodeId> find_open_vote(const Proposal& proposal, bool of_reelection) const;
  bool has_refused(const bus::Claim& claim) const;
  bool is_replaced(const Node& to, const bus::Claim& claim) const;
  bool still_matters(const bus::OpenVote& vote) const;
  bool may_depose(const bus::OpenVote& vote, const NodeId& primary) const;
  std::optional<bus::OpenVote> own_candidacy() const;
  void promise(const Proposal& proposal);

  EpochClock epochs_;
  std::vector<bus::OpenVote> votes_;
  std::vector<bus::Claim> claims_;
  ConfigEpoch refused_up_to_;
  InSyncSets sets_;
  bool has_old_state_ = false;
};

// Adds the vote, keeping only the newest one for each candidate. Returns false if `votes` is unchanged.
bool add_vote(std::vector<bus::OpenVote>& votes, const bus::OpenVote& vote);
// Erases the candidate's votes up to `epoch`. Returns false if there were none.
bool erase_votes(std::vector<bus::OpenVote>& votes, const NodeId& candidate, CurrentEpoch epoch);

}  // namespace guccho::cluster
