// Starting supervisors.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <map>
#include <string>

#include "node/base/result.h"

namespace guccho::ops::local {

// Starts supervisors as sessions of their own, so that neither a terminal's Ctrl-C nor the end of the operator reaches
// them, and reaps those that end while this process lives. Not thread-safe.
class SupervisorSpawner {
 public:
  // `program`: guccho-node, absolute.
  explicit SupervisorSpawner(std::string program) : program_(std::move(program)) {}

  // Returns once the process is started; whether it came up is in its record, and in supervisor.log if not. Does
  // nothing while an earlier one of this directory that we started still runs.
  Status start(const std::string& directory);
  const std::string& program() const { return program_; }
  // True while the supervisor that we started for this directory runs.
  bool running(const std::string& directory);
  // For a running supervisor without a record. Fails once it has had the time to write one.
  Status check_unrecorded(const std::string& directory) const;

 private:
  struct Child {
    pid_t pid = 0;
    std::chrono::steady_clock::time_point started;
  };

  std::string program_;
  std::map<std::string, Child> children_;
};

}  // namespace guccho::ops::local
