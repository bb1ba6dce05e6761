// Gets the cluster's scripts and function libraries for a node that has just met the cluster.
#pragma once

#include <set>
#include <string>

#include "node/runtime/router/forwarding/job.h"

namespace guccho::runtime {

class ScriptCopier {
 public:
  ScriptCopier(Upstreams& upstreams, Jobs& jobs) : upstreams_(upstreams), jobs_(jobs) {}

  // Call it each tick, on one worker.
  void step(const cluster::View& view);

 private:
  Steps copy(Job& job);
  Steps copy_libraries(Job& job, Call& source, bool& done);
  std::string request_to_copy(const Job& job, const std::string& code) const;
  void end(bool done);

  Upstreams& upstreams_;
  Jobs& jobs_;
  bool wanted_ = true;
  bool runs_ = false;
  bool had_slots_ = false;
  bool is_new_primary_ = false;  // the node had no slots at some time since it became a primary
  Instant not_before_{};
  Millis pause_{100};
  std::set<std::string> libraries_;  // the texts that were copied
};

}  // namespace guccho::runtime
