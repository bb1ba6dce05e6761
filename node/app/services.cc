// The bridge between the node and its service endpoints.
#include "node/app/services.h"

#include <cstdlib>
#include <optional>
#include <utility>

#include "node/admin/host.h"
#include "node/admin/server.h"
#include "node/metrics/health.h"
#include "node/metrics/prometheus.h"
#include "node/migration/slot_moves.h"
#include "node/net/tls.h"
#include "node/replication/replication.h"
#include "node/supervise/identity.h"

namespace guccho::app {
namespace {

std::vector<std::string_view> cross_slot_commands(runtime::Node& node) {
  std::vector<std::string_view> names;
  for (uint16_t id = 0; id < commands::command_id_count(); ++id) {
    uint64_t count = 0;
    for (uint16_t i = 0; i < node.worker_count(); ++i) count += node.worker(i).stats().commands[id].cross_slot.value();
    if (count != 0) names.push_back(commands::command_by_id(id).full_name);
  }
  return names;
}

class AdminBridge final : public admin::AdminHost {
 public:
  explicit AdminBridge(runtime::Node& node) : node_(node) {}

  admin::StatusFacts status() override {
    admin::StatusFacts facts;
    facts.view = node_.view();
    facts.version = GUCCHO_VERSION;
    facts.incarnation = incarnation_;
    facts.instance = instance_;
    facts.shard_id = facts.view->self().shard_id.str();
    facts.loading = node_.loading();
    facts.keys = node_.key_count();
    for (const store::Keyspace* k : node_.keyspaces()) facts.expiring_keys += k->keys_with_expiry();
    facts.used_memory = node_.used_memory();
    const commands::ReplicationStatus replication = node_.replication_status();
    facts.offset = replication.offset;
    facts.link = link_of(replication);
    facts.in_sync = replication.is_primary || facts.link == admin::ReplicationLink::kUp;
    if (replication.is_primary) facts.in_sync_replicas = node_.synced_replicas();
    facts.migration = facts_of(node_.slot_moves().progress());
    facts.persistence_error = node_.persistence().measure().error;
    facts.sync_error = replication.sync_error;
    facts.cross_slot_commands = cross_slot_commands(node_);
    facts.draining = node_.stop_requested();
    return facts;
  }

  void submit(cluster::Request request, Done done) override {
    node_.submit_to_core(std::move(request), std::move(done));
  }

  std::vector<std::pair<std::string, std::string>> config_get(std::span<const std::string_view> patterns) override {
    return node_.config_get(patterns);
  }

  void config_set(std::vector<std::pair<std::string, std::string>> pairs, bool rewrite, Done done) override {
    node_.exclusive().request([this, pairs = std::move(pairs), rewrite, done] {
      Status status = node_.config_set(pairs);
      if (status && rewrite) status = node_.config_rewrite();
      done(status ? Result<std::string>("OK") : Result<std::string>(fail(status.error().text)));
    });
  }

  void reload_certificates(Done done) override {
    // In the section that CONFIG SET runs in: else certificates could be put in force that it has just replaced.
    node_.exclusive().request([this, done] {
      const Status status = node_.reload_tls();
      done(status ? Result<std::string>("OK") : Result<std::string>(fail("ERR " + status.error().text)));
    });
  }

  void migrate(admin::MigrationOrder order, Done done) override {
    node_.slot_moves().begin({.id = std::move(order.id),
                              .slots = order.slots,
                              .target = order.target,
                              .bytes_per_second = order.bytes_per_second},
                             std::move(done));
  }
  admin::MigrationFacts migration(const std::string& id) override {
    return facts_of(node_.slot_moves().progress_of(id));
  }

  void drain(Done done) override { node_.begin_role_hand_over(std::move(done)); }
  void shutdown(bool hand_over) override { node_.begin_shutdown(hand_over); }

 private:
  static admin::MigrationFacts facts_of(const migration::SlotProgress& p) {
    using From = migration::SlotProgress::State;
    using To = admin::MigrationFacts::State;
    const To state = p.state == From::kRunning ? To::kRunning
                     : p.state == From::kDone  ? To::kDone
                     : p.state == From::kEnded ? To::kEndedEarly
                                               : To::kUnknown;
    return {.id = p.id,
            .target = p.target,
            .state = state,
            .slots_moved = p.slots_moved,
            .slots_total = p.slots_total,
            .keys_moved = p.keys_moved,
            .bytes_moved = p.bytes_moved,
            .reason = p.reason};
  }

  static admin::ReplicationLink link_of(const commands::ReplicationStatus& r) {
    if (r.is_primary) return admin::ReplicationLink::kNone;
    if (r.link_state == "connected") return admin::ReplicationLink::kUp;
    return r.link_state == "sync" ? admin::ReplicationLink::kSyncing : admin::ReplicationLink::kConnecting;
  }

  // Empty only where /proc is not mounted: then no supervisor can mean this process either.
  static std::string own_incarnation() {
    const Result<supervise::ProcessIdentity> identity = supervise::own_identity();
    return identity ? identity->str() : std::string();
  }

  // A pod's uid, given by the downward API. Its place may get another pod under the same name.
  static std::string own_instance() {
    const char* given = std::getenv("GUCCHO_INSTANCE");
    return given == nullptr ? std::string() : given;
  }

  runtime::Node& node_;
  const std::string incarnation_ = own_incarnation();
  const std::string instance_ = own_instance();
};

class RunningServices final : public Services {
 public:
  explicit RunningServices(runtime::Node& node) : bridge_(node) {}

  Status open(runtime::Node& node) {
    const auto config = node.config();
    if (Status s = open_admin(*config); !s) return s;
    if (config->metrics_port != 0) {
      auto endpoint = metrics::serve_metrics(config->bind, config->metrics_port, [&node] { return measure(node); });
      if (!endpoint) return fail("metrics-port: " + endpoint.error().text);
      prometheus_ = std::move(*endpoint);
    }
    if (config->health_port != 0) {
      auto endpoint = metrics::serve_health(config->bind, config->health_port, [&node] { return health_of(node); });
      if (!endpoint) return fail("health-port: " + endpoint.error().text);
      health_ = std::move(*endpoint);
    }
    return {};
  }

 private:
  Status open_admin(const config::Config& config) {
    if (config.admin_socket.empty() && config.admin_port == 0) return {};
    // Socket paths are limited to 107 bytes, so this one stays relative to the data directory, which main() has
    // entered.
    auto server = admin::AdminServer::start(bridge_, {.socket_path = config.admin_socket,
                                                      .port = config.admin_port,
                                                      .bind = config.bind,
                                                      .cert_file = config.admin_tls_cert_file,
                                                      .key_file = config.admin_tls_key_file,
                                                      .ca_file = config.admin_tls_ca_cert_file,
                                                      .term_file = config.admin_term_file()});
    if (!server) return fail(server.error().text);
    admin_ = std::move(*server);
    return {};
  }

  static metrics::Snapshot measure(const runtime::Node& node) {
    metrics::Snapshot snapshot = node.measure();
    // gRPC reads this one by itself when it is replaced.
    const std::string file = node.config()->admin_tls_cert_file;
    const std::optional<int64_t> end = file.empty() ? std::nullopt : net::certificates_end(file);
    if (end) snapshot.tls.certificates.push_back({.use = "admin", .expiry_seconds = *end});
    return snapshot;
  }

  static metrics::HealthFacts health_of(const runtime::Node& node) {
    const auto view = node.routes().first->view;  // in which a lone node has all slots
    const commands::ReplicationStatus replication = node.replication_status();
    return {.loaded = !node.loading(),
            .slowest_turn_age = node.slowest_worker_turn_age(),
            .is_alone = view->nodes.size() == 1 && view->self().slot_count == 0,
            .owns_slots = view->self().slot_count > 0,
            .is_replica = !view->self().is_primary(),
            .synced = replication.link_state == "connected",
            .awaiting_data = view->down_reason == cluster::DownReason::kAwaitingTakeover,
            .stopping = node.stop_requested(),
            .disk_error = node.persistence().measure().error};
  }

  AdminBridge bridge_;
  std::unique_ptr<admin::AdminServer> admin_;
  std::unique_ptr<metrics::HttpPages> prometheus_;
  std::unique_ptr<metrics::HttpPages> health_;
};

}  // namespace

Result<std::unique_ptr<Services>> Services::start(runtime::Node& node) {
  auto services = std::make_unique<RunningServices>(node);
  if (Status s = services->open(node); !s) return fail(s.error().text);
  return services;
}

}  // namespace guccho::app
