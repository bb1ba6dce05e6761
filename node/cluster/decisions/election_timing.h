// Decides when a replica asks for votes.
#pragma once

#include <vector>

#include "node/cluster/acceptor/round.h"
#include "node/cluster/context.h"

namespace guccho::cluster {

class ElectionTiming : Context {
 public:
  using Context::Context;

  // The replicas of the failed shards whose turns follow that of this shard.
  std::vector<const Node*> next_candidates() const;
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
