// Where a message goes, how long it is kept, and when its reply may leave.
#include "node/pubsub/outbound.h"

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

namespace guccho::pubsub {

// While this node stood still, a peer may have stopped waiting for it. That peer's changes are still in the socket.
void Outbound::set_time(Instant now) {
  if (now - now_ > kLongestTurn && !by_link_.empty()) doubt_until_ = now + kPatience;
  now_ = now;
}

Outbound::Peer& Outbound::peer_of(const NodeId& node) {
  auto found = peers_.find(node);
  if (found == peers_.end())
    found = peers_.emplace(node, Peer{.process = {node}, .away_since = now_, .stream = {.id = ++last_stream_}}).first;
  return found->second;
}

void Outbound::set_members(std::span<const Member> members, bool is_cut_off, const Limits& limits) {
  members_.assign(members.begin(), members.end());
  is_cut_off_ = is_cut_off;
  limits_ = limits;
  std::set<NodeId> numbered;
  for (const Member& member : members) {
    if (member.is_numbered) numbered.insert(member.id);
    if (member.is_numbered || peers_.contains(member.id)) peer_of(member.id).is_suspected = member.is_suspected;
  }
  for (auto entry = peers_.begin(); entry != peers_.end();) {
    const bool stays = entry->second.link || numbered.contains(entry->first);
    if (!stays) forget_subscriptions(entry->second);
    entry = stays ? std::next(entry) : peers_.erase(entry);
  }
}

// ---- links ----

void Outbound::open(Link link, const Process& process) {
  Peer& peer = peer_of(process.node);
  if (peer.link) by_link_.erase(*peer.link);
  const bool has_restarted = peer.process.incarnation != 0 && peer.process.incarnation != process.incarnation;
  bool has_gap = peer.is_given_up && host_.last_skip() >= peer.away_since + kLongestBreak;
  // The new process cannot know which frames the old one has delivered.
  if (has_restarted || !process.is_numbered) {
    has_gap |= peer.stream.receipts.unconfirmed() != 0;
    peer.stream = {.id = ++last_stream_};
  }
  if (has_gap && process.is_numbered) break_stream(peer);
  peer.process = process;
  peer.link = link;
  peer.is_given_up = false;
  by_link_[link] = &peer;
  forget_subscriptions(peer);
  peer.listening = {};
  listen(peer);
  peer.stream.backlog.rewind();
  review(peer);
}

void Outbound::close(Link link) {
  const auto closed = by_link_.extract(link);
  if (!closed) return;
  Peer& peer = *closed.mapped();
  peer.link.reset();
  peer.away_since = now_;
  peer.listening.is_complete = false;
  if (peer.process.is_numbered) return;
  forget_subscriptions(peer);
  peers_.erase(NodeId(peer.process.node));
}

// ---- the peers' subscriptions ----

void Outbound::listen(Peer& peer) {
  peer.listening.again_at.reset();
  peer.listening.room = limits_.subscriptions;
  host_.transmit(*peer.link,
                 bytes_of({.type = Frame::Type::kListen, .number = static_cast<int64_t>(limits_.subscriptions)}));
}

void Outbound::forget_subscriptions(Peer& peer) {
  peer.listening.is_complete = false;
  std::exchange(peer.listening.subscriptions, {}).for_each([this](const Topic& topic, int64_t count) {
    host_.count(topic, -count);
  });
}

bool Outbound::receive(Link link, const Frame& frame) {
  Peer& peer = *by_link_.at(link);
  Listening& listening = peer.listening;
  if (frame.type == Frame::Type::kReceipt) {
    if (!peer.stream.receipts.confirm(static_cast<uint64_t>(frame.number))) return false;
    peer.stream.backlog.confirm(static_cast<uint64_t>(frame.number));
    return true;
  }
  if (frame.type == Frame::Type::kComplete) {
    listening.is_complete = true;
    listening.are_too_many = false;
    return true;
  }
  ++listening.received;
  if (frame.type == Frame::Type::kTooMany) {
    forget_subscriptions(peer);
    listening.are_too_many = true;
    listening.again_at = now_ + kListenPause;
    return true;
  }
  const std::optional<Topic> topic = topic_in(frame);
  if (!topic || !listening.subscriptions.change(*topic, frame.number)) return false;
  host_.count(*topic, frame.number);
  return listening.subscriptions.cost() <= listening.room;
}

std::string Outbound::age_of_skip(const Peer& peer) const {
  return print_age(std::max(peer.stream.last_skip, host_.last_skip()), now_);
}

void Outbound::send_receipt(Link link) {
  Peer& peer = *by_link_.at(link);
  const uint64_t received = peer.listening.received;
  if (std::exchange(peer.listening.receipted, received) == received) return;
  host_.transmit(link, bytes_of({Frame::Type::kReceipt, static_cast<int64_t>(received), age_of_skip(peer)}));
}

// ---- streams ----

void Outbound::append(Peer& peer, Backlog::Bytes frame, Ticket ticket) {
  peer.stream.receipts.note_sent(ticket, now_);
  if (!peer.process.is_numbered) return host_.transmit(*peer.link, *frame);
  if (!peer.is_awaited && now_ >= peer.lapse_until) peer.uncovered = std::min(peer.uncovered, ticket);
  peer.stream.backlog.append(std::move(frame));
  send_backlog(peer);
  peer.stream.backlog.trim(peer.is_given_up ? 0 : limits_.backlog);
}

void Outbound::append(Peer& peer, const Frame& frame, Ticket ticket) {
  append(peer, std::make_shared<const std::string>(bytes_of(frame)), ticket);
}

// Leaves a number out, so that the peer finds a gap.
void Outbound::break_stream(Peer& peer) {
  peer.stream.receipts.note_sent(kUnawaited, now_);
  peer.stream.backlog.append(std::make_shared<const std::string>());
  peer.stream.backlog.trim(0);
}

// The publishers slow down for a peer that reads, so only a silent one needs the backlog as a queue.
void Outbound::send_backlog(Peer& peer) {
  if (!peer.link || !peer.process.is_numbered) return;
  Backlog& backlog = peer.stream.backlog;
  while (is_responsive(peer) || !host_.is_congested(*peer.link)) {
    if (backlog.needs_start()) {
      const std::string fields = print_number(peer.stream.id) + age_of_skip(peer);
      host_.transmit(*peer.link, bytes_of({Frame::Type::kStream, static_cast<int64_t>(backlog.start()), fields}));
    }
    const std::string* frame = backlog.take_unsent();
    if (frame == nullptr) return;
    host_.transmit(*peer.link, *frame);
  }
}

bool Outbound::wants(const Peer& peer, const Message& message, const std::string& digest) const {
  if (!peer.process.is_numbered) {
    // Its routers fetch events and the messages of shard channels through their relays.
    if (message.kind > Message::Kind::kShard || (peer.is_suspected && host_.is_congested(*peer.link))) return false;
    if (message.kind == Message::Kind::kShard) return host_.leads_into_shard(*peer.link);
  }
  if (message.is_loss() || is_in_doubt() || !peer.listening.is_complete) return true;
  const Subscriptions& subscriptions = peer.listening.subscriptions;
  if (message.kind == Message::Kind::kShard) return subscriptions.has({Topic::Kind::kShardChannel, digest});
  const bool is_event = message.kind == Message::Kind::kEvent;
  return subscriptions.has({is_event ? Topic::Kind::kEventChannel : Topic::Kind::kChannel, digest}) ||
         subscriptions.matches(is_event ? Topic::Kind::kEventPattern : Topic::Kind::kPattern, message.channel);
}

size_t Outbound::publish(const Message& message, Ticket ticket) {
  last_message_ = ticket;
  const std::string digest = digest_of(message.channel);
  Backlog::Bytes bytes;
  size_t sent = 0;
  for (Peer& peer : peers_ | std::views::values) {
    if (!wants(peer, message, digest)) {
      peer.stream.last_skip = now_;
      continue;
    }
    if (!bytes) bytes = std::make_shared<const std::string>(bytes_of(frame_of(message)));
    // An event needs no lapse. Its subscribers are closed if this node ends, or stays away.
    const bool is_awaited = message.kind != Message::Kind::kEvent || peer.is_awaited;
    append(peer, bytes, is_awaited ? ticket : kUnawaited);
    sent += peer.link ? 1U : 0U;
  }
  return sent;
}

// ---- lapses ----

// A link is usually replaced within a round trip. A wait for that keeps the order of messages from different nodes.
bool Outbound::is_responsive(const Peer& peer) const {
  return !peer.is_suspected && !peer.stream.receipts.is_overdue(now_) &&
         (peer.link || peer.listening.subscriptions.cost() != 0);
}

// A node that reaches nobody must not take the silence of all others for their death.
bool Outbound::may_lapse() const {
  const auto is_silent = [this](const Member& member) {
    const auto peer = peers_.find(member.id);
    return member.is_suspected || (peer != peers_.end() && !(peer->second.is_awaited && peer->second.link));
  };
  const auto silent = std::ranges::count_if(members_, is_silent);
  return !is_cut_off_ &&
         (2 * silent <= std::ssize(members_) + 1 || silent == std::ranges::count_if(members_, &Member::is_suspected));
}

// The frames get the first ticket that relies on them. So a witness that turns out to be silent needs a lapse too.
void Outbound::announce_lapse() {
  Ticket first = kUnawaited;
  for (const Peer& peer : peers_ | std::views::values) first = std::min(first, peer.uncovered);
  if (first == kUnawaited || !may_lapse()) return;
  ++last_lapse_;
  std::string creditors;
  for (auto& [node, peer] : peers_) {
    if (std::exchange(peer.uncovered, kUnawaited) == kUnawaited) continue;
    creditors += node.view();
    peer.lapse = last_lapse_;
    peer.lapse_until = now_ + kPatience;
  }
  const auto frame = std::make_shared<const std::string>(bytes_of({Frame::Type::kLapse, last_lapse_, creditors}));
  for (Peer& peer : peers_ | std::views::values) {
    if (peer.is_awaited && peer.link && peer.process.is_numbered) append(peer, frame, first);
  }
}

void Outbound::tell_debt(const NodeId& creditor, const Process& debtor, int64_t lapse) {
  const auto peer = peers_.find(creditor);
  if (peer == peers_.end() || !peer->second.process.is_numbered) return;
  append(peer->second, {Frame::Type::kOwed, lapse, debtor.node.str() + print_number(debtor.incarnation)}, kUnawaited);
}

void Outbound::review(Peer& peer) {
  if (!peer.link && now_ - peer.away_since >= kLongestBreak && !std::exchange(peer.is_given_up, true))
    peer.stream.backlog.trim(0);
  if (!peer.link && (peer.is_suspected || peer.is_given_up)) forget_subscriptions(peer);
  if (peer.link && now_ >= peer.listening.again_at.value_or(Instant::max())) listen(peer);
  if (const bool is_awaited = is_responsive(peer); std::exchange(peer.is_awaited, is_awaited) != is_awaited) {
    peer.uncovered = is_awaited ? kUnawaited : peer.stream.receipts.first();
    peer.lapse_until = {};
  }
  if (!peer.process.is_numbered) {
    peer.uncovered = kUnawaited;
    peer.lapse = 0;
  }
  if (peer.is_awaited && peer.lapse != 0)
    append(peer, {Frame::Type::kSettled, std::exchange(peer.lapse, 0)}, kUnawaited);
  send_backlog(peer);
}

void Outbound::review() {
  for (Peer& peer : peers_ | std::views::values) review(peer);
  announce_lapse();
}

// ---- results ----

bool Outbound::is_informed() const {
  return !is_in_doubt() &&
         std::ranges::all_of(by_link_, [](const auto& link) { return link.second->listening.is_complete; });
}

bool Outbound::has_unlisted_peer() const {
  return std::ranges::any_of(by_link_, [](const auto& link) { return link.second->listening.are_too_many; });
}

bool Outbound::may_skip_events() const {
  return !is_in_doubt() && std::ranges::all_of(peers_ | std::views::values, [](const Peer& peer) {
    return peer.listening.is_complete || peer.is_given_up || !peer.process.is_numbered;
  });
}

bool Outbound::lacks_links() const {
  return by_link_.size() != peers_.size();
}

bool Outbound::is_at_rest() const {
  return !is_in_doubt() && std::ranges::all_of(peers_ | std::views::values, [](const Peer& peer) {
    return peer.listening.is_complete && peer.stream.receipts.unconfirmed() == 0;
  });
}

bool Outbound::is_set_aside(Link link) const {
  const auto found = by_link_.find(link);
  return found != by_link_.end() && found->second->process.is_numbered && !is_responsive(*found->second);
}

std::vector<Link> Outbound::overdue_links() const {
  std::vector<Link> links;
  for (const auto& [link, peer] : by_link_) {
    if (peer->stream.receipts.is_overdue(now_)) links.push_back(link);
  }
  return links;
}

Ticket Outbound::confirmed() const {
  Ticket first = last_message_ + 1;
  for (const Peer& peer : peers_ | std::views::values)
    first = std::min(first, peer.is_awaited ? peer.stream.receipts.first() : peer.uncovered);
  return first - 1;
}

}  // namespace guccho::pubsub
