// Collects the voters' answers to one proposal of any kind (see Decision in proposal.h).
//
// Two conflicting proposals cannot both win, because their majorities share a voter. That argument holds only if both
// proposers count the same voters. Where the slot owners vote, the voters can change during a round: a shard may fail
// over, or a primary may gain its first slot or lose its last.
//
// So each answer carries its sender's *ledger*: the slot owners, claims and votes that the sender knows. This node
// learns of changes from the ledgers, and each call of count() uses the voters that this node knows at that moment.
#pragma once

#include <span>
#include <vector>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/context.h"
#include "node/cluster/voters/tally.h"

namespace guccho::cluster {

class Round {
 public:
  explicit Round(const Context& context, bus::Claim subject = {}, Instant ask_at = {});

  // Returns the proposed value, which each answer repeats. Only a slot claim, a new epoch and a re-election have one.
  const bus::Claim& subject() const { return subject_; }
  // Returns the undecided slot claims and votes that the voters have reported in their answers.
  const bus::Ledger& told() const { return told_; }
  Instant ask_at() const { return ask_at_; }
  void ask_again_at(Instant time) { ask_at_ = time; }

  // Records the answer's claims and votes. Counts the answer only if its sender uses the same voters as this node and
  // has not lost its promises.
  void note_answer(const Node& sender, const bus::Message& message);
  // These two record an answer without checking its sender's voter list. The caller must do the checks.
  void add_acceptance(const NodeId& voter);
  void add_refusal(const NodeId& voter);
  void forget_acceptance(const NodeId& voter) {
    std::erase(accepted_, voter);
    std::erase(steady_, voter);
  }
  void close_votes(const NodeId& candidate, CurrentEpoch epoch) { erase_votes(told_.votes, candidate, epoch); }

  // These two return the voters that have accepted or refused. Answers given under another voter list are left out.
  std::span<const NodeId> accepted() const { return is_current() ? accepted_ : std::span<const NodeId>(); }
  std::span<const NodeId> refused() const { return is_current() ? refused_ : std::span<const NodeId>(); }
  bool has_accepted(const NodeId& voter) const;
  bool has_refused(const NodeId& voter) const;

  // Counts `voters`, and also this node if `with_self` is true and this node has not lost its promises.
  //
  // A node can be a voter because it owns slots, or because it is on the voter list. Suppose that a primary has
  // answered, but an election whose outcome is unknown may have replaced that primary. Its slots, and the right to vote
  // that comes with the slots, may now belong to the winner. So that primary counts only if it is on the voter list,
  // and only toward the list's majority.
  Tally count(std::span<const NodeId> voters, bool with_self) const;
  bool is_won(bool with_self) const { return count(accepted(), with_self).is_majority(); }
  // True if each majority includes a voter that has accepted. Two such groups need not share a voter, so this suffices
  // only for a proposal whose rivals all need a majority.
  bool meets_every_majority(bool with_self) const;
  bool is_lost(bool with_self) const { return count(refused(), with_self).prevents_majority(); }
  // True if the round is not won, but would be if the votes of possibly replaced primaries counted (see count()).
  bool depends_on_doubtful_voters() const;
  // True if the reachable voters are a majority, but so many of them have refused that the rest are not.
  bool is_split() const;

 private:
  bool is_current() const;
  void add(std::vector<NodeId>& answers, const NodeId& voter);

  const Context* context_;
  bus::Claim subject_;
  Instant ask_at_;
  uint64_t electorate_tag_ = 0;  // identifies the voter list under which the answers came
  std::vector<NodeId> accepted_;
  std::vector<NodeId> steady_;  // those of `accepted_` that had accepted no next voter list when they answered
  std::vector<NodeId> refused_;
  bus::Ledger told_;
};

}  // namespace guccho::cluster
