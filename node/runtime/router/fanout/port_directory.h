// The ports of the members, for the Sentinel port. The bus does not carry them, so a worker asks while it has such
// clients.
#pragma once

#include <memory>

#include "node/commands/connection/sentinel_map.h"
#include "node/runtime/router/forwarding/job.h"

namespace guccho::runtime {

class PortDirectory {
 public:
  using Members = std::shared_ptr<const std::vector<commands::MemberPorts>>;

  PortDirectory(WorkerState& worker, ConnectionTable& connections, Jobs& jobs)
      : worker_(worker), connections_(connections), jobs_(jobs) {}

  bool is_current(Instant now) const;
  // Before a client's command, unless is_current().
  Steps prepare(Job& job);
  // The client's command runs now.
  void inform(Connection& c);
  // Each tick: tells the subscribers of the Sentinel port what has changed.
  void step(Instant now);

 private:
  Steps refresh(Job& job);
  Steps refresh_and_announce(Job& job);

  WorkerState& worker_;
  ConnectionTable& connections_;
  Jobs& jobs_;
  Members members_;  // the reachable ones, in their order
  Members announced_;
  Instant refreshed_{};
  uint64_t refreshed_view_ = 0;
  bool is_announcing_ = false;
  bool may_have_subscribers_ = false;
};

}  // namespace guccho::runtime
