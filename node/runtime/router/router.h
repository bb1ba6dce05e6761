// The router port of one worker: it makes the cluster look like one server. A command takes one of three ways
// (choice.h): this node serves it as on the cluster port, it goes into a lane (lanes.h), or it becomes a job (job.h). A
// job on keys of several primaries runs in a span (span.h). Pipelined commands wait for their turn first (pipelines.h).
//
// Replies come in the order sent. A command that was not executed waits up to router-max-wait for a node that serves
// it. The outcome of a write whose reply was lost with the connection is inquired (inquiries.h). A read is sent again.
//
// Rights are those that the client has at this node when its command leaves or runs. What checks rights while it runs
// takes them along (proxy_exec.h).
#pragma once

#include "node/runtime/router/choice.h"
#include "node/runtime/router/commit/lock_recovery.h"
#include "node/runtime/router/fanout/port_directory.h"
#include "node/runtime/router/fanout/procedures.h"
#include "node/runtime/router/fanout/script_copier.h"
#include "node/runtime/router/fanout/settings_copier.h"
#include "node/runtime/router/forwarding/pipelines.h"
#include "node/runtime/router/pubsub/procedures.h"
#include "node/runtime/router/pubsub/remote_redirects.h"
#include "node/runtime/router/search/cluster_catalog.h"
#include "node/runtime/router/transactions/coordinator.h"
#include "node/runtime/router/transactions/procedures.h"
#include "node/runtime/worker/connection/forwarder.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {

class Router final : public Forwarder {
 public:
  explicit Router(Worker& worker);

  // ---- Forwarder ----
  Way choose(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args, Target& target,
             bool queueing) override;
  bool may_join(const Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args,
                const Target& target) const override;
  void take(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args,
            const Target& target) override;
  void take_exec(Connection& c, std::unique_ptr<ExecJob> job, const Target& target, bool watches_elsewhere) override;
  Way take_plain(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args,
                 Slot slot) override;
  void take_back(uint64_t client, uint64_t sequence, std::string_view request) override;
  void subscription_changed(commands::SubscriptionKind kind, std::string_view name, bool added) override {
    relay_.subscription_changed(kind, name, added);
  }
  std::optional<uint64_t> receivers_asked(uint64_t client, std::string_view channel) const override;
  void redirect_invalidation(const Connection& c, std::span<const std::string> keys) override;
  bool unblock(uint64_t client, bool with_error) override;
  bool blocks(uint64_t client) const override;
  size_t blocked_count() const override { return jobs_.blocked_count(); }
  size_t forwarded_blocked_count() const override { return jobs_.forwarded_blocked_count(); }
  void client_closed(uint64_t client) override;
  void client_gone(uint64_t client) override;
  void rights_changed(const Connection& c) override;
  void send_away(uint64_t client) override;
  void flush() override;
  bool active() const override {
    return !lanes_.empty() || !pipelines_.empty() || jobs_.has_sleepers() || !upstreams_.inquiries().empty() || lock_recovery_.is_urgent() ||
           coordinator_.scheduler.has_queues();
  }
  bool has_delayed_messages() const override { return upstreams_.has_delays(); }
  void step() override;
  bool may_span() const override { return may_span_primaries(worker_); }

 private:
  class Facts;

  // Empty for JobKind::kNone.
  Procedure procedure_of(JobKind job, const commands::CommandSpec& spec);
  Way run_choice(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args,
                 RouteChoice::Kind kind, Target& target);
  Way prepare(Connection& c, const Procedure& procedure, const commands::CommandSpec& spec,
              std::span<const std::string_view> args, Slot slot);
  std::optional<Way> choose_replica(Connection& c, const commands::CommandSpec& spec,
                                    std::span<const std::string_view> args, Target& target);
  bool has_room_for_job() const { return jobs_.has_room(coordinator_.scheduler.size()); }
  bool holds_for_room(Connection& c, const commands::CommandSpec& spec);
  bool release_for_room();
  bool keeps_order(const Connection& c, const commands::CommandSpec& spec) const;
  Way enter_lane(Connection& c, const commands::CommandSpec& spec, std::optional<Slot> slot);
  void send(Connection& c, uint64_t sequence, const commands::CommandSpec& spec, std::span<const std::string_view> args,
            Slot slot, const Lanes::Extras& extras);
  void tell_sentinel_clients(const cluster::View& view);
  void forward(Connection& c, uint64_t sequence, const commands::CommandSpec& spec,
               std::span<const std::string_view> args, const Target& target, bool reads_count);
  void begin_gathering(Connection& c);
  Job& start(const Procedure& procedure, Connection& c, uint64_t sequence, const commands::CommandSpec& spec,
             std::span<const std::string_view> args, Slot slot);
  void start_exec(const Procedure& procedure, Connection& c, uint64_t sequence, std::unique_ptr<ExecJob> exec,
                  const Target& target, bool reads_count);

  Worker& worker_;
  // The parts, from the lowest layer up. None of them knows this class or the worker's.
  // links/
  Upstreams upstreams_{worker_, {worker_.memory_gate(), worker_.clients()}};
  // forwarding/
  ReplicaReads replica_reads_{worker_, upstreams_};
  Lanes lanes_;
  Pipelines pipelines_;
  // fanout/
  ScriptCopier script_copier_{upstreams_, jobs_};
  SettingsCopier settings_copier_{jobs_};
  PortDirectory ports_{worker_, worker_.connections(), jobs_};
  procedures::CountedReceivers receivers_;
  // commit/ and transactions/
  LockRecovery lock_recovery_{worker_, {worker_.owner_steps(), jobs_}};
  Coordinator coordinator_;
  // pubsub/
  RemoteTracking tracking_{worker_, {worker_.script_inspector(), worker_.locator(), worker_.connections(), worker_.tracker()}};
  Relay relay_{worker_, upstreams_, {worker_.connections(), worker_.pubsub(), tracking_}, [this] { jobs_.wake_sleepers(); }};
  RemoteRedirects redirects_{jobs_};
  // search/
  ClusterCatalog catalog_;
  // The jobs use all other parts, so they end first.
  Jobs jobs_;

  std::deque<uint64_t> without_room_;  // clients whose next command needs a job, in the order of arrival
  uint64_t has_room_for_ = 0;          // the one that is being released
  Upstream* chosen_replica_ = nullptr;  // by choose(), for take()
  config::ReadFrom seen_read_from_ = config::ReadFrom::kPrimary;
  uint64_t seen_view_ = 0;
  size_t known_nodes_ = 0;                           // in that view
  std::vector<std::pair<NodeId, bool>> lost_nodes_;  // sorted; true once the node is suspected
  Instant next_tick_{};
};

}  // namespace guccho::runtime
