// Pub/sub on one worker: its connections' subscriptions, publishing, and keyspace events.
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "node/base/relaxed.h"
#include "node/commands/host.h"
#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/connection/forwarder.h"
#include "node/runtime/worker/core/pubsub.h"
#include "node/runtime/worker/core/worker_message.h"
#include "node/runtime/worker/core/worker_state.h"

namespace guccho::runtime {

class PubSub {
 public:
  struct Uses {
    ConnectionTable& connections;
    const ForwarderPtr& router;
  };
  PubSub(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // ---- subscribing ----
  // As in commands::MessagesHost.
  void subscribed(Connection& c, commands::SubscriptionKind kind, std::string_view name);
  void unsubscribed(Connection& c, commands::SubscriptionKind kind, std::string_view name);
  // Ends some of the subscriptions of a closed connection. True once it has none.
  bool leave_channels(Connection& c);
  // The routes have changed.
  void drop_foreign_shard_channels();
  void close_subscribers();
  void close_subscribers(const pubsub::Gap& gap);
  // Any thread.
  uint64_t subscription_bytes() const { return bytes_.get(); }

  // ---- publishing ----
  enum class Scope : uint8_t {
    kNode,     // as in Redis Cluster, the reply counts this node's receivers
    kCluster,  // it counts those of all nodes
  };
  uint64_t publish(Scope scope, bool sharded, std::string_view channel, std::string_view message);
  uint64_t count_receivers(Scope scope, bool sharded, std::string_view channel);
  void notify_key_event(uint32_t event_class, std::string_view event, std::string_view key);

  // ---- delivering ----
  // The messages of other threads that were taken out of the mailbox.
  PublishedMessages& collected() { return collected_; }
  void deliver_collected() {
    if (!collected_.empty()) deliver_all(collected_);
  }
  // A message of another node, to the subscribers of `name` on the router port.
  void deliver_relayed(commands::SubscriptionKind kind, std::string_view name, std::string_view channel,
                       std::string_view message);
  // Messages to this worker's own subscribers wait for the end of the command, transaction or script.
  bool has_own_messages() const { return !own_messages_.empty(); }
  void deliver_own_messages();

 private:
  // To the subscribers of this node only; returns how many.
  uint64_t publish_here(PublishedMessage::Origin origin, bool sharded, std::string_view channel,
                        std::string_view message);
  uint64_t count_elsewhere(bool sharded, std::string_view channel);
  bool has_older_shard_peers() const;
  void publish_event(std::string_view channel, std::string_view message);
  void close(Connection& subscriber);
  void change(Connection& c, commands::SubscriptionKind kind, std::string_view name, int64_t by);
  void deliver_all(PublishedMessages& messages);
  void deliver(const PublishedMessage& message);

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
  LocalSubscriptions subscriptions_;
  Relaxed<uint64_t> bytes_;
  PublishedMessages own_messages_;    // of the running unit, to our own subscribers
  bool shares_own_messages_ = false;  // another worker gets one of them too
  PublishedMessages collected_;
  DirectoryReader subscribers_{node_.directory};
  DirectoryReader relays_{node_.relay_directory};
  DirectoryReader remote_{node_.remote_directory};
  DirectoryReader remote_events_{node_.remote_event_directory};
  std::vector<uint16_t> receivers_;  // scratch
};

}  // namespace guccho::runtime
