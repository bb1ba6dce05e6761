// Notices that this process has stood still, and confirms that it was not replaced meanwhile.
#pragma once

#include <optional>

#include "node/cluster/config.h"
#include "node/cluster/messages/heartbeat.h"
#include "node/cluster/messages/messenger.h"
#include "node/cluster/quorum/acceptor.h"
#include "node/cluster/quorum/voters.h"
#include "node/cluster/state/failure_detector.h"
#include "node/cluster/state/membership.h"
#include "node/cluster/state/node.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/state/stall_meter.h"
#include "node/cluster/state/step_context.h"
#include "node/cluster/state/voter_register.h"

namespace guccho::cluster {

struct PresenceUses {
  const Config& config_;
  StepContext& step_;
  Membership& nodes_;
  Node* const self_;
  FailureDetector& failures_;
  const VoterRegister& electorate_;
  ServiceState& service_;
  const Acceptor& acceptor_;
  const Voters& voters_;
  Messenger& messenger_;
  Heartbeats& heartbeats_;
};

class Presence : private PresenceUses {
 public:
  explicit Presence(const PresenceUses& uses) : PresenceUses(uses) {}

  void on_event(const WasAbsent& e);
  // The first of a step. How long this process stood still is seen by the time since the step before, as ticks come ten
  // times a second.
  void notice_stand_still();
  void check_presence();
  void note_tick();

 private:
  void confirm();

  StallMeter stalls_;
  CurrentEpoch settled_epoch_;  // at the last tick that came in time: what we knew before we stood still
  std::optional<Instant> last_step_;
  std::optional<Instant> last_tick_;
};

}  // namespace guccho::cluster
