// The bridge between the node and its service endpoints.
#include "node/app/services.h"

#include <cstdlib>
#include <optional>
#include <utility>

#include "node/admin/host.h"
#include "node/admin/server.h"
#include "node/app/hash_seed.h"
#include "node/base/clock.h"
#include "node/base/memory_limit.h"
#include "node/base/version.h"
#include "node/config/live_settings.h"
#include "node/metrics/health.h"
#include "node/metrics/prometheus.h"
#include "node/migration/slot_moves.h"
#include "node/net/tls.h"
#include "node/replication/replication.h"
#include "node/runtime/state/setting_rules.h"
#include "node/supervise/identity.h"

namespace guccho::app {
namespace {

std::vector<std::string_view> cross_slot_commands(runtime::Node& node) {
  std::vector<std::string_view> names;
  for (uint16_t id = 0; id < commands::command_id_count(); ++id) {
    uint64_t count = 0;
    for (uint16_t i = 0; i < node.state().workers.size(); ++i) count += node.state().workers.at(i).stats().commands[id].cross_slot.value();
    if (count != 0) names.push_back(commands::command_by_id(id).full_name);
  }
  return names;
}

void add_data(runtime::Node& node, admin::StatusFacts& facts) {
  using Policy = config::MaxmemoryPolicy;
  const auto config = node.state().config();
  const Policy policy = config->maxmemory_policy;
  facts.used_memory = node.state().workers.used_memory();
  facts.memory_limit = memory_limit();
  facts.maxmemory = config->maxmemory;
  facts.evicts_any_key =
      policy == Policy::kAllkeysLru || policy == Policy::kAllkeysLfu || policy == Policy::kAllkeysRandom;
  facts.data_bytes = node.state().workers.data_memory();
  facts.data_limit = node.state().memory_keeper.data_limit(*config);
  facts.evictable_keys = facts.evicts_any_key ? facts.keys : policy == Policy::kNoEviction ? 0 : facts.expiring_keys;
  facts.persistence = config->appendonly ? "log" : config->save.empty() ? "none" : "snapshot";
  facts.hash_seed_digest = seed_digest(config->hash_seed);
  facts.set_by_clients = node.state().shared_settings.read(
      [&](const settings::Table& table) { return runtime::names_to_show(table, *config); });
  facts.settings_differ_from = node.state().shared_settings.differing_members();
  facts.clock = wall_now();
  uint64_t own_keys = 0;
  for (uint16_t slot = 0; slot < kSlotCount; ++slot) {
    if (!facts.view->owns(Slot(slot))) continue;
    facts.slot_bytes.push_back(node.state().workers.bytes_in_slot(Slot(slot)));
    own_keys += node.state().workers.keys_in_slot(Slot(slot));
  }
  // The two counts are of different moments, so a difference only makes the exact count worth its time.
  if (facts.view->self().is_replica() || own_keys == facts.keys) return;
  for (uint16_t slot = 0; slot < kSlotCount; ++slot) {
    const cluster::NodeView* owner = facts.view->owner_of(Slot(slot));
    if (owner != nullptr && owner != &facts.view->self()) facts.foreign_keys += node.state().workers.keys_in_slot(Slot(slot));
  }
}

class AdminBridge final : public admin::AdminHost {
 public:
  explicit AdminBridge(runtime::Node& node) : node_(node) {}

  admin::StatusFacts status() override {
    admin::StatusFacts facts;
    facts.view = node_.state().view();
    facts.version = release_version();
    facts.incarnation = incarnation_;
    facts.instance = instance_;
    facts.shard_id = facts.view->self().shard_id.str();
    facts.loading = node_.state().loading();
    facts.keys = node_.state().workers.key_count();
    for (const store::Keyspace* k : node_.state().workers.keyspaces()) facts.expiring_keys += k->keys_with_expiry();
    add_data(node_, facts);
    const commands::ReplicationStatus replication = node_.replica_commands().replication_status();
    facts.offset = replication.offset;
    facts.link = link_of(replication);
    const bool applies = facts.link == admin::ReplicationLink::kUp && !node_.replication().is_stalled();
    facts.in_sync = replication.is_primary || (applies && !facts.view->is_non_member());
    if (replication.is_primary) facts.in_sync_replicas = node_.hand_over().synced_replicas();
    facts.migration = facts_of(node_.slot_moves().log().last_export());
    metrics::PersistencePart files = node_.persistence().measure();
    facts.persistence_error = std::move(files.error);
    facts.set_aside = std::move(files.set_aside);
    facts.history = node_.host().timeline_history();
    facts.sync_error = replication.sync_error;
    facts.cross_slot_commands = cross_slot_commands(node_);
    if (const auto live = node_.state().config()->live) facts.live_settings = config::digest_of(*live);
    facts.intake = node_.state().intake.condition(node_.state().config()->await_data);
    facts.follow_lag = node_.state().intake.lag(wall_now());
    facts.archive_age = node_.replication().archive().checkpoint_age(monotonic_now());
    facts.archivers = node_.replication().archive().reports(monotonic_now());
    // After the link: a replica that has just synced must show the builds that its sync has begun.
    facts.incomplete = node_.completeness().reasons();
    facts.draining = node_.state().shutdown.is_requested();
    return facts;
  }

  void submit(cluster::Request request, std::function<void(const cluster::Answer&)> done) override {
    node_.host().submit_to_core(std::move(request), std::move(done));
  }

  std::vector<std::pair<std::string, std::string>> config_get(std::span<const std::string_view> patterns) override {
    return node_.settings().config_get(patterns);
  }

  void config_set(std::vector<std::pair<std::string, std::string>> pairs, bool rewrite, Done done) override {
    node_.state().exclusive.request([this, pairs = std::move(pairs), rewrite, done] {
      Status status = node_.settings().config_set(pairs);
      if (status && rewrite) status = node_.settings().config_rewrite();
      done(status ? Result<std::string>("OK") : Result<std::string>(fail(status.error().text)));
    });
  }

  void reload_certificates(Done done) override {
    // In the section that CONFIG SET runs in: else certificates could be put in force that it has just replaced.
    node_.state().exclusive.request([this, done] {
      const Status status = node_.settings().reload_tls();
      done(status ? Result<std::string>("OK") : Result<std::string>(fail("ERR " + status.error().text)));
    });
  }

  std::string live_settings() override {
    const auto live = node_.state().config()->live;
    return live ? config::print_live_settings(*live) : std::string();
  }

  void set_live_settings(const std::string& text, bool only_check, Done done) override {
    Result<config::LiveSettings> settings = config::parse_live_settings(text);
    if (!settings) return done(fail(settings.error().text));
    node_.state().exclusive.request([this, settings = std::move(*settings), only_check, done] {
      const Status status = node_.settings().take_live_settings(settings, only_check);
      done(status ? Result<std::string>("OK") : Result<std::string>(fail(status.error().text)));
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
    return facts_of(node_.slot_moves().log().export_named(id));
  }
  // One that is not known, or has ended, is no error.
  void cancel_migration(const std::string& id, Done done) override {
    if (!id.empty()) node_.slot_moves().cancel(id);
    done(std::string("OK"));
  }

  void drain(Done done) override { node_.hand_over().begin(done); }
  void shutdown(bool hand_over) override { node_.shutdown().begin(hand_over); }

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
            .reason = p.reason,
            .waits_for = p.waits_for};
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
    const auto config = node.state().config();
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
                                                      .term_file = config.admin_term_file(),
                                                      .is_default_socket = config.admin_socket == config.default_admin_socket()});
    if (!server) return fail(server.error().text);
    admin_ = std::move(*server);
    return {};
  }

  static metrics::Snapshot measure(runtime::Node& node) {
    metrics::Snapshot snapshot = node.measure();
    // gRPC reads this one by itself when it is replaced.
    const std::string file = node.state().config()->admin_tls_cert_file;
    const std::optional<int64_t> end = file.empty() ? std::nullopt : net::certificates_end(file);
    if (end) snapshot.tls.certificates.push_back({.use = "admin", .expiry_seconds = *end});
    return snapshot;
  }

  static metrics::HealthFacts health_of(runtime::Node& node) {
    const auto view = node.state().routes.current().first->view;  // in which a lone node has all slots
    const commands::ReplicationStatus replication = node.replica_commands().replication_status();
    return {.loaded = !node.state().loading(),
            .slowest_turn_age = node.state().workers.slowest_turn_age(),
            .is_alone = view->nodes.size() == 1 && view->self().slot_count == 0,
            .owns_slots = view->self().slot_count > 0,
            .is_replica = !view->self().is_primary(),
            .synced = replication.link_state == "connected",
            .awaiting_data = view->down_reason == cluster::DownReason::kAwaitingTakeover,
            .stopping = node.state().shutdown.is_requested(),
            .forgotten = view->forgotten,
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
