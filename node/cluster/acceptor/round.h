// The voters' answers to one proposal. Elections, re-elections, claims, epochs and in-sync sets all count theirs here.
//
// Two decisions exclude each other because their majorities share a voter. But the voters change: by a failover in
// another shard, and by a primary's first or last slots. So each answer carries a ledger, which has the owners, claims
// and votes that its sender knows, and a round counts over the voters of the moment.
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

  // An answer repeats the subject, where the proposal is a claim, an epoch or a re-election.
  const bus::Claim& subject() const { return subject_; }
  // The open claims and votes of all answers.
  const bus::Ledger& told() const { return told_; }
  Instant ask_at() const { return ask_at_; }
  void ask_again_at(Instant time) { ask_at_ = time; }

  // Takes the ledger in, and counts the answer if its sender has this node's voter list.
  void note_answer(const Node& sender, const bus::Message& message);
  // These two count an answer that the caller has checked.
  void add_acceptance(const NodeId& voter);
  void add_refusal(const NodeId& voter);
  void forget_acceptance(const NodeId& voter) { std::erase(accepted_, voter); }
  void close_votes(const NodeId& candidate, CurrentEpoch epoch) { erase_votes(told_.votes, candidate, epoch); }

  // Answers that came under another voter list are left out.
  std::span<const NodeId> accepted() const { return is_current() ? accepted_ : std::span<const NodeId>(); }
  std::span<const NodeId> refused() const { return is_current() ? refused_ : std::span<const NodeId>(); }
  bool has_accepted(const NodeId& voter) const;
  bool has_refused(const NodeId& voter) const;

  // A primary does not count while it may have a successor, which would answer in its place.
  Tally count(std::span<const NodeId> voters, bool with_self) const;
  bool is_won(bool with_self) const { return count(accepted(), with_self).is_majority(); }
  bool is_lost(bool with_self) const { return count(refused(), with_self).prevents_majority(); }
  // The round would be won if those primaries counted.
  bool depends_on_doubtful_voters() const;
  // The voters that answer are a majority, but those that have not refused are none.
  bool is_split() const;

 private:
  bool is_current() const;
  void add(std::vector<NodeId>& answers, const NodeId& voter);

  const Context* context_;
  bus::Claim subject_;
  Instant ask_at_;
  uint64_t electorate_tag_ = 0;  // of the voter list under which the answers came
  std::vector<NodeId> accepted_;
  std::vector<NodeId> refused_;
  bus::Ledger told_;
};

}  // namespace guccho::cluster
