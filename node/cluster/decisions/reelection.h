// Ends the election of a failed candidate, as a primary and as a voter.
#pragma once

#include <optional>
#include <set>

#include "node/cluster/acceptor/round.h"
#include "node/cluster/context.h"

namespace guccho::cluster {

class Reelection : Context {
 public:
  using Context::Context;

  void tell_of_failed_candidates();
  void learn_of_failed_candidates(const bus::Ledger& ledger);
  // After each event.
  void run();
  void on_reelection_request(const Node& sender, const bus::Claim& claim);
  void on_reelection_answer(const Node& sender, const bus::Message& m);
  void close_votes(const NodeId& candidate, CurrentEpoch epoch);

 private:
  bool is_for_failed_rival(const bus::OpenVote& vote, const Node& primary);
  bool has_live_rival(const Node& primary);
  bool needs_reelection();
  bool rules_out_claim() const;
  void begin_round();
  void end_round();
  void try_later(Millis least_pause);
  void win();
  bus::ClaimBody::Step judge_reelection(const Node& primary, const bus::Claim& claim);

  std::optional<bus::OpenVote> rival_during_move_;  // a voter's open vote for a failed candidate
  std::optional<Round> round_;
  std::set<NodeId> claim_holders_;  // voters that held a claim about this primary when they voted
  Instant began_{};
  Instant not_before_{};
};

}  // namespace guccho::cluster
