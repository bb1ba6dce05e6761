// The terms of pub/sub between nodes, and what it needs from the node.
#pragma once

#include <cstdint>
#include <string_view>

#include "node/base/time.h"
#include "node/base/types.h"
#include "node/pubsub/gap.h"
#include "node/pubsub/subscriptions.h"

namespace guccho::pubsub {

using Link = uint64_t;

// A node keeps its messages for a peer without a link for so long. Subscribers wait as long for messages that are owed.
inline constexpr Millis kLongestBreak{5000};

struct Message {
  enum class Kind : uint8_t {
    kPlain,
    kShard,
    kEvent,
    // The sender cannot vouch for some messages, so each node closes their subscribers.
    kLossOfChannel,
    kLossOfEvents,
    kLossOfAll,
  };
  Kind kind = Kind::kPlain;
  std::string_view channel = {};
  std::string_view text = {};

  bool is_loss() const { return kind >= Kind::kLossOfChannel; }
};

// For a message that is_loss().
inline Gap gap_of(const Message& loss, const NodeId& source) {
  using enum Gap::Scope;
  const bool has_channel = loss.kind == Message::Kind::kLossOfChannel;
  const Gap::Scope scope = has_channel ? kChannel : loss.kind == Message::Kind::kLossOfEvents ? kEvents : kRouterPorts;
  return {.scope = scope, .source = source, .channel = std::string(loss.channel)};
}

// The other end of a link.
struct Process {
  NodeId node;
  uint32_t incarnation = 0;  // 0 for Redis and Valkey
  bool is_numbered = true;   // false for them, and for release 0.5
};

// What this node's view says of another node.
struct Member {
  NodeId id;
  bool is_numbered = true;  // also while its version is unknown
  bool is_suspected = false;
  bool has_failed = false;
  bool owns_slots = false;
  bool is_in_shard = false;  // of this node
  friend bool operator==(const Member&, const Member&) = default;
};

// No call may reach the Exchange again.
class Host {
 public:
  virtual ~Host() = default;
  virtual void transmit(Link link, std::string_view bytes) = 0;
  virtual bool is_congested(Link link) const = 0;
  virtual bool leads_into_shard(Link link) const = 0;
  // This node's subscribers must get the message before any that is published after this call.
  virtual void deliver(const Process& from, const Message& message) = 0;
  // They must get no message that is delivered after this call.
  virtual void close_subscribers(const Gap& gap) = 0;
  // The count of the topic's subscribers at all other nodes has changed.
  virtual void count(const Topic& topic, int64_t by) = 0;
  // When the node last kept a message from the Exchange, since it knew no subscriber. Instant::min(): never.
  virtual Instant last_skip() const = 0;
};

}  // namespace guccho::pubsub
