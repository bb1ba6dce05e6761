// The reconcile loop: takes objects from the queue, and runs each round in a thread, until a stop is asked for.
#pragma once

#include <condition_variable>
#include <functional>
#include <list>
#include <mutex>
#include <stop_token>
#include <thread>

#include "operator/engine/reconciler.h"
#include "operator/engine/work_queue.h"

namespace guccho::ops {

class Engine {
 public:
  // Called after each round, from its thread: the live table and the log.
  using Observer = std::function<void(const ObjectKey&, const Outcome&)>;

  // A round that has run this long waits for something: a silent node, an admission webhook. It must not keep the rounds
  // of other objects from running, so it no longer counts against `threads`.
  static constexpr Millis kSlowRound{200};
  static constexpr size_t kMostRounds = 256;  // at once, the slow ones included; further objects wait in the queue

  Engine(const Parts& parts, const EngineOptions& options, Observer observer = {})
      : parts_(parts), reconciler_(parts, options), observer_(std::move(observer)) {}

  // Runs up to `threads` rounds at once, and blocks until the stop. Calls under way end within their time limits;
  // statuses not yet written are written.
  void run(int threads, std::stop_token stop);
  // Something about this object changed. Any thread.
  void wake(const ObjectKey& key);

 private:
  struct Round {
    Instant begun;
    bool woken = false;
    bool ended = false;
    std::jthread thread;
  };

  // Starts the rounds that are due and have room. Returns when to look again.
  Instant start_rounds(int threads, const std::stop_token& stop);
  void work(const ObjectKey& key, Round& round, const std::stop_token& stop);

  Parts parts_;
  Reconciler reconciler_;
  Observer observer_;
  std::mutex mutex_;
  std::condition_variable_any changed_;
  std::list<Round> rounds_;  // guarded by mutex_, in the order of their beginning
  WorkQueue queue_;       // guarded by mutex_
  uint64_t changes_ = 0;  // of the queue; guarded by mutex_
};

}  // namespace guccho::ops
