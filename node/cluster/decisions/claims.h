// Asks the voters whether slots change their owner, and answers such requests.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/cluster/acceptor/round.h"
#include "node/cluster/context.h"

namespace guccho::cluster {

class Claims : Context {
 public:
  using Context::Context;

  // Returns nullopt if the answer comes later.
  std::optional<Answer> begin_hand_over(RequestId request, const bus::Claim& claim);
  // After each event.
  void review();
  void on_claim_request(const Node& sender, const bus::Claim& claim);
  void on_claim_answer(const Node& sender, const bus::Message& m);
  void close_votes(const NodeId& candidate, CurrentEpoch epoch);

 private:
  Round& round_of(const bus::Claim& claim);
  void drop_claim(bus::Claim claim);
  void announce(const Round& round);
  Millis patience_with_source(const bus::Claim& claim);
  void ask_voters(Round& round);
  bool has_ended(const bus::Claim& claim) const;
  void pursue(const bus::Claim& claim);
  bus::ClaimBody::Step judge_claim(const bus::Claim& claim);
  std::string why_not_hand_over(const bus::Claim& claim);

  std::vector<Round> open_rounds_;      // one for each claim that this node holds
  std::optional<RequestId> hand_over_;  // waits for the outcome of this node's own claim
};

}  // namespace guccho::cluster
