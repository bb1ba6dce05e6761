// The two queues. Each wakes the control thread at most once until that thread has emptied it.
#include "node/runtime/state/bus_outbox.h"

namespace guccho::runtime {
namespace {

size_t size_of(const cluster::PublishToCluster& message) {
  return sizeof(BusOutbox::Message) + message.channel.size() + message.message.size();
}

bool advance(std::atomic<pubsub::Ticket>& confirmed, pubsub::Ticket ticket) {
  if (ticket <= confirmed.load()) return false;
  confirmed.store(ticket);
  return true;
}

}  // namespace

pubsub::Ticket BusOutbox::push(cluster::PublishToCluster message) {
  std::unique_lock lock(mutex_);
  const bool is_first = messages_.empty();
  const pubsub::Ticket ticket = ++last_message_;
  bytes_ += size_of(message);
  messages_.push_back({std::move(message), ticket});
  lock.unlock();
  if (is_first) wakeup_.notify();
  return ticket;
}

std::optional<BusOutbox::Message> BusOutbox::pop() {
  const std::lock_guard lock(mutex_);
  if (messages_.empty()) return std::nullopt;
  Message first = std::move(messages_.front());
  messages_.pop_front();
  was_full_ |= bytes_.fetch_sub(size_of(first.content)) >= kFullBytes;
  return first;
}

pubsub::Ticket BusOutbox::push(pubsub::Topic topic, int64_t by) {
  std::unique_lock lock(mutex_);
  const pubsub::Ticket ticket = ++last_change_;
  changes_.push_back({std::move(topic), by, ticket});
  const bool is_awaited = has_listeners_.load();
  // Changes that nobody awaits are left for the thread's next turn.
  const bool wakes =
      (is_awaited || changes_.size() >= kMostLeftChanges) && !std::exchange(are_changes_announced_, true);
  lock.unlock();
  if (wakes) wakeup_.notify();
  return is_awaited ? ticket : 0;
}

std::vector<BusOutbox::Change> BusOutbox::take_changes() {
  const std::lock_guard lock(mutex_);
  are_changes_announced_ = false;
  return std::exchange(changes_, {});
}

bool BusOutbox::confirm(const BusTickets& tickets) {
  const bool has_messages = advance(confirmed_message_, tickets.message);
  return advance(confirmed_change_, tickets.change) || has_messages;
}

}  // namespace guccho::runtime
