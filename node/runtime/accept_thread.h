// The thread that accepts clients. A worker that runs a long command would let the kernel's queue fill, and peers would
// then take the port for closed.
#pragma once

#include <atomic>
#include <mutex>
#include <thread>

#include "node/base/wakeup.h"
#include "node/net/poller.h"

namespace guccho::runtime {

class AcceptThread {
 public:
  AcceptThread();
  ~AcceptThread() { stop(); }
  AcceptThread(const AcceptThread&) = delete;
  AcceptThread& operator=(const AcceptThread&) = delete;

  void start();
  void stop();
  // While the result lives, nobody calls a handler. Handlers may be added to poller() or removed only then.
  [[nodiscard]] std::scoped_lock<std::mutex, std::mutex> pause();
  // For another thread that wants to call a handler. The lock is empty during a pause, and while a handler runs.
  [[nodiscard]] std::unique_lock<std::mutex> try_to_stand_in() { return {handlers_, std::try_to_lock}; }
  net::Poller& poller() { return poller_; }

 private:
  void run();

  net::Poller poller_;
  Wakeup wakeup_;
  std::mutex turn_;      // held by the thread while it waits for events and delivers them
  std::mutex next_;      // held by whoever takes `turn_` next
  std::mutex handlers_;  // held by whoever calls a handler
  std::atomic<bool> is_stopping_{false};
  std::thread thread_;
};

}  // namespace guccho::runtime
