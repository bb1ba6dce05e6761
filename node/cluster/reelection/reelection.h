// Ends the election of a candidate that got votes and then went down. docs/internals/elections.md has the design.
//
// No node knows whether that candidate won. Until that is settled, the candidate's primary can drop no in-sync replica,
// can move no slot, and does not count as a voter. So the primary asks to be elected again, in a later epoch.
//
// States:    a primary goes Idle -> Collecting -> Idle.
// Messages:  AskReelection, and the answers Reelected and EpochTaken. With News, a voter tells the primary that it has
//            voted for a candidate that has since failed.
// Saved:     the acceptor saves the vote like any other vote, and the winner saves its new epoch.
// Waits:     Collecting ends when a majority has voted, the epoch is already taken, or the candidate answers again.
//            During a slot move it also ends at the election's deadline, so that the voters can decide the move.
#pragma once

#include <optional>
#include <set>
#include <variant>

#include "node/cluster/acceptor/round.h"
#include "node/cluster/context.h"

namespace guccho::cluster {

class Reelection : Context {
 public:
  using Context::Context;

  bool is_standing() const { return std::holds_alternative<Collecting>(state_); }

  // --- the primary ---
  void learn_of_failed_candidates(const bus::Ledger& ledger);
  void on_answer(const Node& voter, const bus::Message& m);
  void close_votes(const NodeId& candidate, CurrentEpoch epoch);
  void review();

  // --- the voter ---
  void tell_of_failed_candidates();
  void on_request(const Node& primary, const bus::Claim& claim);

 private:
  struct Idle {
    Instant not_before{};
  };
  struct Collecting {
    Round votes;
    Instant since{};
    std::set<NodeId> claim_holders;  // voters that had stored a move to or from this primary when they voted
  };

  bool is_for_failed_rival(const bus::OpenVote& vote, const Node& primary) const;
  bool has_live_rival(const Node& primary) const;
  bool is_needed() const;
  bool rules_out_claim(const Collecting& attempt) const;
  void stand();
  void try_later(Millis least_pause);
  void win(const Round& votes);
  bus::ClaimBody::Step judge(const Node& primary, const bus::Claim& claim);

  std::variant<Idle, Collecting> state_ = Idle{};
  std::optional<bus::OpenVote> rival_during_move_;
};

}  // namespace guccho::cluster
