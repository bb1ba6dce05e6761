// Exchanges that are connected by byte streams. The test controls the delivery, the faults and the time.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "node/pubsub/exchange.h"

namespace guccho::pubsub {

inline constexpr size_t kNodes = 5;
inline constexpr Limits kLimits{.subscriptions = 8 * Subscriptions::kTopicCost, .backlog = 2000};

inline NodeId id_of(size_t node) {
  return *NodeId::parse(std::string(NodeId::kLength, static_cast<char>('1' + node)));
}

inline Topic channel(const std::string& name) {
  return {Topic::Kind::kChannel, digest_of(name)};
}

struct Subscriber {
  std::string channel;
  Ticket ticket = 0;
  bool is_closed = false;
  std::vector<std::string> got = {};
};

// One process, with the part of its workers and clients.
struct Node : Host {
  explicit Node(const Process& its_process) : process(its_process) {}

  void transmit(Link link, std::string_view bytes) override {
    unread[link].append(bytes);
    sent_bytes += bytes.size();
  }
  bool is_congested(Link /*link*/) const override { return is_stuffed; }
  bool leads_into_shard(Link /*link*/) const override { return false; }
  void deliver(const Process& /*from*/, const Message& message) override {
    delivered.emplace_back(message.text);
    for (Subscriber& s : subscribers) {
      if (!s.is_closed && s.channel == message.channel) s.got.emplace_back(message.text);
    }
  }
  void close_subscribers(const Gap& gap) override {
    gaps.push_back(gap.scope);
    for (Subscriber& s : subscribers) s.is_closed |= gap.scope != Gap::Scope::kEvents && s.ticket >= gap.from_change;
  }
  void count(const Topic& topic, int64_t by) override { remote[topic.name] += by; }
  Instant last_skip() const override { return skipped_at; }

  // Returns 0 if no reply has to wait.
  Ticket publish(const std::string& name, const std::string& text, Message::Kind kind = Message::Kind::kPlain) {
    if (has_workers && exchange.outbound.is_informed() && !exchange.outbound.lacks_links() &&
        remote[digest_of(name)] == 0) {
      skipped_at = exchange.now();
      return 0;
    }
    exchange.outbound.publish({kind, name, text}, ++messages);
    return messages;
  }
  Ticket change(const Topic& topic, int64_t by, bool is_for_shard = false) {
    exchange.inbound.change(topic, by, ++changes, is_for_shard);
    return changes;
  }
  Subscriber& subscribe(const std::string& name) { return subscribers.emplace_back(name, change(channel(name), 1)); }
  bool has_confirmed(Ticket message) {
    exchange.review();
    return exchange.outbound.confirmed() >= message;
  }

  const Process process;
  Exchange exchange{*this};
  std::map<Link, bus::Framer> unread;  // by the other end
  std::list<Subscriber> subscribers;
  std::vector<std::string> delivered;
  std::vector<Gap::Scope> gaps;
  std::map<std::string, int64_t> remote;
  size_t sent_bytes = 0;
  Ticket messages = 0;
  Ticket changes = 0;
  Instant skipped_at = Instant::min();
  bool has_workers = false;  // which skip messages
  bool is_stuffed = false;
  bool is_dead = false;
  bool owns_slots = false;
};

class Network {
 public:
  Network() {
    for (size_t i = 0; i < kNodes; ++i) start(i);
    step();
  }

  Node& operator[](size_t node) { return *nodes_.at(node); }
  Instant now() const { return now_; }
  // Both ends know a link by this number.
  Link link(size_t from, size_t to) const { return links_.at({from, to}); }

  void start(size_t node, bool is_numbered = true) {
    nodes_.at(node) = std::make_unique<Node>(Process{id_of(node), ++incarnations_, is_numbered});
    nodes_.at(node)->exchange.set_time(now_);
  }
  void kill(size_t node) {
    (*this)[node].is_dead = true;
    for (size_t other = 0; other < kNodes; ++other) {
      reset(node, other);
      reset(other, node);
    }
  }
  // The link loses what is on its way. The next step replaces it.
  void reset(size_t from, size_t to) {
    const auto gone = links_.extract({from, to});
    if (!gone) return;
    for (const size_t end : {from, to}) {
      (*this)[end].exchange.close(gone.mapped());
      (*this)[end].unread.erase(gone.mapped());
    }
  }
  // After `timeout`, the two suspect each other and give their links up.
  void cut(size_t a, size_t b, Millis timeout = kPatience) { cuts_.try_emplace(std::minmax(a, b), now_ + timeout); }
  void isolate(size_t node) {
    for (size_t other = 0; other < kNodes; ++other) cut(node, other);
  }
  void mend() { cuts_.clear(); }

  // Returns whether a frame of the sender has passed on that link.
  bool pass_one(size_t from, size_t to, size_t sender) {
    if (!links_.contains({from, to}) || cuts_.contains(std::minmax(from, to))) return false;
    const std::string_view bytes = (*this)[sender].unread[link(from, to)].next().value();
    if (bytes.empty()) return false;
    Exchange& receiver = (*this)[sender == from ? to : from].exchange;
    EXPECT_TRUE(receiver.receive(link(from, to), bus::decode_light(bytes).value()));
    receiver.send_receipt(link(from, to));
    receiver.review();
    return true;
  }
  void settle() {
    for (bool again = true; std::exchange(again, false);) {
      for (const auto& [ends, number] : links_)
        again |= pass_one(ends.first, ends.second, ends.first) || pass_one(ends.first, ends.second, ends.second);
    }
  }
  // Does what the cluster core would do, and passes no frame.
  void step(Millis time = Millis(0)) {
    now_ += time;
    for (size_t node = 0; node < kNodes; ++node) show_members(node);
    for (size_t from = 0; from < kNodes; ++from) {
      for (size_t to = 0; to < kNodes; ++to) {
        if (suspects(from, to)) reset(from, to);
        if (from != to && !is_down(from, to) && !links_.contains({from, to})) connect(from, to);
      }
    }
    for (const auto& node : nodes_) node->exchange.review();
  }
  void run(Millis time) {
    for (const Instant end = now_ + time; now_ < end;) {
      step(Millis(100));
      settle();
    }
  }

 private:
  bool is_down(size_t a, size_t b) {
    return (*this)[a].is_dead || (*this)[b].is_dead || cuts_.contains(std::minmax(a, b));
  }
  bool suspects(size_t a, size_t b) {
    const auto cut = cuts_.find(std::minmax(a, b));
    return (*this)[b].is_dead || (cut != cuts_.end() && now_ >= cut->second);
  }
  void show_members(size_t node) {
    std::vector<Member> members;
    for (size_t i = 0; i < kNodes; ++i) {
      const Node& peer = (*this)[i];
      if (i != node)
        members.push_back(
            {id_of(i), peer.process.is_numbered, suspects(node, i), peer.is_dead, peer.owns_slots, i / 2 == node / 2});
    }
    const auto suspected = static_cast<size_t>(std::ranges::count_if(members, &Member::is_suspected));
    (*this)[node].exchange.set_time(now_);
    (*this)[node].exchange.set_members(members, 2 * suspected >= kNodes, kLimits);
  }
  // Each end of a link with an older node takes the other for an older one.
  void connect(size_t from, size_t to) {
    Process sender = (*this)[from].process;
    Process receiver = (*this)[to].process;
    sender.is_numbered = receiver.is_numbered = sender.is_numbered && receiver.is_numbered;
    links_[{from, to}] = ++last_link_;
    (*this)[to].exchange.inbound.hear(last_link_, sender, (*this)[from].owns_slots);
    (*this)[from].exchange.outbound.open(last_link_, receiver);
  }

  std::array<std::unique_ptr<Node>, kNodes> nodes_;
  std::map<std::pair<size_t, size_t>, Link> links_;
  std::map<std::pair<size_t, size_t>, Instant> cuts_;
  Instant now_{};
  uint32_t incarnations_ = 0;
  Link last_link_ = 0;
};

}  // namespace guccho::pubsub
