// Registry rows about what Redis does not have: workers, hand-overs, the exclusive section, the router port, refusals.
#include "node/metrics/tables.h"

namespace guccho::metrics {
namespace {

uint64_t count_set_aside(const Snapshot& s, bool tails) {
  uint64_t count = 0;
  for (const SetAsideFile& file : s.persistence.set_aside) count += file.is_tail == tails ? 1 : 0;
  return count;
}

std::vector<Sample> aborts_by_cause(const Snapshot& s) {
  const auto sample = [](const char* cause, uint64_t count) {
    return Sample{{{"cause", cause}}, static_cast<double>(count)};
  };
  return {sample("conflict", s.workers.aborts_conflict),
          sample("lock_lost", s.workers.aborts_lock_lost),
          sample("misprediction", s.workers.aborts_misprediction),
          sample("refused", s.workers.aborts_refused),
          sample("limit", s.workers.aborts_limit),
          sample("killed", s.workers.aborts_killed)};
}

Value all_aborts(const Snapshot& s) {
  uint64_t sum = 0;
  for (const Sample& sample : aborts_by_cause(s)) sum += static_cast<uint64_t>(sample.value);
  return sum;
}

using enum Section;

double seconds(uint64_t nanos) {
  return static_cast<double>(nanos) / 1e9;
}

// Bounds from 16 us to 1 s, a power of four apart: fine enough to see a slow turn, few enough to keep for years.
Value as_histogram(const HistogramTotals& h) {
  Distribution d{.labels = {}, .count = h.count, .sum = seconds(h.sum_nanos), .points = {}};
  for (uint64_t nanos = 1u << 14; nanos <= 1u << 30; nanos <<= 2) {
    d.points.emplace_back(seconds(nanos), static_cast<double>(h.count_below(nanos)));
  }
  return std::vector<Distribution>{d};
}

Value certificate_ends(const Snapshot& s) {
  std::vector<Sample> samples;
  for (const Certificate& c : s.tls.certificates) {
    samples.push_back({{{"certificate", c.use}}, static_cast<double>(c.expiry_seconds)});
  }
  return samples;
}

Value node_info(const Snapshot& s) {
  return std::vector<Sample>{
      {{{"node_id", s.cluster.node_id}, {"shard_id", s.cluster.shard_id}, {"version", s.server.version}}, 1}};
}

Value node_role(const Snapshot& s) {
  return std::vector<Sample>{{{{"role", s.replication.is_replica ? "replica" : "primary"}}, 1}};
}

Value cross_slot_commands(const Snapshot& s) {
  std::vector<Sample> samples;
  for (const CommandTotals& c : s.commands) {
    if (c.cross_slot != 0) samples.push_back({{{"command", c.name}}, static_cast<double>(c.cross_slot)});
  }
  return samples;
}

constexpr Metric kTable[] = {
    family("guccho_node_info", Type::kGauge, "Who the node is in its cluster, in labels", node_info),
    family("guccho_node_role", Type::kGauge, "Always 1; the label role is primary or replica", node_role),
    gauge(kGuccho, "worker_threads", "guccho_worker_threads", "Worker threads", GUCCHO_READ(s.server.worker_threads)),
    family("guccho_clock_seconds", Type::kGauge, "The wall clock, since 1970. Subtract its timestamp() to see the skew",
           GUCCHO_READ(static_cast<double>(s.server.server_time_usec) / 1e6)),
    info_only(kGuccho, "slowest_worker_turn_age_ms", GUCCHO_READ(s.server.slowest_worker_turn_age_millis)),
    family("guccho_worker_turn_age_seconds", Type::kGauge, "How long ago the least lively worker's loop turned",
           GUCCHO_READ(static_cast<double>(s.server.slowest_worker_turn_age_millis) / 1e3)),
    counter(kGuccho, "handover_batches", "guccho_handover_batches_total", "Batches of messages for the clients of another worker",
            GUCCHO_READ(s.workers.handover_batches)),
    counter(kGuccho, "handover_commands", "guccho_handover_commands_total", "Commands handed to another worker",
            read_zero),
    counter(kGuccho, "handover_queue_full", "guccho_handover_queue_full_total",
            "Times that a connection waited for room in a hand-over queue", read_zero),
    counter(kGuccho, "partition_waits", "guccho_partition_waits_total",
            "Commands that waited for keys that another worker was using", GUCCHO_READ(s.workers.partition_waits)),
    counter(kGuccho, "partition_wait_seconds", "guccho_partition_wait_seconds_total",
            "Time for which workers slept until such keys were free", GUCCHO_READ(seconds(s.workers.partition_wait_nanos)),
            Format::kSix),
    counter(kGuccho, "exclusive_sections", "guccho_exclusive_sections_total", "Times that all workers were parked",
            GUCCHO_READ(s.workers.exclusive_sections)),
    counter(kGuccho, "exclusive_seconds", "guccho_exclusive_seconds_total", "Time for which workers were parked",
            GUCCHO_READ(seconds(s.workers.exclusive_nanos)), Format::kSix),
    counter(kGuccho, "redirects_moved", "guccho_redirects_moved_total", "Commands answered with MOVED",
            GUCCHO_READ(s.workers.redirects_moved)),
    counter(kGuccho, "redirects_ask", "guccho_redirects_ask_total", "Commands answered with ASK",
            GUCCHO_READ(s.workers.redirects_ask)),
    counter(kGuccho, "router_spans", "guccho_router_spans_total",
            "Commands, transactions and scripts that this node coordinated in a commit of several primaries",
            GUCCHO_READ(s.workers.router_spans)),
    counter(kGuccho, "router_lock_conflicts", "guccho_router_lock_conflicts_total",
            "Locks that these had to ask for in a queue", GUCCHO_READ(s.workers.router_lock_conflicts)),
    counter(kGuccho, "locks_ended", "guccho_locks_ended_total",
            "Locks on this node's slots that ended without their coordinator", GUCCHO_READ(s.workers.locks_ended)),
    counter(kGuccho, "transaction_commits", "guccho_transaction_commits_total",
            "Transactions over several primaries that this node coordinated to their commit",
            GUCCHO_READ(s.workers.transaction_commits)),
    info_only(kGuccho, "transaction_aborts", all_aborts),
    family("guccho_transaction_aborts_total", Type::kCounter,
           "Attempts at such transactions that were undone; the client gets an error for the causes refused, limit and "
           "killed",
           GUCCHO_READ(aborts_by_cause(s))),
    gauge(kGuccho, "transactions_in_doubt", "guccho_transactions_in_doubt",
          "Transactions that are prepared here, and wait for the answer of the shard that decides them",
          GUCCHO_READ(s.transactions.in_doubt)),
    gauge(kGuccho, "transaction_decisions", "guccho_transaction_decisions",
          "Commits that this shard remembers until all other owners have finished",
          GUCCHO_READ(s.transactions.decisions)),
    counter(kGuccho, "router_commands", "guccho_router_commands_total", "Commands taken on the router port",
            GUCCHO_READ(s.workers.router_commands)),
    counter(kGuccho, "router_waits", "guccho_router_waits_total", "Of these, those that waited for a primary",
            GUCCHO_READ(s.workers.router_waits)),
    counter(kGuccho, "router_repeated_reads", "guccho_router_repeated_reads_total",
            "Pipelined reads that ran again, since an earlier one had met a young write or an obstacle",
            GUCCHO_READ(s.workers.router_repeated_reads)),
    counter(kGuccho, "router_retries", "guccho_router_retries_total",
            "Forwarded commands that lost their link, and got their kept reply or were sent again",
            GUCCHO_READ(s.workers.router_retries)),
    counter(kGuccho, "router_timeouts", "guccho_router_timeouts_total", "Of these, those that waited in vain",
            GUCCHO_READ(s.workers.router_timeouts)),
    counter(kGuccho, "router_uncertain", "guccho_router_uncertain_total",
            "Writes whose outcome was lost with their primary", GUCCHO_READ(s.workers.router_uncertain)),
    family("guccho_cross_slot_commands_total", Type::kCounter,
           "Commands of plain clients that needed keys of several slots at once, served or refused",
           cross_slot_commands),
    counter(kGuccho, "protocol_errors", "guccho_protocol_errors_total", "Connections closed for malformed input",
            GUCCHO_READ(s.workers.protocol_errors)),
    counter(kGuccho, "tls_handshake_failures", "guccho_tls_handshake_failures_total", "TLS handshakes that failed",
            GUCCHO_READ(s.tls.handshake_failures)),
    counter(kGuccho, "query_buffer_limit_disconnections", "guccho_query_buffer_limit_disconnections_total",
            "Clients closed at client-query-buffer-limit", GUCCHO_READ(s.workers.query_limit_disconnections)),
    counter(kGuccho, "output_buffer_limit_disconnections", "guccho_output_buffer_limit_disconnections_total",
            "Clients closed at client-output-buffer-limit", GUCCHO_READ(s.workers.output_limit_disconnections)),
    counter(kGuccho, "bus_packets_dropped", "guccho_bus_packets_dropped_total",
            "Bus packets that were malformed or came from strangers", GUCCHO_READ(s.cluster.packets_dropped)),
    counter(kGuccho, "failovers", "guccho_failovers_total", "Times that this node took a primary's role",
            GUCCHO_READ(s.cluster.failovers)),
    counter(kGuccho, "elections_started", "guccho_elections_started_total",
            "Times that this node asked for votes to take its primary's role",
            GUCCHO_READ(s.cluster.elections_started)),
    counter(kGuccho, "elections_won", "guccho_elections_won_total", "Of these, elections that it won",
            GUCCHO_READ(s.cluster.elections_won)),
    counter(kGuccho, "votes", "guccho_votes_total", "Votes that this node gave to others",
            GUCCHO_READ(s.cluster.votes)),
    counter(kGuccho, "suspicions", "guccho_suspicions_total",
            "Times that this node began to suspect another one (PFAIL)", GUCCHO_READ(s.cluster.suspicions)),
    counter(kGuccho, "absences", "guccho_absences_total",
            "Times that this node stood still for so long that it could have been replaced",
            GUCCHO_READ(s.cluster.absences)),
    info_only(kGuccho, "bus_protection", GUCCHO_READ(std::string(s.cluster.bus_protection))),
    gauge(kGuccho, "bus_members_without_proof", "guccho_bus_members_without_proof",
          "Members that have not proved a password or the bus's secret, although clients need a password",
          GUCCHO_READ(s.cluster.members_without_proof)),
    gauge(kGuccho, "members_with_other_settings", "guccho_members_with_other_settings",
          "Members that differ from this node in the directives or users that clients have set through a router port",
          GUCCHO_READ(s.cluster.members_with_other_settings)),
    gauge(kGuccho, "state_not_saved", "guccho_state_not_saved",
          "1 while nodes.conf cannot be written: the node serves, but neither votes nor stands for election",
          GUCCHO_READ(uint64_t{s.cluster.state_not_saved})),
    gauge(kGuccho, "replica_diverged", "guccho_replica_diverged",
          "1 from a write of the primary that this replica could not apply until its next full sync",
          GUCCHO_READ(uint64_t{s.replication.diverged})),
    gauge(kGuccho, "replica_sync_failing", "guccho_replica_sync_failing",
          "1 from a failed attempt to follow the primary until the next sync; replica_sync_error says why",
          GUCCHO_READ(uint64_t{!s.replication.sync_error.empty()})),
    info_only(kGuccho, "replica_sync_error", GUCCHO_READ(s.replication.sync_error)),
    counter(kGuccho, "replica_divergences", "guccho_replica_divergences_total",
            "Times that this replica could not apply a write of its primary", GUCCHO_READ(s.replication.divergences)),
    gauge(kGuccho, "slots_owned", "guccho_slots_owned", "Slots that this node owns; 0 for a replica",
          GUCCHO_READ(s.cluster.slots_owned)),
    gauge(kGuccho, "slots_migrating", "guccho_slots_migrating", "Slots that are open towards another node",
          GUCCHO_READ(s.cluster.slots_migrating)),
    gauge(kGuccho, "slots_importing", "guccho_slots_importing", "Slots that are expected from another node",
          GUCCHO_READ(s.cluster.slots_importing)),
    gauge(kGuccho, "awaiting_data", "guccho_awaiting_data",
          "1: a primary that came back without its data and serves nothing until a replica takes over",
          GUCCHO_READ(uint64_t{s.cluster.awaiting_data})),
    info_only(kGuccho, "acknowledge_mode", GUCCHO_READ(s.cluster.acknowledge_mode)),
    info_only(kGuccho, "acknowledge_fallback", GUCCHO_READ(s.cluster.acknowledge_fallback)),
    info_only(kGuccho, "acknowledge_syncs", GUCCHO_READ(uint64_t{s.cluster.syncs_replies})),
    gauge(kGuccho, "acknowledge_copies", "guccho_acknowledge_copies",
          "At a primary with in-sync sets: the copies that an OK stands for, its own included. Else 0",
          GUCCHO_READ(s.cluster.acknowledge_copies)),
    info_only(kGuccho, "replica_lacks_json", GUCCHO_READ(uint64_t{s.cluster.refuses_json})),
    info_only(kGuccho, "replica_lacks_bloom", GUCCHO_READ(uint64_t{s.cluster.refuses_bloom})),
    info_only(kGuccho, "replica_lacks_sketches", GUCCHO_READ(uint64_t{s.cluster.refuses_sketches})),
    info_only(kGuccho, "replica_lacks_field_expiry", GUCCHO_READ(uint64_t{s.cluster.refuses_field_expiry})),
    info_only(kGuccho, "acknowledge_members", GUCCHO_READ(s.cluster.acknowledge_members)),
    gauge(kGuccho, "acknowledge_member", "guccho_acknowledge_member",
          "1: a replica that has each acknowledged write, by the newest roster that it knows",
          GUCCHO_READ(uint64_t{s.cluster.acknowledge_member})),
    gauge(kGuccho, "unacknowledged_bytes", "guccho_unacknowledged_bytes",
          "Bytes of the replication log that some in-sync replica lacks",
          GUCCHO_READ(s.cluster.unacknowledged_bytes)),
    gauge(kGuccho, "intake_marked", "guccho_intake_marked", "1: only a restore or an import may write to this shard",
          GUCCHO_READ(uint64_t{s.cluster.intake_marked})),
    gauge(kGuccho, "intake_partial", "guccho_intake_partial",
          "1: a restore or an import has not filled this shard yet, so it serves no keys",
          GUCCHO_READ(uint64_t{s.cluster.intake_partial})),
    gauge(kGuccho, "follow_lag_seconds", "guccho_follow_lag_seconds",
          "Age of the copy that an import keeps at this primary; it grows while the import is silent",
          GUCCHO_READ(s.cluster.follow_lag_seconds)),
    gauge(kGuccho, "archive_checkpoint_age_seconds", "guccho_archive_checkpoint_age_seconds",
          "Age of the continuous archive's last stored checkpoint; absent until an archiver has reported one",
          GUCCHO_READ(s.cluster.archive_age_seconds), Format::kPlain,
          [](const Snapshot& s) { return s.cluster.archive_age_seconds >= 0; }),
    family("guccho_tls_certificate_expiry_timestamp_seconds", Type::kGauge,
           "When the first certificate of each file in use ends, seconds since 1970", certificate_ends),
    gauge(kGuccho, "replica_waiters", "guccho_replica_waiters", "Clients whose WAIT or WAITAOF waits for replicas",
          GUCCHO_READ(s.replication.waiters)),
    gauge(kGuccho, "electorate_size", "guccho_electorate_size", "Nodes that vote in a failover",
          GUCCHO_READ(s.cluster.electorate_size)),
    info_only(kGuccho, "voters_rule", GUCCHO_READ(std::string(s.cluster.voters_rule))),
    gauge(kGuccho, "voter", "guccho_voter", "1: this node votes in a failover",
          GUCCHO_READ(uint64_t{s.cluster.is_voter})),
    info_only(kGuccho, "shard_waits", GUCCHO_READ(s.cluster.shard_waits)),
    gauge(kGuccho, "data_generation", "guccho_data_generation", "Which data this node holds; 0: none was ever held",
          GUCCHO_READ(s.cluster.data_generation)),
    gauge(kGuccho, "set_aside_copies", "guccho_set_aside_copies",
          "Snapshots in `set-aside`, of keys that no primary had when this node gave them up",
          GUCCHO_READ(count_set_aside(s, false))),
    gauge(kGuccho, "set_aside_tails", "guccho_set_aside_tails",
          "Files in `set-aside` with the last writes of a copy, which a failover has undone",
          GUCCHO_READ(count_set_aside(s, true))),
    gauge(kGuccho, "store_bytes", "guccho_store_bytes", "Memory of tables and entries",
          GUCCHO_READ(s.workers.store_bytes)),
    gauge(kGuccho, "store_payload_bytes", "guccho_store_payload_bytes", "Of it, all but the tables' buckets",
          GUCCHO_READ(s.workers.store_payload_bytes)),
    family("guccho_loop_turn_seconds", Type::kHistogram, "Length of a worker's loop turn",
           GUCCHO_READ(as_histogram(s.workers.loop_latency))),
    info_only(kGuccho, "loop_turn_p9999_usec", GUCCHO_READ(s.workers.loop_latency.percentile(99.99) / 1000)),
    // Empty unless latency-monitor-threshold is above 0 (see WorkerStats::loop_cpu).
    family("guccho_loop_turn_cpu_seconds", Type::kHistogram,
           "CPU time of a worker's loop turn, while latency-monitor-threshold is above 0",
           GUCCHO_READ(as_histogram(s.workers.loop_cpu))),
    info_only(kGuccho, "loop_turns_with_cpu", GUCCHO_READ(s.workers.loop_cpu.count)),
    info_only(kGuccho, "loop_turn_cpu_p9999_usec", GUCCHO_READ(s.workers.loop_cpu.percentile(99.99) / 1000)),
    info_only(kGuccho, "loop_turn_cpu_max_usec", GUCCHO_READ(s.workers.loop_cpu_max_nanos / 1000)),
    family("guccho_exclusive_section_seconds", Type::kHistogram, "Length of an exclusive section",
           GUCCHO_READ(as_histogram(s.workers.exclusive_latency))),
};

}  // namespace

std::span<const Metric> guccho_table() {
  return kTable;
}

}  // namespace guccho::metrics
