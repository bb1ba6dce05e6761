// What pub/sub passes between the workers and the control thread: messages and changes of subscriptions on their way to
// other nodes, and how far those have confirmed them. Any thread.
#pragma once

#include <atomic>
#include <deque>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "node/base/wakeup.h"
#include "node/cluster/events.h"
#include "node/pubsub/receipts.h"
#include "node/pubsub/subscriptions.h"

namespace guccho::runtime {

// The last message and the last change that a reply waits for.
struct BusTickets {
  pubsub::Ticket message = 0;
  pubsub::Ticket change = 0;

  bool any() const { return (message | change) != 0; }
  friend bool operator==(const BusTickets&, const BusTickets&) = default;
};

class BusOutbox {
 public:
  struct Message {
    cluster::PublishToCluster content;
    pubsub::Ticket ticket = 0;
  };
  struct Change {
    pubsub::Topic topic;
    int64_t by = 0;
    pubsub::Ticket ticket = 0;
  };

  // The control thread watches it.
  Wakeup& wakeup() { return wakeup_; }

  // ---- messages. Publishers wait while they are too many ----
  bool is_empty() const { return bytes_.load() == 0; }
  bool is_full() const { return bytes_.load() >= kFullBytes; }
  // Scripts and transactions may publish too. Most do not, so they wait only from here on.
  bool is_overfull() const { return bytes_.load() >= 4 * kFullBytes; }
  pubsub::Ticket push(cluster::PublishToCluster message);
  std::optional<Message> pop();
  pubsub::Ticket last_message() const { return last_message_.load(); }
  // For the thread that pops. Returns true once each time that a full outbox has room again.
  bool take_news_of_room() { return !is_full() && std::exchange(was_full_, false); }

  // ---- subscriptions. They never wait behind messages ----
  // Returns 0 if no node listens.
  pubsub::Ticket push(pubsub::Topic topic, int64_t by);
  std::vector<Change> take_changes();
  // Set it before the take_changes() that precedes a new listener's first list.
  void set_listeners(bool any) { has_listeners_.store(any); }

  // ---- the control thread's results ----
  // Whether NodeState::remote_directory has the subscribers of all nodes that can get a message.
  bool is_informed(Instant now) const { return now < informed_until_.load(); }
  void set_informed_until(Instant until) { informed_until_.store(until); }
  BusTickets confirmed() const { return {confirmed_message_.load(), confirmed_change_.load()}; }
  bool is_confirmed(const BusTickets& tickets) const {
    return tickets.message <= confirmed_message_.load() && tickets.change <= confirmed_change_.load();
  }
  // Returns whether one of the two has advanced.
  bool confirm(const BusTickets& tickets);

 private:
  static constexpr size_t kFullBytes = size_t{256} << 10;
  static constexpr size_t kMostLeftChanges = 1024;

  Wakeup wakeup_;
  std::mutex mutex_;
  std::deque<Message> messages_;
  std::vector<Change> changes_;
  bool are_changes_announced_ = false;
  pubsub::Ticket last_change_ = 0;
  std::atomic<pubsub::Ticket> last_message_{0};
  std::atomic<size_t> bytes_{0};
  bool was_full_ = false;
  std::atomic<bool> has_listeners_{false};
  // Each turn of each worker reads these.
  alignas(64) std::atomic<pubsub::Ticket> confirmed_message_{0};
  std::atomic<pubsub::Ticket> confirmed_change_{0};
  alignas(64) std::atomic<Instant> informed_until_{Instant()};
};

}  // namespace guccho::runtime
