// Whether a replica's copy is too old to be elected.
#pragma once

#include <optional>

#include "node/cluster/config.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/bus_timing.h"
#include "node/cluster/queries/copy.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/step_context.h"

namespace guccho::cluster {

struct CopyAgeUses {
  const Config& config_;
  const StepContext& step_;
  Node* const self_;
  const OwnRecords& own_;
  const LocalData& data_;
  const ServiceState& service_;
  const BusTiming& timing_;
  const Copies& copies_;
};

class CopyAge : private CopyAgeUses {
 public:
  explicit CopyAge(const CopyAgeUses& uses) : CopyAgeUses(uses) {}

  // Call it before Node::heard is updated.
  void note_serving(Node& primary) const;
  // This replica's copy is too old if its primary has served within this time. Zero for a fresh copy.
  std::chrono::seconds needed_silence() const;
  bool has_served_within(const Node& primary, const Node& replica, Micros time) const;
  // Returns the reason for the log, or null if this replica may stand.
  const char* data_too_old() const;

 private:
  bool is_former_primary() const;
  Micros allowed_age() const;
  std::optional<Instant> last_in_sync() const;
};

}  // namespace guccho::cluster
