// A node without a runtime: one keyspace, a recorder of effects, and a host made of plain fields. Runs one request
// after the other the way the executor does, so that a test is a table of requests, replies, replicated requests and
// events.
#pragma once

#include <gtest/gtest.h>

#include <atomic>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "node/cluster/view.h"
#include "node/commands/host.h"
#include "node/commands/intake.h"
#include "node/commands/scripts/scripting.h"
#include "node/commands/search/host.h"
#include "node/hotkeys/hot_keys.h"
#include "node/scripting/catalog.h"
#include "node/scripting/evaluator.h"
#include "node/scripting/running.h"
#include "node/store/keyspace.h"

namespace guccho::commands::testing {

inline constexpr const char* kWrongType = "-WRONGTYPE Operation against a key holding the wrong kind of value|";

// RESP bytes on one line: '|' stands for CR LF.
std::string one_line(std::string_view resp);
// The arguments joined by blanks.
std::string joined(std::span<const std::string_view> args);

struct Recorder : EffectSink {
  std::vector<std::string> replicated;  // one string a request, arguments joined by blanks
  std::vector<std::string> events;      // "set a"
  std::vector<std::string> missed;
  std::string
      blocked;  // "list a b 1000": type, keys, timeout in milliseconds; and "null", "when gone", "as" the other request
  std::vector<std::string> published;  // "channel message", "shard channel message"
  uint64_t receivers = 0;
  int hits = 0;
  int misses = 0;
  int expired = 0;
  int expired_fields = 0;
  int all_removed = 0;
  std::string script_call;  // "body return 1 | keys | args", and "read-only"
  scripting::ScriptCache script_cache;
  scripting::Evaluator scripts{script_cache};

  void replicate(std::span<const std::string_view> args) override;
  void key_changed(Slot slot, std::string_view key, uint32_t event_class, std::string_view event) override;
  void key_missed(Slot slot, std::string_view key) override;
  uint64_t publish(const Caller&, bool sharded, std::string_view channel, std::string_view message) override {
    published.emplace_back((sharded ? "shard " : "") + std::string(channel) + " " + std::string(message));
    return receivers;
  }
  void removing_all_keys() override { ++all_removed; }
  void use_database(Database) override {}
  void replacing_databases(Database, Database) override { ++all_removed; }
  void block(const Context& context, const Block& block) override;
  void run_script(Context& context, const ScriptCall& call) override;
  scripting::Evaluator& evaluator() override { return scripts; }
  void count_hit() override { ++hits; }
  void count_miss() override { ++misses; }
  void count_expired() override { ++expired; }
  void count_expired_fields(size_t fields) override { expired_fields += static_cast<int>(fields); }
};

struct FakeSearch : SearchHost {
  search::CatalogPtr current = search::Catalog::empty();
  search::CatalogPtr catalog() const override { return current; }
  void set_catalog(search::CatalogPtr next) override { current = std::move(next); }
  void set_unlogged_catalog(search::CatalogPtr next) override { current = std::move(next); }
  bool has_unlogged_catalog() const override { return false; }
  void answer(const search::Question&, search::CatalogPtr, bool, Deferred) override {}
};

// Two keyspaces, as of a node with two workers: slots are even or odd.
struct FakeHost : ClusterHost,
                  ConfigHost,
                  DiagnosticsHost,
                  DataHost,
                  ClientsHost,
                  MessagesHost,
                  ReplicationHost,
                  FilesHost,
                  SetAsideHost,
                  ShutdownHost,
                  UsersHost,
                  SystemHost {
  FakeHost();
  Host parts();
  Intake intake;
  FakeSearch indexes;
  store::Keyspace even{0, 2};
  store::Keyspace odd{1, 2};
  std::vector<store::Keyspace*> all = {&even, &odd};
  std::vector<std::unique_ptr<Session>> sessions;
  std::shared_ptr<cluster::View> cluster_view = std::make_shared<cluster::View>();
  std::vector<cluster::Request> cluster_requests;
  std::vector<SlotImport> imports;
  std::vector<std::pair<std::string, std::string>> config_values;
  std::vector<std::string> calls;  // "close 3", "pause 1000 all" ...
  std::vector<std::string> plain_channels;
  std::vector<std::string> shard_channels;
  std::shared_ptr<const acl::Users> known_users;
  std::vector<acl::LogEntry> noted_denials;  // newest first
  bool shutting_down = false;
  ReplicationStatus replication;
  std::vector<ClusterLink> links;
  CommandLogs logs;
  hotkeys::HotKeys key_lists{1};
  LatencyMonitor latency;
  MemoryStatus memory;
  uint64_t random = 42;
  scripting::ScriptCache* script_cache = nullptr;  // the recorder's
  scripting::Catalog catalog;
  scripting::BusyScripts busy;

  std::shared_ptr<const cluster::View> view() const override { return cluster_view; }
  void cluster_request(cluster::Request request, Deferred) override { cluster_requests.push_back(std::move(request)); }
  std::vector<ClusterLink> cluster_links() const override { return links; }
  Status config_set(std::span<const std::pair<std::string, std::string>> pairs) override;
  Status config_rewrite() override { return {}; }
  std::vector<std::pair<std::string, std::string>> config_get(std::span<const std::string_view> patterns) override;
  void reset_statistics() override { calls.push_back("reset statistics"); }
  bool cancel_save() override { return false; }
  void list_set_aside(Deferred) override {}
  void read_set_aside(std::string, uint64_t, Deferred) override {}
  void discard_set_aside(std::string, Deferred) override {}
  std::map<std::string, LatencyEvent, std::less<>> latency_events() const override { return latency.events(); }
  size_t reset_latency_events(std::span<const std::string_view> names) override { return latency.reset(names); }
  CommandLatency command_latency(const CommandSpec& spec) const override {
    return spec.full_name == "get" ? CommandLatency{.calls = 3, .buckets = {{1, 2}, {4, 3}}} : CommandLatency{};
  }
  MemoryStatus memory_status() const override { return memory; }
  std::string allocator_report() const override { return "allocator report"; }
  void release_free_memory() override { calls.push_back("release memory"); }
  std::string info(std::span<const std::string_view> sections, bool) override { return "info: " + joined(sections); }
  ReplicationStatus replication_status() const override { return replication; }
  std::vector<store::Keyspace*> keyspaces() const override { return all; }
  std::vector<store::Keyspace*> keyspaces(Database) const override { return all; }
  void swap_databases(Database, Database) override { calls.push_back("swap"); }
  void number_requests(Context&) override {}
  void reopen_slot(uint64_t, Slot) override {}
  bool uses_lock(uint64_t) override { return false; }
  std::vector<uint64_t> used_locks() override { return {}; }
  std::optional<Slot> next_slot_with_open_writes(Slot) override { return {}; }
  std::optional<Micros> age_of_last_commit() override { return {}; }
  Status check_setting(const Context&) override { return {}; }
  void share_setting(const Context&) override {}
  Status renew_bus_secret() override { return {}; }
  std::vector<std::string> shared_settings() override { return {}; }
  void note_shared_settings(std::span<const std::string_view>) override {}
  void list_doubtful_transactions(Context& c) override { c.reply.array(0); }
  bool decide_transaction(uint64_t, bool) override { return false; }
  void tell_outcomes(Context&) override {}
  bool may_have_taken(uint32_t, Millis) const override { return true; }
  uint64_t keys_in_slot(Slot slot, Database) const override { return keys_in_slot(slot); }
  store::Keyspace& keyspace_of(Slot slot, Database = {}) override { return *all[slot.value % 2]; }
  uint64_t key_count() const override { return even.keys() + odd.keys(); }
  uint64_t keys_in_slot(Slot slot) const override { return all[slot.value % 2]->slot_keys(slot); }
  hotkeys::HotKeys& hot_keys() override { return key_lists; }
  SlotUsage slot_usage(Slot slot) const override {
    return slot.value == 1 ? SlotUsage{.time = Micros(2), .bytes_in = 30, .bytes_out = 5} : SlotUsage();
  }
  void for_each_session(const std::function<void(Session&)>& visit) override;
  void close_session(Session& session, bool after_reply) override;
  void pause_clients(UnixMillis until, bool everything) override;
  void unpause_clients() override { calls.push_back("unpause"); }
  bool hold_for_backup(uint64_t, Millis) override { return true; }
  bool release_for_backup(uint64_t) override { return true; }
  void drain_locks(Millis, Deferred) override {}
  bool has_locks() override { return false; }
  void note_archive(std::optional<Millis>) override {}
  void note_archiver(ArchiverReport) override {}
  std::vector<ArchiverReport> archivers() override { return {}; }
  timelines::TimelineHistory timeline_history() override { return {}; }
  bool unblock(uint64_t client_id, bool with_error) override;
  void subscribed(Session&, SubscriptionKind kind, std::string_view name) override {
    calls.push_back("subscribed " + std::to_string(static_cast<int>(kind)) + " " + std::string(name));
  }
  void unsubscribed(Session&, SubscriptionKind kind, std::string_view name) override {
    calls.push_back("unsubscribed " + std::to_string(static_cast<int>(kind)) + " " + std::string(name));
  }
  std::vector<std::string> channels(bool sharded) override { return sharded ? shard_channels : plain_channels; }
  uint64_t subscribers(bool, std::string_view channel) override { return channel.size(); }
  uint64_t patterns() override { return 3; }
  std::vector<std::string> pattern_names() override { return {"a*", "b*", "c*"}; }
  uint64_t receivers(std::string_view channel) override { return channel.size(); }
  void start_tracking(Session& session) override { calls.push_back("start tracking " + std::to_string(session.id)); }
  void stop_tracking(Session& session) override {
    calls.push_back("stop tracking " + std::to_string(session.id));
    session.tracking.reset();
  }
  void start_monitor(Session&) override { calls.push_back("monitor"); }
  void pass_invalidation(uint64_t, std::optional<std::vector<std::string>>, Deferred) override {}
  void stop_monitor(Session&) override { calls.push_back("stop monitor"); }
  void wait_for_replicas(Acknowledged what, int64_t replicas, Millis timeout, Deferred) override;
  void migrate(Migration migration, Deferred) override;
  void import_slots(SlotImport import, Deferred) override { imports.push_back(std::move(import)); }
  Status export_slots(const std::vector<SlotExport>&) override { return {}; }
  bool cancel_exports() override { return false; }
  std::vector<SlotMigration> slot_migrations() const override { return {}; }
  void replication_command(Session&, Context& context) override { calls.push_back("repl " + joined(context.args)); }
  void shutdown(const ShutdownOptions& options, Deferred) override;
  bool abort_shutdown() override { return shutting_down; }
  // Gives the default user a password.
  void set_password(std::string_view password);
  std::shared_ptr<const acl::Users> users() const override { return known_users; }
  void set_users(acl::Users users, Session& asking) override;
  Status load_users(Session&) override { return fail("users.acl:1: Syntax error. "); }
  Status save_users() override { return {}; }
  void note_denial(Session& session, acl::LogEntry entry) override;
  std::vector<acl::LogEntry> denials(size_t count) const override;
  void forget_denials() override { noted_denials.clear(); }
  uint64_t next_random() override { return Rng(random++).next(); }
  UnixMillis started() const override { return {}; }
  Micros wall_clock() override { return Micros(1'700'000'000'000'042); }
  FileOrder file_order = FileOrder::kStarted;
  void save(bool reload, Deferred) override { calls.push_back(reload ? "reload" : "save"); }
  FileOrder save_in_background() override { return file_order; }
  FileOrder rewrite_aof() override { return file_order; }
  int64_t last_save() const override { return 1'600'000'000; }
  NodeId my_id() const override { return cluster_view->self().id; }
};

class Node {
 public:
  Node();

  // Runs a request written as on an inline connection ('SET a "b c"'); the reply on one line, or "blocks: list a 1000".
  std::string run(std::string_view request);
  std::string run(std::span<const std::string_view> args);
  // What was replicated or announced since the last call, joined by "; ".
  std::string take_replicated();
  std::string take_events();

  FakeHost host;
  Recorder effects;
  config::Config config;
  Session session;
  UnixMillis now{Millis(1'700'000'000'000)};
  bool is_primary = true;
  bool from_primary = false;
  bool in_exec = false;
  bool in_script = false;
  bool deferred = false;  // of the last request
};

// One step of a table: nullptr means "not looked at".
struct Step {
  const char* request;
  const char* reply;
  const char* replicated = nullptr;
  const char* events = nullptr;
};
// Runs the steps on one node, in order.
void run_steps(Node& node, std::span<const Step> steps);

}  // namespace guccho::commands::testing
