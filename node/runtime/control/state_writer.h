// Writes nodes.conf and the state file on a thread of its own, so that the control thread can show that it is alive.
#pragma once

#include <condition_variable>
#include <functional>
#include <future>
#include <mutex>
#include <string>
#include <thread>

#include "node/cluster/effects.h"
#include "node/files/state_file.h"

namespace guccho::runtime {

// One caller at a time.
class StateWriter {
 public:
  StateWriter(std::string nodes_conf_path, std::string own_path);

  // Returns when the files are on disk. Until then it calls `waiting` once in each `period`, with the time so far.
  Result<cluster::Persisted> write(const cluster::PersistGroup& group, Micros period,
                                   const std::function<void(Micros)>& waiting);
  // Whether write() can be expected to succeed. It does not wait for the disk.
  Status check();

 private:
  using Task = std::packaged_task<Result<cluster::Persisted>()>;

  void run(const std::stop_token& stop);

  files::StateFile nodes_conf_;
  files::StateFile own_file_;
  std::mutex mutex_;
  std::condition_variable_any posted_;
  Task task_;
  std::jthread thread_;
};

}  // namespace guccho::runtime
