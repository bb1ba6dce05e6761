// How other threads reach a worker: messages from the workers, posted functions, and the end of its sleep.
//
// A worker collects one message for each receiver. send() hands all of them over in one step. So no receiver passes on
// the reply to a change while the news of that change are still on their way to another one.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <span>
#include <vector>

#include "node/base/wakeup.h"
#include "node/metrics/worker_stats.h"
#include "node/runtime/worker/core/worker_message.h"

namespace guccho::runtime {

class Mailbox {
 public:
  // Whether posted work may run before the end of a script, in a nested turn (nested_turn.h).
  enum class Order : bool { kAfterScript, kBesideScript };

  Mailbox(uint16_t index, uint16_t count, metrics::WorkerStats& stats)
      : index_(index), stats_(stats), outgoing_(count) {}
  // The mailboxes of all workers, by index. Before any thread runs.
  void connect(std::vector<Mailbox*> all) { all_ = std::move(all); }

  // ---- any thread ----
  // The worker takes another turn. This costs a system call only while it sleeps.
  void wake() {
    if (state_.exchange(State::kWoken, std::memory_order_acq_rel) == State::kSleeping) event_.notify();
  }
  // Runs on the worker's thread, in its next turn. It holds no partition there.
  void post(std::function<void()> work, Order order = Order::kAfterScript);
  // For a sender that is no worker. It reaches the mailboxes of these workers in one step. Their numbers must ascend.
  void post_to(std::span<const uint16_t> workers, const std::shared_ptr<const PublishedMessage>& message) const;

  // ---- sleeping ----
  // The worker's poller watches this descriptor, edge-triggered. Nobody reads it.
  int fd() const { return event_.fd(); }
  EventHandler& handler() { return handler_; }
  // Returns how long the worker may sleep.
  Millis begin_sleep(Millis timeout) {
    State running = State::kRunning;
    return timeout != Millis(0) && state_.compare_exchange_strong(running, State::kSleeping) ? timeout : Millis(0);
  }
  // Whether wake() was called since the last end_sleep().
  bool end_sleep() { return state_.exchange(State::kRunning, std::memory_order_acq_rel) == State::kWoken; }

  // ---- receiving ----
  bool has_mail() const { return has_mail_.load(); }
  bool has_input() const { return has_mail() || has_posted_.load(std::memory_order_acquire); }
  // Runs all posted work, or only that of Order::kBesideScript.
  void run_posted(Order order = Order::kAfterScript);
  // All messages, in the order in which they were sent. Their published messages are appended to `published`.
  std::vector<WorkerMessage> receive(PublishedMessages& published);
  // Only the published messages.
  void receive_published(PublishedMessages& published);

  // ---- sending ----
  WorkerMessage& to(uint16_t worker);
  // Whether published messages or invalidations are unsent. They must be on their way before any reply leaves.
  bool has_news() const;
  bool has_unsent() const { return !receivers_.empty(); }
  void send() {
    if (has_unsent()) send_all();
  }
  // Also wakes all receivers since the last flush(), which may cost system calls.
  void flush();

 private:
  enum class State : uint8_t { kRunning, kSleeping, kWoken };
  struct Handler final : EventHandler {
    void on_events(uint32_t /*events*/) override {}
  };
  struct Posted {
    std::function<void()> work;
    Order order;
  };

  void send_all();

  const uint16_t index_;
  metrics::WorkerStats& stats_;
  std::vector<Mailbox*> all_;
  std::vector<WorkerMessage> outgoing_;  // by receiver
  std::vector<uint16_t> receivers_;      // of the unsent ones
  std::vector<uint16_t> to_wake_;
  Wakeup event_;
  Handler handler_;

  alignas(64) std::atomic<State> state_{State::kRunning};
  std::atomic<bool> has_mail_{false};
  std::atomic<bool> has_posted_{false};
  std::mutex mutex_;
  std::vector<WorkerMessage> inbox_;
  // One queue for all senders, so a message whose PUBLISH was answered is ahead of each later one.
  PublishedMessages published_;
  std::vector<Posted> posted_;
};

}  // namespace guccho::runtime
