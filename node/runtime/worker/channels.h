// Subscriptions, client-side caching and monitors across all workers, as commands and the cluster bus reach them.
#pragma once

#include <atomic>
#include <string>
#include <string_view>
#include <vector>

#include "node/commands/host.h"
#include "node/pubsub/host.h"
#include "node/runtime/worker/core/pubsub.h"

namespace guccho::runtime {

class NodeState;

class Channels final : public commands::MessagesHost {
 public:
  explicit Channels(NodeState& node);

  void subscribed(commands::Session& session, commands::SubscriptionKind kind, std::string_view name) override;
  void unsubscribed(commands::Session& session, commands::SubscriptionKind kind, std::string_view name) override;
  std::vector<std::string> channels(bool sharded) override;
  uint64_t subscribers(bool sharded, std::string_view channel) override;
  uint64_t patterns() override;
  std::vector<std::string> pattern_names() override;
  uint64_t receivers(std::string_view channel) override;
  void start_tracking(commands::Session& session) override;
  void stop_tracking(commands::Session& session) override;
  void pass_invalidation(uint64_t client_id, std::optional<std::vector<std::string>> keys,
                         commands::Deferred reply_to) override;
  void start_monitor(commands::Session& session) override;
  void stop_monitor(commands::Session& session) override;

  bool has_monitors() const { return monitors_.load(std::memory_order_relaxed) > 0; }
  void feed_monitors(const std::string& line);
  // The control thread. `is_numbered`: no relay takes the shard messages of its sender.
  void deliver_from_cluster(const pubsub::Message& message, bool is_numbered);
  void close_subscribers(const pubsub::Gap& gap);

 private:
  NodeState& node_;
  DirectoryReader subscribers_;  // the control thread's
  std::atomic<int> monitors_{0};
};

}  // namespace guccho::runtime
