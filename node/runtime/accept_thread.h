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
  // While the result lives, the thread calls no handler. Handlers may be added to poller() or removed only then.
  [[nodiscard]] std::unique_lock<std::mutex> pause();
  net::Poller& poller() { return poller_; }

 private:
  void run();

  net::Poller poller_;
  Wakeup wakeup_;
  std::mutex turn_;  // held by the thread while it waits for events and delivers them
  std::mutex next_;  // held by whoever takes `turn_` next
  std::atomic<bool> is_stopping_{false};
  std::thread thread_;
};

}  // namespace guccho::runtime
