// Takes the role from a primary that answers on the bus but cannot serve.
#pragma once

#include <optional>

#include "node/cluster/config.h"
#include "node/cluster/decisions/failovers.h"
#include "node/cluster/queries/copy_age.h"
#include "node/cluster/queries/roster_checks.h"
#include "node/cluster/queries/siblings.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/save_requests.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

enum class ReliefCause : uint8_t { kFilesFail, kStalls, kPortClosed };

// This replica will ask its primary for the role.
struct Relief {
  ReliefCause cause = ReliefCause::kFilesFail;
  NodeId primary;
  Instant due{};
};

struct ReliefsUses {
  const Config& config_;
  StepContext& step_;
  const SaveRequests& saves_;
  Node* const self_;
  const LocalData& data_;
  ManualFailover& manual_;
  const ServiceState& service_;
  const RosterChecks& roster_checks_;
  const CopyAge& copy_age_;
  const Siblings& siblings_;
  Failovers& failovers_;
};

class Reliefs : private ReliefsUses {
 public:
  explicit Reliefs(const ReliefsUses& uses) : ReliefsUses(uses) {}

  // This replica takes over when its turn comes, if it is fit.
  void offer(ReliefCause cause);
  // After each event.
  void review();

 private:
  Micros turn_of_replica() const;
  bool is_fit_to_relieve(ReliefCause cause) const;

  std::optional<Relief> relief_;
  std::optional<Relief> last_relief_;  // `due` is the end of the pause after it
};

}  // namespace guccho::cluster
