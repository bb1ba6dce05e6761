// Collecting everything that INFO, the metrics port and the admin service show.
#include <sys/resource.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <tuple>

#include "node/base/clock.h"
#include "node/base/version.h"
#include "node/config/directives.h"
#include "node/config/edit.h"
#include "node/net/stream.h"
#include "node/net/tls.h"
#include "node/replication/replication.h"
#include "node/runtime/control/bus_keys.h"
#include "node/runtime/control/control.h"
#include "node/runtime/node.h"

namespace guccho::runtime {

namespace {

uint64_t micros(const timeval& t) {
  return uint64_t(t.tv_sec) * 1'000'000 + uint64_t(t.tv_usec);
}

const std::vector<std::string>& command_names() {
  static const std::vector<std::string> names = [] {
    std::vector<std::string> out;
    for (size_t i = 0; i < commands::command_id_count(); ++i) {
      out.emplace_back(commands::command_by_id(static_cast<uint16_t>(i)).full_name);
    }
    return out;
  }();
  return names;
}

void measure_cluster(const cluster::View& view, metrics::ClusterPart& out) {
  out.state_ok = view.cluster_ok;
  out.lone = view.lone;
  out.slots_assigned = view.slots->assigned;
  out.slots_pfail = view.slots_pfail;
  out.slots_fail = view.slots_fail;
  out.slots_ok = out.slots_assigned - view.slots_pfail - view.slots_fail;
  out.known_nodes = view.nodes.size();
  out.size = view.size;
  out.current_epoch = view.current_epoch.value;
  out.my_epoch = view.self().config_epoch.value;
  for (size_t i = 0; i < view.stats.sent.size(); ++i) {
    if (view.stats.sent[i] == 0 && view.stats.received[i] == 0) continue;
    out.messages.push_back({.type = bus::name(static_cast<bus::MessageType>(i)),
                            .sent = view.stats.sent[i],
                            .received = view.stats.received[i]});
  }
  out.node_id = view.self().id.str();
  out.shard_id = view.self().shard_id.str();
  out.slots_owned = view.self().slot_count;
  out.slots_migrating = view.slots->migrating.size();
  out.slots_importing = view.slots->importing.size();
  out.awaiting_data = view.down_reason == cluster::DownReason::kAwaitingTakeover;
  out.electorate_size = view.electorate.primaries ? view.size : view.electorate.voters.voters.size();
  out.voters_rule = view.electorate.rule();
  out.is_voter = view.electorate.is_voter;
  out.shard_waits = view.shard_waits;
  out.acknowledge_mode = view.acknowledges_replica ? "replica" : "primary";
  out.acknowledge_fallback = view.acknowledge_fallback;
  out.syncs_replies = view.sync_order != 0;
  if (view.members) {
    if (view.self().is_primary()) out.acknowledge_copies = 1 + view.members->size();
    out.acknowledge_member = std::ranges::count(*view.members, view.self().id) != 0;
    for (const NodeId& id : *view.members) out.acknowledge_members += (out.acknowledge_members.empty() ? "" : ",") + id.str();
  }
  out.data_generation = view.self().generation.generation.value;
}

void measure_tls(const net::TlsContexts* contexts, metrics::TlsPart& out) {
  out.handshake_failures = net::failed_tls_handshakes();
  if (contexts == nullptr) return;
  const auto add = [&](const char* use, std::optional<int64_t> end) {
    if (end) out.certificates.push_back({.use = use, .expiry_seconds = *end});
  };
  add("server", contexts->server_ends);
  add("client", contexts->client_ends);
  add("ca", contexts->authorities_end);
  add("node", contexts->node_ends);
}

metrics::TransactionsPart measure_transactions(NodeState& node) {
  const auto routes = node.routes.current().first;
  return node.locks.with_state([&](const SharedLocks::State& state) {
    metrics::TransactionsPart out{.decisions = state.participant.decisions().size()};
    for (const auto& [id, lock] : state.table.locks()) {
      if (lock.prepared && lock.prepared->doubt != locks::Prepared::Doubt::kNone && routes->is_primary) ++out.in_doubt;
    }
    return out;
  });
}

metrics::ScriptsPart measure_scripts(const scripting::ScriptCache& cache, const scripting::Catalog& catalog) {
  const scripting::LibrariesPtr libraries = catalog.current();
  metrics::ScriptsPart out{.cached = cache.size(),
                           .cached_bytes = cache.bytes(),
                           .evicted = cache.evictions(),
                           .libraries = libraries->by_name.size(),
                           .functions = libraries->functions.size()};
  for (const auto& [name, library] : libraries->by_name) out.library_bytes += name.size() + library->code.size();
  return out;
}

metrics::KeyListsPart measure_keys(const hotkeys::HotKeys& hot_keys, size_t named) {
  const hotkeys::Rankings lists = hot_keys.top(std::max<size_t>(named, 1));
  const auto listed = [&](hotkeys::Measure measure) {
    std::vector<metrics::ListedKey> keys;
    for (const hotkeys::RankedKey& key : lists[measure]) keys.push_back({key.name, key.database, key.amount});
    return keys;
  };
  return {named, listed(hotkeys::kCalls), listed(hotkeys::kCpuMicros), listed(hotkeys::kNetBytes),
          listed(hotkeys::kMemoryBytes)};
}

}  // namespace

uint64_t Diagnostics::peak_memory() const {
  const uint64_t used = state_.workers.used_memory();
  uint64_t known = peak_memory_.load(std::memory_order_relaxed);
  while (known < used && !peak_memory_.compare_exchange_weak(known, used, std::memory_order_relaxed)) {
  }
  return std::max(known, used);
}

void Diagnostics::sample_statistics() {
  if (startup_memory_ == 0) startup_memory_ = resident_memory();
  (void)peak_memory();
  metrics::Rates::Totals totals;
  for (const auto& w : state_.workers.all()) {
    const metrics::WorkerStats& stats = w->stats();
    totals.commands += stats.commands_processed.value();
    totals.input_bytes += stats.net_input_bytes.value();
    totals.output_bytes += stats.net_output_bytes.value();
    totals.loop_turns += stats.loop_turns.value();
  }
  std::tie(totals.repl_input_bytes, totals.repl_output_bytes) = node_.replication().bytes();
  rates_.sample(monotonic_now(), totals);
}

metrics::Snapshot Diagnostics::measure(bool with_histograms) const {
  metrics::Snapshot s;
  const auto config = state_.config();
  const UnixMillis now = wall_now();
  s.server.version = release_version();
  s.server.redis_version = kRedisVersion;
  s.server.zone = config->availability_zone;
  s.pause = state_.pauses.measure(now);
  s.server.build_id = "guccho-" + s.server.version;
  static const std::string kSystem = [] {
    utsname os{};
    uname(&os);
    return std::string(os.sysname) + " " + os.release + " " + os.machine;
  }();
  s.server.os = kSystem;
  s.server.gcc_version = __VERSION__;
  s.server.run_id = run_id_;
  s.server.executable = node_.options().executable;
  s.server.config_file = node_.options().config_file;
  s.server.process_id = static_cast<uint64_t>(getpid());
  s.server.tcp_port = config->port;
  s.server.server_time_usec = static_cast<uint64_t>(now.time_since_epoch().count()) * 1000;
  s.server.uptime_seconds = static_cast<uint64_t>((now - started_).count() / 1000);
  if (node_.options().notifies) s.server.supervised = "systemd";
  s.server.hz = config->hz;
  s.server.worker_threads = state_.workers.size();
  s.server.slowest_worker_turn_age_millis = static_cast<uint64_t>(state_.workers.slowest_turn_age().count());
  for (const auto& [name, port] :
       {std::pair{"tcp", config->port}, std::pair{"tls", config->tls_port}, std::pair{"router", config->router_port},
        std::pair{"reader", config->router_reader_port}, std::pair{"sentinel", config->router_sentinel_port}}) {
    if (port != 0)
      s.server.listeners.push_back("name=" + std::string(name) + ",bind=" + config->bind.front() +
                                   ",port=" + std::to_string(port));
  }
  s.maxclients = config->maxclients;
  s.latency_tracking = config->latency_tracking;
  s.latency_percentiles = config->latency_tracking_info_percentiles;

  for (const auto& w : state_.workers.all())
    with_histograms ? metrics::add_worker(s, w->stats(), command_names()) : metrics::add_worker_counters(s, w->stats());
  s.memory.startup = startup_memory_;
  const Resident resident = read_resident();
  s.memory.rss = resident.anonymous + resident.files;
  s.memory.account = state_.memory_keeper.account(resident);
  s.memory.maxmemory = config->maxmemory;
  s.server.search_indexes = state_.search.catalog()->contents().indexes.size();
  s.server.search_cursors = state_.search.cursors().size();
  static const config::Directive& policy = *config::find_directive("maxmemory-policy");
  s.memory.maxmemory_policy = policy.print(policy, *config);
  static const uint64_t kTotalSystem = static_cast<uint64_t>(sysconf(_SC_PHYS_PAGES)) * static_cast<uint64_t>(sysconf(_SC_PAGESIZE));
  s.memory.total_system = kTotalSystem;
  s.memory.allocator = "guccho-slab";
  uint64_t held = state_.workers.size() * Worker::kBaseMemory;
  for (const store::Keyspace* k : state_.workers.keyspaces()) held += k->held_bytes();
  s.memory.allocator_allocated = state_.workers.used_memory();
  s.memory.allocator_active = held;
  s.memory.allocator_resident = held;
  // The workers' own figures are of their last timer.
  s.workers.keys = state_.workers.key_count();
  for (const auto& w : state_.workers.all()) {
    w->databases().for_each([&](Database db, const store::Keyspace& k) {
      s.databases[db.value].add({.keys = k.keys(),
                                 .expiring = k.keys_with_expiry(),
                                 .timed_hashes = k.timed_hashes(),
                                 .average_ttl_millis = static_cast<uint64_t>(k.average_ttl().count())});
    });
  }
  s.memory.peak = peak_memory();
  s.persistence = node_.persistence().measure();
  s.scripts = measure_scripts(state_.scripts, state_.functions);
  s.workers.function_memory += state_.functions.memory();
  s.transactions = measure_transactions(state_);
  s.key_lists = measure_keys(state_.hot_keys, config->metrics_key_names);
  s.rates = rates_.part();
  measure_tls(state_.tls().get(), s.tls);
  s.pubsub = state_.directory.measure();
  for (const auto& w : state_.workers.all()) {
    const TrackingState& t = w->tracking();
    s.tracking.clients += t.client_count.value();
    s.tracking.keys += w->partition().tracked_keys.value() + t.remote_key_count.value();
    s.tracking.items += w->partition().tracked_items.value() + t.remote_item_count.value();
    s.workers.blocked_clients += w->partition().blocked_clients.value();
    s.tracking.prefixes = t.prefix_count.value();  // the same everywhere
  }

  node_.replication().measure(s);
  s.memory.replication_backlog = s.replication.backlog_length;
  rusage self{};
  rusage children{};
  rusage thread{};
  getrusage(RUSAGE_SELF, &self);
  getrusage(RUSAGE_CHILDREN, &children);
  getrusage(RUSAGE_THREAD, &thread);
  s.cpu = {.sys = micros(self.ru_stime),
           .user = micros(self.ru_utime),
           .sys_children = micros(children.ru_stime),
           .user_children = micros(children.ru_utime),
           .sys_main_thread = micros(thread.ru_stime),
           .user_main_thread = micros(thread.ru_utime)};

  s.incomplete = node_.completeness().reasons();
  const auto view = state_.view();
  s.standalone = view->lone && !state_.config()->cluster_enabled;
  // A plain server serves all slots even while it is empty, so no alert should see a cluster that is down.
  measure_cluster(s.standalone ? *state_.routes.current().first->view : *view, s.cluster);
  const BusProtection protection = bus_protection(state_);
  s.cluster.bus_protection = protection.name;
  s.cluster.members_without_proof = protection.members_without_proof;
  s.cluster.members_with_other_settings = state_.shared_settings.differing_members().size();
  s.cluster.state_not_saved = node_.control().disk_failed();
  const int64_t head = state_.log.head();
  s.cluster.unacknowledged_bytes = static_cast<uint64_t>(head - std::clamp<int64_t>(state_.member_gate.released(), 0, head));
  s.cluster.refuses_json = state_.replica_gate.is_closed(store::Feature::kJson);
  s.cluster.refuses_bloom = state_.replica_gate.is_closed(store::Feature::kBloomOrSuggestions);
  s.cluster.refuses_sketches = state_.replica_gate.is_closed(store::Feature::kSketches);
  s.cluster.refuses_field_expiry = state_.replica_gate.is_closed(store::Feature::kFieldExpiry);
  s.cluster.intake_marked = state_.intake.is_marked();
  s.cluster.intake_partial = !state_.intake.refusal(commands::kReadonly, state_.config()->await_data).empty();
  s.cluster.follow_lag_seconds = std::chrono::duration<double>(state_.intake.lag(wall_now()).value_or(Millis(0))).count();
  if (const std::optional<Millis> age = node_.replication().archive().checkpoint_age(monotonic_now()))
    s.cluster.archive_age_seconds = std::chrono::duration<double>(*age).count();
  s.cluster.failovers = state_.routes.failovers();
  s.cluster.elections_started = node_.control().counter("guccho_cluster_elections_started_total");
  s.cluster.elections_won = node_.control().counter("guccho_cluster_elections_won_total");
  s.cluster.votes = node_.control().counter("guccho_cluster_votes_total");
  s.cluster.suspicions = node_.control().counter("guccho_cluster_suspicions_total");
  s.cluster.absences = node_.control().counter("guccho_cluster_absences_total");
  for (const commands::ClusterLink& link : node_.control().links())
    s.memory.cluster_links += link.send_buffer_allocated;
  s.cluster.links_buffer_limit_exceeded = node_.control().links_over_limit();
  s.cluster.links = node_.control().link_count();
  for (size_t i = 0; i < bus::kRejectCount; ++i)
    s.cluster.packets_dropped += node_.control().rejected(static_cast<bus::Reject>(i));
  return s;
}

}  // namespace guccho::runtime
