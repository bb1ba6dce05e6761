// Gives a node that starts the directives and users that clients have set through a router port before.
#pragma once

#include <set>

#include "node/runtime/router/forwarding/job.h"
#include "node/runtime/state/shared_settings.h"

namespace guccho::runtime {

// Tells the nodes that took a change that it holds for the whole cluster. `calls` are those of the change.
Steps share_settings(Job& job, std::span<const Call> calls, std::vector<SharedSetting> settings);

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
