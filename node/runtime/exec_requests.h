// Requests to the member core by commands of a transaction (CLUSTER ADDSLOTS and the like). EXEC does not wait for the
// core in the middle: it runs its other commands, and the requests go to the core behind them, together and in their
// order. Their answers are put in their places of EXEC's reply, which is sent then.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "node/cluster/events.h"
#include "node/commands/context.h"
#include "node/resp/buffer.h"

namespace guccho::runtime {

class NodeState;

class ExecRequests {
 public:
  // `reply`: of the EXEC that runs on this thread for as long as this lives.
  explicit ExecRequests(const resp::Buffer& reply);
  ~ExecRequests();
  ExecRequests(const ExecRequests&) = delete;
  ExecRequests& operator=(const ExecRequests&) = delete;

  // Those of the EXEC that runs on this thread; null: none runs.
  static ExecRequests* current();

  void add(cluster::Request request);
  bool empty() const { return parts_.empty(); }
  // Completes `reply_to` with the whole reply. Nothing may be added after this.
  void submit(NodeState& node, commands::Deferred reply_to);

 private:
  struct Part {
    cluster::Request request;
    size_t place = 0;  // of its answer in the reply
  };
  const resp::Buffer& reply_;
  std::vector<Part> parts_;
};

// The core's answer as a command's reply.
std::string core_reply(const Result<std::string>& result, bool integer);

}  // namespace guccho::runtime
