// What arises at other nodes and the bus does not bring: changed keys for client-side caching, and the keyspace events
// and shard messages of Redis, Valkey and release 0.5. While clients of this worker's router port want some, the relay
// has a connection to each such member and subscribes there as they did here. It does so at replicas too, so that a
// handover leaves no gap. If a primary's connection breaks or refuses a request, the relay closes its subscribers.
#pragma once

#include <map>
#include <set>

#include "node/commands/host.h"
#include "node/runtime/router/links/upstreams.h"
#include "node/runtime/router/pubsub/remote_tracking.h"
#include "node/runtime/worker/notify/publish.h"

namespace guccho::runtime {

class Relay {
 public:
  struct Topic {
    std::optional<commands::SubscriptionKind> kind;  // nothing: the names of all keys that change
    std::string name;
    friend auto operator<=>(const Topic&, const Topic&) = default;
  };

  // The relay carries the topics while it lives.
  class Interest {
   public:
    Interest(Relay& relay, std::vector<Topic> topics);
    ~Interest();
    Interest(const Interest&) = delete;
    Interest& operator=(const Interest&) = delete;

   private:
    Relay& relay_;
    const std::vector<Topic> topics_;
  };

  struct Uses {
    ConnectionTable& connections;
    PubSub& pubsub;
    RemoteTracking& tracking;
  };
  // `on_round` is called when a round may have ended.
  Relay(WorkerState& worker, Upstreams& upstreams, const Uses& uses, std::function<void()> on_round)
      : worker_(worker), upstreams_(upstreams), uses_(uses), on_round_(std::move(on_round)) {}

  // What a client needs of the relay after this command.
  static std::vector<Topic> topics_of(const commands::CommandSpec& spec, std::span<const std::string_view> args);
  void subscription_changed(commands::SubscriptionKind kind, std::string_view name, bool added);

  // When a round has ended, all nodes that can be reached have the topics that were wanted at its beginning.
  uint64_t begin_round();
  bool has_ended(uint64_t round) const;
  // A subscription is answered although this round has not ended.
  void give_up(uint64_t round);
  // Begins a round with these nodes alone. A node's answer comes behind the invalidations of all writes that it has
  // acknowledged.
  uint64_t ping(std::span<const NodeId> nodes);
  // True also if the node cannot be reached.
  bool has_answered(const NodeId& id, uint64_t round) const;

  // Each tick: follows the view, and ends what nobody wants any more.
  void step();

 private:
  struct Source {
    std::unique_ptr<Lease> lease;
    std::set<Topic> topics;
    uint64_t answered_round = 0;
    uint64_t tracks_from_round = 0;
    Instant repeat_at = Instant::max();  // after the node has refused a request
    // Of messages:
    bool is_read = false;                    // the bus does not bring them
    bool was_primary = false;                // since its last answer
    std::optional<uint64_t> missed_through;  // it may not have sent some, until it answers a later round
    Instant closes_at{};                     // meanwhile, when subscribers are closed again
  };

  void count(const Topic& topic, bool added);
  bool takes_from(const cluster::NodeView& node, const Topic& topic) const;
  void update(const cluster::NodeView& node, Source& source, bool everything);
  void receive(const NodeId& node, std::string_view frame);
  void take_answer(const NodeId& id, uint64_t round);
  void note_gap(const NodeId& id, Source& source);
  void close_subscribers(const NodeId& id, Source& source);
  void close_shard_subscribers(const std::string& channel);

  WorkerState& worker_;
  Upstreams& upstreams_;
  const Uses uses_;
  const std::function<void()> on_round_;
  std::map<Topic, size_t> wanted_;  // by how many
  std::set<Topic> changed_;         // since the last round
  std::map<NodeId, Source> sources_;
  std::shared_ptr<const cluster::SlotTable> slots_;  // at the last round
  uint64_t round_ = 0;
  Instant next_check_{};
  bool tracks_ = false;
  Instant tracks_until_{};
};

}  // namespace guccho::runtime
