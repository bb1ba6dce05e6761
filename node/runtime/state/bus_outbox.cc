// The two queues. Each wakes the control thread at most once until that thread has emptied it.
#include "node/runtime/state/bus_outbox.h"

#include <algorithm>

#include "node/base/memory_limit.h"

namespace guccho::runtime {
namespace {

size_t size_of(const BusOutbox::Message& message) {
  return sizeof message + message.channel.size() + message.text.size();
}

bool advance(std::atomic<pubsub::Ticket>& confirmed, pubsub::Ticket ticket) {
  if (ticket <= confirmed.load()) return false;
  confirmed.store(ticket);
  return true;
}

}  // namespace

size_t room_for_pubsub() {
  constexpr uint64_t kMostBytes = uint64_t{128} << 20;
  return memory_limit() != 0 ? std::min(kMostBytes, memory_limit() / 32) : kMostBytes;
}

pubsub::Ticket BusOutbox::push(Message message) {
  using enum pubsub::Message::Kind;
  std::unique_lock lock(mutex_);
  const bool is_first = messages_.empty();
  if (message.kind == kEvent && is_overfull() && bytes_.load() >= room_for_pubsub()) {
    if (messages_.back().kind == kLossOfEvents) return last_message_;
    message = {.kind = kLossOfEvents};
  }
  const pubsub::Ticket ticket = message.ticket = ++last_message_;
  bytes_ += size_of(message);
  messages_.push_back(std::move(message));
  lock.unlock();
  if (is_first) wakeup_.notify();
  return ticket;
}

std::optional<BusOutbox::Message> BusOutbox::pop() {
  const std::lock_guard lock(mutex_);
  if (messages_.empty()) return std::nullopt;
  Message first = std::move(messages_.front());
  messages_.pop_front();
  was_full_ |= bytes_.fetch_sub(size_of(first)) >= kFullBytes;
  return first;
}

BusOutbox::ChangeTicket BusOutbox::push_change(Change change) {
  std::unique_lock lock(mutex_);
  const pubsub::Ticket ticket = change.ticket = ++last_change_;
  changes_.push_back(std::move(change));
  const bool is_awaited = has_listeners_.load();
  // Changes that nobody awaits are left for the thread's next turn.
  const bool wakes =
      (is_awaited || changes_.size() >= kMostLeftChanges) && !std::exchange(are_changes_announced_, true);
  lock.unlock();
  if (wakes) wakeup_.notify();
  return {ticket, is_awaited};
}

std::vector<BusOutbox::Change> BusOutbox::take_changes() {
  const std::lock_guard lock(mutex_);
  are_changes_announced_ = false;
  return std::exchange(changes_, {});
}

void BusOutbox::set_knowledge(const Knowledge& knowledge) {
  lacks_links_.store(knowledge.lacks_links);
  lacks_counts_.store(knowledge.lacks_counts);
  is_cut_off_.store(knowledge.is_cut_off);
  informed_until_.store(knowledge.of_subscribers);
  knows_events_until_.store(knowledge.of_events);
}

bool BusOutbox::confirm(const BusTickets& tickets) {
  const bool has_messages = advance(confirmed_message_, tickets.message);
  return advance(confirmed_change_, tickets.change) || has_messages;
}

}  // namespace guccho::runtime
