// Passes shared settings to and from members of 0.5.0. Those keep their settings only in memory, and take no part in
// the exchange on the bus.
#pragma once

#include <set>

#include "node/runtime/router/forwarding/job.h"

namespace guccho::runtime {

// Tells those members that a change holds for the whole cluster. `calls` are those of the change.
Steps tell_last_release(Job& job, std::span<const Call> calls, std::span<const std::string> settings);

// Asks those members for their settings after this node's start.
class SettingsCopier {
 public:
  // Nodes that have started together may all lack the settings, so a node asks several.
  static constexpr size_t kSources = 8;

  explicit SettingsCopier(Jobs& jobs) : jobs_(jobs) {}

  // Each tick, on worker 0.
  void step(const cluster::View& view, Instant now);

 private:
  Steps copy(Job& job, NodeId source);

  Jobs& jobs_;
  std::set<NodeId> asked_;
  Instant not_before_{};
  bool runs_ = false;
};

}  // namespace guccho::runtime
