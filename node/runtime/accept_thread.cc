// The thread takes its lock anew for each wait, so another thread can take it in between.
#include "node/runtime/accept_thread.h"

namespace guccho::runtime {

AcceptThread::AcceptThread() {
  poller_.add(wakeup_.fd(), EPOLLIN, wakeup_);
}

void AcceptThread::start() {
  thread_ = std::thread([this] { run(); });
}

void AcceptThread::stop() {
  if (!thread_.joinable()) return;
  is_stopping_.store(true);
  wakeup_.notify();
  thread_.join();
}

std::scoped_lock<std::mutex, std::mutex> AcceptThread::pause() {
  const std::lock_guard next(next_);
  wakeup_.notify();
  return std::scoped_lock(turn_, handlers_);
}

void AcceptThread::run() {
  while (!is_stopping_.load()) {
    std::unique_lock next(next_);
    const std::lock_guard turn(turn_);
    next.unlock();
    std::unique_lock handlers(handlers_, std::defer_lock);
    poller_.wait_then(Millis(-1), [&handlers] { handlers.lock(); });
  }
}

}  // namespace guccho::runtime
