// Decides when a replica asks for votes.
#pragma once

#include <vector>

#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/queries/siblings.h"
#include "node/cluster/quorum/round.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/bus_state.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct ElectionTimingUses {
  StepContext& step_;
  const Membership& nodes_;
  Node* const self_;
  const BusState& bus_;
  const LocalData& data_;
  Candidacy& election_;
  const Voters& voters_;
  const Siblings& siblings_;
  Heartbeats& heartbeats_;
};

class ElectionTiming : private ElectionTimingUses {
 public:
  explicit ElectionTiming(const ElectionTimingUses& uses) : ElectionTimingUses(uses) {}

  // The replicas of the failed shards whose turns follow that of this shard.
  std::vector<Node*> next_candidates() const;
  // Ends an attempt that has failed, and makes sure that one is scheduled.
  void schedule(const Round& votes, bool is_forced);

 private:
  uint32_t count_shards_ahead() const;
  Millis time_for_shards(uint32_t shards) const;
  Millis step_for() const;
  Millis election_delay(uint32_t rank);
  bool all_voters_refuse_openly();
  bool is_outrun();
  void end_failed_attempt(const Round& votes);
  Millis retry_delay();
  void begin_attempt(bool is_forced);
  void update_ranks();
};

}  // namespace guccho::cluster
