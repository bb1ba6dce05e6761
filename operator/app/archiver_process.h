// Keeps `guccho backup --follow` running for a cluster on this machine, as a Job does on Kubernetes.
#pragma once

#include <functional>
#include <thread>

#include "operator/backend/backend.h"
#include "operator/backend/local/state_dir.h"

namespace guccho::ops::app {

// Its end lets the archiver store a last checkpoint.
class ArchiverProcess {
 public:
  // `tell` gets the archiver's messages, from another thread.
  ArchiverProcess(const local::StateDir& state, std::function<void(const Event&)> tell)
      : state_(state), tell_(std::move(tell)), thread_(std::bind_front(&ArchiverProcess::keep, this)) {}

 private:
  void keep(const std::stop_token& stop);
  Status run_once(const RedisCluster& cluster, const std::stop_token& stop);
  void pass_on(std::string& output);
  void say(const std::string& message, bool is_bad);

  const local::StateDir& state_;
  const std::function<void(const Event&)> tell_;
  std::string last_message_;
  std::jthread thread_;
};

}  // namespace guccho::ops::app
