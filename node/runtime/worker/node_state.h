// The state that the workers share with each other and with the node's other threads. Any thread, unless a member's own
// header says otherwise.
#pragma once

#include <atomic>
#include <memory>
#include <shared_mutex>
#include <utility>

#include "node/commands/intake.h"
#include "node/commands/server/command_log.h"
#include "node/config/config.h"
#include "node/hotkeys/hot_keys.h"
#include "node/net/tls.h"
#include "node/oplog/log_history.h"
#include "node/oplog/replication_log.h"
#include "node/replication/dialect.h"
#include "node/replication/member_gate.h"
#include "node/replication/shared_outcomes.h"
#include "node/runtime/exclusive.h"
#include "node/runtime/huge_pages.h"
#include "node/runtime/memory_keeper.h"
#include "node/runtime/state/bus_outbox.h"
#include "node/runtime/state/client_count.h"
#include "node/runtime/state/fence.h"
#include "node/runtime/state/latency_log.h"
#include "node/runtime/state/pauses.h"
#include "node/runtime/state/routes.h"
#include "node/runtime/state/shared_locks.h"
#include "node/runtime/state/shared_settings.h"
#include "node/runtime/state/shutdown_state.h"
#include "node/runtime/state/slot_hold.h"
#include "node/runtime/state/user_registry.h"
#include "node/runtime/worker/channels.h"
#include "node/runtime/worker/core/partition_locks.h"
#include "node/runtime/worker/core/pubsub.h"
#include "node/runtime/worker/host.h"
#include "node/runtime/worker/node_search.h"
#include "node/runtime/worker/replica_gate.h"
#include "node/runtime/worker/workers.h"
#include "node/scripting/catalog.h"
#include "node/scripting/running.h"
#include "node/scripting/script_cache.h"

namespace guccho::runtime {

class WorkerState;

class NodeState {
 public:
  // Workers::create() makes the workers, once the host is whole.
  NodeState(const config::Config& config, WorkerHost& host);

  std::shared_ptr<const config::Config> config() const { return config_.load(); }
  void set_config(std::shared_ptr<const config::Config> config) { config_.store(std::move(config)); }
  std::shared_ptr<const net::TlsContexts> tls() const { return tls_.load(); }
  void set_tls(std::shared_ptr<const net::TlsContexts> contexts) { tls_.store(std::move(contexts)); }
  // Clients are answered LOADING.
  bool loading() const { return loading_.load(std::memory_order_relaxed); }
  void set_loading(bool loading) { loading_.store(loading); }
  // The view that tools see.
  std::shared_ptr<const cluster::View> view() const;

  // Whether min-replicas-to-write refuses writes.
  bool lacks_replicas(const config::Config& config) const {
    if (!config.counts_good_replicas()) return false;
    return (member_gate.is_active() ? member_gate.members() : host.good_replicas()) < config.min_replicas_to_write;
  }
  // Whether some writes wait: for a pause, or for a move of slots from this node.
  bool holds_writes(UnixMillis now) const {
    return pauses.holds(now, true) || (slot_hold.holds(now, true) && slot_hold.is_at_source());
  }
  // Whether keys may expire or be evicted now.
  bool may_drop_keys(UnixMillis now) const { return !pauses.holds(now, true) && !intake.is_marked(); }
  // The slots that transactions over several primaries hold.
  SlotSet locked_slots();
  // Whether another primary may still need this shard's decision. If so, the router asks them all.
  bool may_be_asked_to_decide();
  // With the partitions of its keys, or inside the exclusive section. Its effects are dropped.
  void undo(Tentative& tentative);
  // Inside the exclusive section: undoes the writes of all locks, and ends those that are not prepared.
  void undo_all_tentative();
  // Likewise, before all data goes. It also forgets prepares and decisions.
  void forget_transactions();
  // Before the routes are published: the view's rule for replies, and its role for the outcomes of forwarded writes.
  void take_role(const cluster::View& view, const routing::RouteTable& fresh);
  // On that worker's thread, or inside the exclusive section: after the slots have changed, or the first link was
  // numbered.
  void log_summary(WorkerState& worker);
  // A primary's new config epoch enters its log before the next write. log_epoch() needs the exclusive section.
  bool is_epoch_record_due(const cluster::View& view) const;
  void log_epoch(const cluster::View& view);
  // How often this node has become a primary.
  uint64_t term() const { return term_.load(); }
  // Raises the fence if the control thread is so late that peers may suspect this node, or if the lease has ended.
  void notice_absence();
  // Whether some script was undone for a busy partition: only then are scripts looked up before they run.
  bool has_far_scripts() const { return far_scripts_.load(std::memory_order_relaxed); }
  void note_far_script() { far_scripts_.store(true, std::memory_order_relaxed); }

  WorkerHost& host;
  const bool may_be_lone;  // the node started without `cluster-enabled yes`
  Pauses pauses;
  SlotHold slot_hold;
  SharedLocks locks;
  commands::Intake intake;
  NodeSearch search{*this};
  Fence fence;
  BusOutbox bus_outbox;
  ShutdownState shutdown;
  Routes routes;
  UserRegistry users;
  SharedSettings shared_settings;
  ClientCount clients;
  LatencyLog latency;
  commands::CommandLogs command_logs;
  hotkeys::HotKeys hot_keys;
  SubscriptionDirectory directory;
  SubscriptionDirectory relay_directory;  // the subscriptions of other nodes' routers, which count as no subscribers
  // The subscribers of all other nodes, as those of one worker. A channel's name is its digest
  // (pubsub/subscriptions.h).
  SubscriptionDirectory remote_directory{1};
  SubscriptionDirectory remote_event_directory{1};  // those of them who get this node's keyspace events
  Channels channels{*this};
  oplog::ReplicationLog log;
  oplog::LogHistory log_history{log};
  replication::LogDialect log_dialect;
  ReplicaGate replica_gate{*this};
  replication::MemberGate member_gate;
  replication::SharedOutcomes outcomes;
  scripting::ScriptCache scripts;
  scripting::Catalog functions;
  scripting::BusyScripts busy_scripts;
  // While a script takes long, turns within its turn share this lock (nested_turn.h). The script takes it alone to
  // touch other workers' data.
  std::shared_mutex nested_turns;
  HugePages huge_pages;
  MemoryKeeper memory_keeper{*this};
  ExclusiveSection exclusive;
  PartitionLocks partition_locks;
  Workers workers;

 private:
  std::atomic<std::shared_ptr<const config::Config>> config_;
  std::atomic<std::shared_ptr<const net::TlsContexts>> tls_;
  std::atomic<bool> loading_{true};
  std::atomic<bool> far_scripts_{false};
  std::atomic<uint64_t> term_{0};
  // For take_role().
  bool leads_ = false;
  decltype(cluster::MemberRule::losses) slot_losses_ = 0;
};

// The users that `requirepass` alone gives.
acl::Users default_users(const config::Config& config);

}  // namespace guccho::runtime
