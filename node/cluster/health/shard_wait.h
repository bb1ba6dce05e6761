// Names the reason why this node's shard does not answer.
#pragma once

#include <optional>
#include <string_view>

#include "node/cluster/config.h"
#include "node/cluster/persisted.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct ShardWaitsUses {
  const Config& config_;
  StepContext& step_;
  Node* const self_;
  const OwnRecords& own_;
  const LocalData& data_;
  const Candidacy& election_;
  const MemberState& members_;
  ServiceState& service_;
  const Acceptor& acceptor_;
  const Voters& voters_;
};

class ShardWaits : private ShardWaitsUses {
 public:
  explicit ShardWaits(const ShardWaitsUses& uses) : ShardWaitsUses(uses) {}

  void review();

 private:
  std::string_view wait_of_primary();
  std::string_view wait_of_replica();

  std::optional<Instant> since_;
};

}  // namespace guccho::cluster
