// Carries invalidations to connections of other nodes, for CLIENT TRACKING with REDIRECT. One job for each tracking
// client sends them, one batch at a time. A batch that may be lost is replaced by the invalidation of all keys.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "node/runtime/router/forwarding/job.h"

namespace guccho::runtime {

class RemoteRedirects {
 public:
  explicit RemoteRedirects(Jobs& jobs) : jobs_(jobs) {}

  // No keys: all of them.
  void send(const Connection& c, std::span<const std::string> keys);

 private:
  // Of the keys that wait for one connection. Beyond it, all keys are invalidated.
  static constexpr size_t kMostWaitingBytes = size_t{1} << 20;

  struct Way {
    uint64_t from = 0;
    uint64_t to = 0;
    NodeId node;
    friend auto operator<=>(const Way&, const Way&) = default;
  };
  struct Batch {
    std::vector<std::string> keys;
    size_t bytes = 0;
    bool is_all = false;
  };

  static std::string request_for(const Way& way, const Batch& batch);
  Steps keep_sending(Job& job, Way way);

  Jobs& jobs_;
  std::map<Way, Batch> waiting_;  // each has a job
};

}  // namespace guccho::runtime
