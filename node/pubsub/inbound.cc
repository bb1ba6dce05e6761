// Reads the streams, finds their gaps, and tells this node's subscriptions.
#include "node/pubsub/inbound.h"

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

namespace guccho::pubsub {
namespace {

// A listener that does not read may be so many changes behind, besides its first list.
constexpr uint64_t kMostUnconfirmedChanges = 65536;

}  // namespace

// ---- peers ----

void Inbound::set_members(std::span<const Member> members, bool is_cut_off) {
  if (is_cut_off != cut_off_since_.has_value()) cut_off_since_ = is_cut_off ? std::optional(now_) : std::nullopt;
  std::set<NodeId> known;
  for (const Member& member : members) {
    known.insert(member.id);
    Peer& peer = peers_[member.id];
    if (member.has_failed && !(peer.member && peer.member->has_failed)) end_process(member.id, peer);
    peer.member = member;
  }
  for (auto& [node, peer] : peers_) {
    if (known.contains(node) || !peer.member) continue;
    end_process(node, peer);
    if (std::exchange(peer.debt, std::nullopt)) host_.close_subscribers({.source = node});
    peer.member.reset();
  }
  for (auto& [link, accepted] : links_) {
    known.insert(accepted.process.node);
    const std::optional<Member>& member = peers_.at(accepted.process.node).member;
    const bool is_in_shard = member && member->is_in_shard;
    if (std::exchange(accepted.is_in_shard, is_in_shard) == is_in_shard) continue;
    for_shard_.for_each([&](const Topic& topic, int64_t count) {
      tell(link, accepted, topic, is_in_shard ? count : -count, last_change_ + 1);
    });
  }
  std::erase_if(peers_, [&known](const auto& entry) { return !known.contains(entry.first); });
}

// The process can no longer say what it has skipped. A write may also outlive it at a replica, without its event.
void Inbound::end_process(const NodeId& node, Peer& peer) {
  if (peer.link) {
    Accepted& accepted = links_.at(*peer.link);
    if (!std::exchange(accepted.is_written_off, true) && unheard_since(accepted) <= now_)
      peer.misled_from = std::min(peer.misled_from, accepted.receipts.first());
  }
  if (const Ticket from = std::exchange(peer.misled_from, kUnawaited); from != kUnawaited)
    host_.close_subscribers({.scope = Gap::Scope::kRouterPorts, .source = node, .from_change = from});
  if (std::exchange(peer.makes_events, false)) host_.close_subscribers({.scope = Gap::Scope::kEvents, .source = node});
}

void Inbound::review(const NodeId& node, Peer& peer) {
  const bool has_failed = peer.member && peer.member->has_failed;
  if (peer.debt && (now_ >= peer.debt->due || has_failed)) {
    host_.close_subscribers({.source = node});
    peer.debt->due = now_ + kLongestBreak;
    // The debtor confirms messages for kPatience after its last lapse.
    if (has_failed || now_ - peer.debt->told_at >= kPatience) peer.debt.reset();
  }
  if (!peer.member || !peer.member->is_numbered || (peer.link && !peer.member->is_suspected))
    return peer.away_since.reset();
  if (!peer.away_since) peer.away_since = now_;
  if (now_ - *peer.away_since < kLongestBreak) return;
  peer.away_since = now_;
  if (std::exchange(peer.makes_events, false) || (peer.member->owns_slots && !has_failed))
    host_.close_subscribers({.scope = Gap::Scope::kEvents, .source = node});
}

void Inbound::review() {
  for (auto& [node, peer] : peers_) review(node, peer);
  // No witness can tell this node what it is owed.
  if (cut_off_since_ && now_ - *cut_off_since_ >= kLongestBreak) {
    cut_off_since_ = now_;
    host_.close_subscribers({.scope = Gap::Scope::kRouterPorts});
  }
}

// ---- links ----

void Inbound::hear(Link link, const Process& process, bool owns_slots) {
  const auto [entry, is_new] = links_.try_emplace(link, process);
  Accepted& accepted = entry->second;
  Peer& peer = peers_[accepted.process.node];
  accepted.owns_slots = owns_slots;
  if (peer.link == link) peer.makes_events = owns_slots;
  if (!is_new) return;
  accepted.is_in_shard = peer.member && peer.member->is_in_shard;
  if (process.is_numbered) return;
  // Such a peer drops its messages between two links.
  if (peer.incarnation == process.incarnation)
    host_.close_subscribers({.scope = Gap::Scope::kRouterPorts, .source = process.node});
  end_process(process.node, peer);
  leave_link(peer);
  peer.incarnation = process.incarnation;
}

Instant Inbound::unheard_since(const Accepted& listener) const {
  return listener.receipts.is_overdue(now_) ? std::min(listener.was_overdue_at, listener.receipts.overdue_at())
                                            : listener.was_overdue_at;
}

void Inbound::leave_link(Peer& peer) {
  if (!peer.link) return;
  const Accepted& accepted = links_.at(*std::exchange(peer.link, std::nullopt));
  const Receipts& receipts = accepted.receipts;
  if (receipts.unconfirmed() == 0) return;
  peer.unheard = {receipts.first(), std::min(unheard_since(accepted), now_)};
  if (unheard_since(accepted) <= now_ && !accepted.is_written_off) peer.misled_from = receipts.first();
}

void Inbound::close(Link link) {
  const auto closed = links_.find(link);
  if (closed == links_.end()) return;
  if (Peer& peer = peers_.at(closed->second.process.node); peer.link == link) leave_link(peer);
  links_.erase(closed);
}

bool Inbound::receive(Link link, const Frame& frame) {
  Accepted& from = links_.at(link);
  if (frame.type == Frame::Type::kReceipt) return take_receipt(link, from, frame);
  if (frame.type == Frame::Type::kStream) return begin_stream(link, from, frame);
  if (frame.type == Frame::Type::kListen) {
    if (from.listens || frame.number < 0) return false;
    from.room = static_cast<size_t>(frame.number);
    from.listens = true;
    tell_all(link, from);
    return true;
  }
  if (from.process.is_numbered && from.stream == 0) return false;
  ++from.received;
  if (from.process.is_numbered) return take_numbered(from, frame);
  const std::optional<Message> message = message_in(frame);
  if (message) take_message(from.process, *message);
  return message.has_value();
}

void Inbound::send_receipt(Link link) {
  Accepted& from = links_.at(link);
  if (std::exchange(from.receipted, from.received) == from.received) return;
  host_.transmit(link, bytes_of({.type = Frame::Type::kReceipt, .number = static_cast<int64_t>(from.received)}));
}

// ---- streams ----

bool Inbound::begin_stream(Link link, Accepted& from, const Frame& frame) {
  std::string_view fields = frame.name;
  const uint64_t stream = take_number(fields).value_or(0);
  const std::optional<Instant> last_skip = take_time(fields, now_);
  if (stream == 0 || !last_skip || frame.number < 1 || !from.process.is_numbered) return false;
  const NodeId& node = from.process.node;
  Peer& peer = peers_.at(node);
  const bool is_same_process = std::exchange(peer.incarnation, from.process.incarnation) == from.process.incarnation;
  if (!is_same_process) end_process(node, peer);
  if (peer.link != link) leave_link(peer);
  if (std::exchange(peer.stream, stream) != stream || !is_same_process) {
    peer.delivered = 0;
    // Until now, the process has known none of this node's subscribers.
    peer.unheard = {.from = 0, .since = Instant::min()};
  }
  peer.link = link;
  peer.makes_events = from.owns_slots;
  peer.misled_from = kUnawaited;
  from.stream = stream;
  from.received = static_cast<uint64_t>(frame.number) - 1;
  const Unheard unheard = std::exchange(peer.unheard, {});
  if (from.received > peer.delivered) {
    peer.delivered = from.received;
    host_.close_subscribers({.source = node});
  } else if (*last_skip != Instant::min() && *last_skip >= unheard.since) {
    host_.close_subscribers({.source = node, .from_change = unheard.from});
  }
  return true;
}

// An old link may still bring frames that the new one has repeated.
bool Inbound::take_numbered(Accepted& from, const Frame& frame) {
  Peer& peer = peers_.at(from.process.node);
  if (peer.incarnation == from.process.incarnation && peer.stream == from.stream) {
    if (from.received <= peer.delivered) return true;
    peer.delivered = from.received;
  }
  if (frame.type == Frame::Type::kLapse) return !peer.member || take_lapse(from.process, frame);
  if (frame.type == Frame::Type::kOwed) return !peer.member || take_debt(frame);
  if (frame.type == Frame::Type::kSettled) {
    peer.settled = {from.process.incarnation, frame.number};
    if (peer.debt && peer.debt->lapse.incarnation == peer.settled.incarnation &&
        peer.debt->lapse.number <= frame.number)
      peer.debt.reset();
    return true;
  }
  const std::optional<Message> message = message_in(frame);
  if (message) take_message(from.process, *message);
  return message.has_value();
}

void Inbound::take_message(const Process& from, const Message& message) {
  message.is_loss() ? host_.close_subscribers(gap_of(message, from.node)) : host_.deliver(from, message);
}

bool Inbound::take_lapse(const Process& from, const Frame& frame) {
  std::string_view creditors = frame.name;
  while (const std::optional<NodeId> creditor = take_node(creditors))
    outbound_.tell_debt(*creditor, from, frame.number);
  return creditors.empty();
}

bool Inbound::take_debt(const Frame& frame) {
  std::string_view fields = frame.name;
  const std::optional<NodeId> debtor = take_node(fields);
  const std::optional<uint64_t> incarnation = take_number(fields);
  if (!debtor || !incarnation) return false;
  const auto found = peers_.find(*debtor);
  if (found == peers_.end()) return true;
  Peer& peer = found->second;
  if (peer.settled.incarnation == *incarnation && peer.settled.number >= frame.number) return true;
  // One of the two processes has ended, and cannot pay.
  if (peer.debt && peer.debt->lapse.incarnation != *incarnation) {
    peer.debt.reset();
    host_.close_subscribers({.source = *debtor});
  }
  if (!peer.debt) peer.debt = Debt{.lapse = {.incarnation = *incarnation}, .due = now_ + kLongestBreak};
  if (frame.number > peer.debt->lapse.number) peer.debt = Debt{{*incarnation, frame.number}, peer.debt->due, now_};
  return true;
}

// ---- subscriptions ----

size_t Inbound::cost_for(const Accepted& listener) const {
  return own_.cost() + (listener.is_in_shard ? for_shard_.cost() : 0);
}

// No reply waits for the first list, since the peer sends all messages until that is complete.
void Inbound::tell_all(Link link, Accepted& listener) {
  if (cost_for(listener) > listener.room) return tell(link, listener, {}, 0, last_change_ + 1);
  const auto tell_one = [&](const Topic& topic, int64_t count) {
    tell(link, listener, topic, count, last_change_ + 1);
  };
  own_.for_each(tell_one);
  if (listener.is_in_shard) for_shard_.for_each(tell_one);
  if (listener.listens) host_.transmit(link, bytes_of({.type = Frame::Type::kComplete}));
}

void Inbound::tell(Link link, Accepted& listener, const Topic& topic, int64_t by, Ticket ticket) {
  if (!listener.listens || (topic.is_of_events() && !listener.process.is_numbered)) return;
  const uint64_t most_unconfirmed = kMostUnconfirmedChanges + listener.room / Subscriptions::kTopicCost;
  listener.listens = cost_for(listener) <= listener.room && listener.receipts.unconfirmed() < most_unconfirmed;
  listener.receipts.note_sent(ticket, now_);
  host_.transmit(link, bytes_of(listener.listens ? frame_of(topic, by) : Frame{.type = Frame::Type::kTooMany}));
}

void Inbound::change(const Topic& topic, int64_t by, Ticket ticket, bool is_for_shard) {
  last_change_ = ticket;
  if (!(is_for_shard ? for_shard_ : own_).change(topic, by)) return;
  for (auto& [link, listener] : links_) {
    if (!is_for_shard || listener.is_in_shard) tell(link, listener, topic, by, ticket);
  }
  for (Peer& peer : peers_ | std::views::values) {
    if (by > 0 && !peer.link && peer.unheard.from == kUnawaited) peer.unheard = {ticket, now_};
  }
}

bool Inbound::take_receipt(Link link, Accepted& from, const Frame& frame) {
  const Unheard unheard{from.receipts.first(), unheard_since(from)};
  if (from.receipts.is_overdue(now_)) from.answered_through = last_change_;
  if (!from.receipts.confirm(static_cast<uint64_t>(frame.number))) return false;
  from.was_overdue_at = from.receipts.first() <= from.answered_through ? unheard.since : Instant::max();
  from.is_written_off = false;
  if (peers_.at(from.process.node).link != link) return true;
  std::string_view fields = frame.name;
  const std::optional<Instant> last_skip = take_time(fields, now_);
  if (last_skip >= unheard.since) host_.close_subscribers({.source = from.process.node, .from_change = unheard.from});
  return last_skip.has_value();
}

// ---- results ----

bool Inbound::is_ready(Link link) const {
  const auto found = links_.find(link);
  return found != links_.end() && (!found->second.process.is_numbered || found->second.stream != 0);
}

bool Inbound::has_listeners() const {
  return std::ranges::any_of(links_ | std::views::values, &Accepted::listens);
}

bool Inbound::is_unlisted() const {
  return std::ranges::any_of(links_ | std::views::values, [](const Accepted& listener) {
    return listener.room != 0 && !listener.listens && !listener.is_written_off;
  });
}

bool Inbound::is_at_rest() const {
  const auto awaits_receipt = [](const Accepted& listener) { return listener.receipts.unconfirmed() != 0; };
  const auto has_timer = [](const Peer& peer) { return peer.debt || peer.away_since; };
  return !cut_off_since_ && std::ranges::none_of(links_ | std::views::values, awaits_receipt) &&
         std::ranges::none_of(peers_ | std::views::values, has_timer);
}

std::vector<Link> Inbound::overdue_links() const {
  std::vector<Link> links;
  for (const auto& [link, listener] : links_) {
    if (listener.receipts.is_overdue(now_)) links.push_back(link);
  }
  return links;
}

Ticket Inbound::confirmed() const {
  Ticket first = last_change_ + 1;
  for (const Accepted& listener : links_ | std::views::values) {
    if (!listener.receipts.is_overdue(now_)) first = std::min(first, listener.receipts.first());
  }
  return first - 1;
}

}  // namespace guccho::pubsub
