// The steps that end locks while their transaction's job goes on: aborts, and the finishes of a commit at once.
#pragma once

#include <unordered_map>
#include <vector>

#include "node/runtime/router/forwarding/job.h"

namespace guccho::runtime {

class Finishes {
 public:
  // Each call goes to the owner of its slot. `clients` have had their replies, and their writes depend on the calls.
  void send(Jobs& jobs, std::vector<Call> calls, std::vector<uint64_t> clients = {});
  bool are_open_for(uint64_t client) const { return !open_.empty() && open_.contains(client); }
  // The job before a command that would not meet the locks. It ends with the calls, within router-max-wait.
  Steps await(Job& job) const;

 private:
  Steps deliver(Job& job, std::vector<Call> calls, std::vector<uint64_t> clients);

  std::unordered_map<uint64_t, size_t> open_;  // by client
};

}  // namespace guccho::runtime
