// What pub/sub passes between the workers and the control thread: messages and changes of subscriptions on their way to
// other nodes, and how far those have confirmed them. Any thread.
#pragma once

#include <atomic>
#include <deque>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/base/wakeup.h"
#include "node/cluster/peer_version.h"
#include "node/pubsub/host.h"

namespace guccho::runtime {

// Whether the bus numbers the messages for such a node, and brings it events and the messages of any shard. A node that
// has not told its version yet is expected to.
inline bool has_numbered_messages(const cluster::PeerVersion& version) {
  return version.is_guccho() ? version.release >= bus::Release{.major = 0, .minor = 6} : !version.is_other_server();
}

// The memory that pub/sub between nodes may take for each of its purposes.
size_t room_for_pubsub();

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
    pubsub::Message::Kind kind = pubsub::Message::Kind::kPlain;
    std::string channel = {};
    std::string text = {};
    pubsub::Ticket ticket = 0;
  };
  struct Change {
    pubsub::Topic topic;
    int64_t by = 0;
    bool is_for_shard = false;
    pubsub::Ticket ticket = 0;
  };
  // What the control thread knows of the other nodes.
  struct Knowledge {
    // Until then, NodeState::remote_directory has the subscribers of all nodes that have a link.
    Instant of_subscribers{};
    // Until then, no node outside of NodeState::remote_event_directory needs an event.
    Instant of_events{};
    bool lacks_links = false;
    bool lacks_counts = false;
    bool is_cut_off = false;
  };

  // The control thread watches it.
  Wakeup& wakeup() { return wakeup_; }

  // ---- messages. Publishers wait while they are too many ----
  bool is_empty() const { return bytes_.load() == 0; }
  bool is_full() const { return bytes_.load() >= kFullBytes; }
  // Scripts and transactions may publish too. Most do not, so they wait only from here on.
  bool is_overfull() const { return bytes_.load() >= 4 * kFullBytes; }
  // Writers do not wait for room. So beyond room_for_pubsub(), one report of a loss replaces all further events.
  pubsub::Ticket push(Message message);
  std::optional<Message> pop();
  // A worker has kept a message to itself, since no other node has a subscriber. Most calls only read.
  void note_skip(Instant now) {
    constexpr Millis kResolution{10};
    if (last_skip_.load(std::memory_order_relaxed) < now) last_skip_.store(now + kResolution);
  }
  Instant last_skip() const { return last_skip_.load(); }
  // For the thread that pops. Returns true once each time that a full outbox has room again.
  bool take_news_of_room() { return !is_full() && std::exchange(was_full_, false); }

  // ---- subscriptions. They never wait behind messages ----
  struct ChangeTicket {
    pubsub::Ticket ticket = 0;
    bool is_awaited = false;  // some node listens
  };
  ChangeTicket push_change(Change change);
  std::vector<Change> take_changes();
  // Set it before the take_changes() that precedes a new listener's first list.
  void set_listeners(bool any) { has_listeners_.store(any); }

  // ---- the control thread's results ----
  void set_knowledge(const Knowledge& knowledge);
  bool is_informed(Instant now) const { return now < informed_until_.load(); }
  // Whether a message, or an event, may stay at this node if no other node has a known subscriber.
  bool may_skip_message(Instant now) const { return is_informed(now) && !lacks_links_.load(); }
  bool may_skip_event(Instant now) const { return now < knows_events_until_.load(); }
  // Some node has more subscriptions than its peers have room for, so an exact count needs a question.
  bool lacks_counts() const { return lacks_counts_.load(); }
  // No message is confirmed while this holds.
  bool is_cut_off() const { return is_cut_off_.load(); }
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
  pubsub::Ticket last_message_ = 0;
  std::atomic<size_t> bytes_{0};
  bool was_full_ = false;
  std::atomic<bool> has_listeners_{false};
  // Each turn of each worker reads these.
  alignas(64) std::atomic<pubsub::Ticket> confirmed_message_{0};
  std::atomic<pubsub::Ticket> confirmed_change_{0};
  alignas(64) std::atomic<Instant> informed_until_{Instant()};
  std::atomic<Instant> knows_events_until_{Instant()};
  std::atomic<Instant> last_skip_{Instant::min()};
  std::atomic<bool> lacks_links_{false};
  std::atomic<bool> lacks_counts_{false};
  std::atomic<bool> is_cut_off_{false};
};

}  // namespace guccho::runtime
