// Keeps the promises that this node makes as a voter. docs/internals/acceptor.md has the design.
//
// States:    it holds the last epoch in which it voted, its open votes, its slot claims, and each in-sync set. It makes
//            a new promise only if no row of conflicts.h forbids it.
// Messages:  none of its own. Each request to the voters and each answer carries the sender's ledger.
// Saved:     each promise is written in the step that makes it. nodes.conf has the epochs, and the state file the rest.
// Waits:     no promise times out. An open vote ends when its candidate tells the outcome, or when its primary has a
//            later epoch. A claim ends when the voters have decided it.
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
  // Returns nullopt if no conflict forbids the proposal.
  std::optional<Objection> judge(const Proposal& proposal) const;
  // The same, but it makes the promise if there is no objection. The node must be able to save.
  std::optional<Objection> agree(const Proposal& proposal);
  void refuse_for_good(const bus::Claim& claim);

  // --- this node as a proposer ---
  // Begins and returns an epoch in which this node has not voted. It leaves `skipped` epochs to other nodes.
  CurrentEpoch begin_epoch(uint64_t skipped = 0) { return epochs_.advance(skipped); }
  void vote_for_self() { epochs_.vote_for(self_->id); }
  // The winner of an epoch must not vote in it.
  void note_win(CurrentEpoch epoch) { epochs_.abstain_up_to(epoch); }
  // The source makes its claim valid by storing it.
  void store_claim(const bus::Claim& claim);
  void store_in_sync_set(const InSyncSet& set);
  // A vote for the candidate, or its promotion, ends the sets from its earlier time as a primary.
  void void_in_sync_sets_of(const NodeId& candidate, ConfigEpoch epoch);

  // --- what other nodes tell ---
  void observe_epoch(CurrentEpoch epoch) { epochs_.observe(epoch); }
  void learn_in_sync_sets(const bus::Ledger& ledger);
  // A new voter takes over the promises of the voters before it.
  void inherit_promises(const bus::Ledger& ledger);
  void remember_vote(const bus::OpenVote& vote);

  // --- the end of a promise ---
  // The candidate has told the outcome of its elections up to that epoch.
  void close_votes(const NodeId& candidate, CurrentEpoch epoch);
  // The claim is decided, or can never be.
  void drop_claim(const bus::Claim& claim);
  // Drops the votes that can depose nobody any more, and the in-sync sets of forgotten nodes.
  void drop_outdated();
  // The last vote is not sent again, since it was counted under another voter list.
  void forget_candidate() { epochs_.forget_candidate(); }
  // CLUSTER RESET. Only a hard reset, which takes a new node ID, forgets the epochs.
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
  ConfigEpoch refused_up_to() const { return refused_up_to_; }
  // Returns the owners, claims, votes and in-sync sets that this node knows.
  bus::Ledger ledger() const;
  bool holds(const bus::Claim& claim) const;
  // Returns the first open claim that names the node, or null.
  const bus::Claim* claim_about(const NodeId& node) const;

  // --- what the promises mean now (obstacles.cc) ---
  // A win by this vote would depose the primary. The vote may be about its predecessor.
  bool is_against(const bus::OpenVote& vote, const Node& primary) const;
  // By one of these votes, a replica of the primary may have been elected.
  bool may_be_deposed(const NodeId& primary, const std::vector<bus::OpenVote>& votes) const;
  // Returns a candidate that may have replaced one of the claim's two nodes.
  std::optional<NodeId> possible_winner(const bus::Claim& claim) const;
  bool may_be_elected(const Node& candidate, const bus::Standing& standing) const;
  // As far as this node knows, the claim is neither decided nor overtaken.
  bool is_open(const bus::Claim& claim) const;
  // The slots or the target of an open claim have changed since its offer.
  bool has_newer_owner(const bus::Claim& claim) const {
    return find_newer_owner(Proposal::of_claim(claim)).has_value();
  }
  // Only some of the claim's slots have left its source, so this node cannot tell whether it was decided.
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
};

// Keeps the newest vote for each candidate. Returns false if the list is as it was.
bool add_vote(std::vector<bus::OpenVote>& votes, const bus::OpenVote& vote);
// Returns false if the list had no vote for the candidate up to that epoch.
bool erase_votes(std::vector<bus::OpenVote>& votes, const NodeId& candidate, CurrentEpoch epoch);

}  // namespace guccho::cluster
