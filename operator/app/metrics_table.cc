// One row for each metric of the operator. A released metric keeps its name and its labels: with a new label,
// Prometheus would begin a new series at each change of its value, and users' alerts would begin to wait again.
#include "operator/app/metrics_table.h"

#include <chrono>

#include "operator/backend/kubernetes/naming.h"

namespace guccho::ops::app {
namespace {

constexpr auto kGauge = prometheus::MetricType::Gauge;
constexpr auto kCounter = prometheus::MetricType::Counter;

Samples unlabelled(int value) {
  return {{{}, static_cast<double>(value)}};
}

// In seconds since 1970.
Samples backup_time(const ClusterFigures& cluster, std::optional<UnixMillis> BackupStatus::* field) {
  if (!cluster.status || !cluster.status->transfers.backup) return {};
  const std::optional<UnixMillis> time = *cluster.status->transfers.backup.*field;
  if (!time) return {};
  return {{{}, std::chrono::duration<double>(time->time_since_epoch()).count()}};
}

Samples gap_end_time(const ClusterFigures& cluster) {
  if (!cluster.status || !cluster.status->transfers.archive) return {};
  const UnixMillis end =
      cluster.status->transfers.archive->last_gap().value_or(ArchiveWindow()).to.value_or(UnixMillis());
  return {{{}, std::chrono::duration<double>(end.time_since_epoch()).count()}};
}

Samples checkpoint_seconds(const ClusterFigures& cluster) {
  if (!cluster.checkpoint_age) return {};
  return {{{}, std::chrono::duration<double>(*cluster.checkpoint_age).count()}};
}

Samples rounds_by_result(const ClusterFigures& cluster) {
  return {{{"ok"}, static_cast<double>(cluster.ok_rounds)}, {{"failed"}, static_cast<double>(cluster.failed_rounds)}};
}

Samples steps_by_kind(const ClusterFigures& cluster) {
  Samples samples;
  for (const auto& [kind, count] : cluster.steps) samples.push_back({{kind}, static_cast<double>(count)});
  return samples;
}

Samples condition_values(const ClusterFigures& cluster) {
  if (!cluster.status) return {};
  Samples samples;
  for (const Condition& condition : cluster.status->conditions) {
    samples.push_back({{condition.type}, condition.status == ConditionStatus::kTrue ? 1.0 : 0.0});
  }
  return samples;
}

Samples condition_reasons(const ClusterFigures& cluster) {
  if (!cluster.status) return {};
  Samples samples;
  for (const Condition& condition : cluster.status->conditions) {
    samples.push_back({{condition.type, std::string(to_string(condition.status)), condition.reason}, 1});
  }
  return samples;
}

Samples shards_that_are_down(const ClusterFigures& cluster) {
  if (!cluster.status) return {};
  Samples samples;
  const std::vector<DownShard>& all = cluster.status->shards_down;
  for (const DownShard& down : all) samples.push_back({{std::to_string(down.shard), down.reason, down.command}, 1});
  if (all.empty()) samples.push_back({{"", "", ""}, 0});
  return samples;
}

// By the pod's name. A pod that never ended is there with zeros, so that Prometheus sees its first restart as an
// increase.
std::map<std::string, LastEnd> ends_of_pods(const ClusterFigures& cluster) {
  if (!cluster.status) return {};
  std::map<std::string, LastEnd> ends;
  for (const auto& [place, end] : cluster.last_ends) ends.emplace(kubernetes::pod_name(cluster.name, place), end);
  const ClusterFigures::Wanted wanted = cluster.wanted.value_or(ClusterFigures::Wanted());
  for (int shard = 0; shard < wanted.primaries; ++shard) {
    for (int ordinal = 0; ordinal <= wanted.replicas; ++ordinal) {
      ends.try_emplace(kubernetes::pod_name(cluster.name, {shard, ordinal}));
    }
  }
  return ends;
}

Samples pod_restarts(const ClusterFigures& cluster) {
  Samples samples;
  for (const auto& [pod, end] : ends_of_pods(cluster)) samples.push_back({{pod}, static_cast<double>(end.restarts)});
  return samples;
}

Samples pod_end_times(const ClusterFigures& cluster) {
  Samples samples;
  for (const auto& [pod, end] : ends_of_pods(cluster)) {
    const auto seconds = std::chrono::floor<std::chrono::seconds>(end.at.time_since_epoch());
    samples.push_back({{pod, end.reason}, static_cast<double>(seconds.count())});
  }
  return samples;
}

Samples seconds_out_of_sync(const ClusterFigures& cluster) {
  Samples samples;
  for (const auto& [place, since] : cluster.out_of_sync_since) {
    const std::chrono::duration<double> time = cluster.planned_at - since.value_or(cluster.planned_at);
    samples.push_back({{kubernetes::pod_name(cluster.name, place), std::to_string(place.shard)}, time.count()});
  }
  return samples;
}

Samples failing_backups(const ClusterFigures& cluster) {
  if (!cluster.status) return {};
  Samples samples;
  const auto add_if_true = [&](std::string_view type, const std::string& backup) {
    const Condition* condition = cluster.status->condition(type);
    const bool is_true = condition != nullptr && condition->status == ConditionStatus::kTrue;
    if (is_true) samples.push_back({{backup, condition->reason}, 1});
    return is_true;
  };
  add_if_true("BackupFailing", cluster.failing_backup.empty() ? "schedule" : "RedisBackup/" + cluster.failing_backup);
  // The condition waits for minutes, and `guccho up` does not have it.
  const std::optional<ArchiveStatus>& archive = cluster.status->transfers.archive;
  if (!add_if_true("ArchiveFailing", "archive") && archive) {
    const bool store_fails = !archive->store_error.empty();
    if (store_fails || archive->phase == ArchiveStatus::Phase::kBehind)
      samples.push_back({{"archive", store_fails ? "StoreFails" : "Behind"}, 1});
  }
  if (samples.empty()) samples.push_back({{"", ""}, 0});
  return samples;
}

}  // namespace

std::span<const MetricRow> metrics_table() {
  using Cluster = const ClusterFigures&;
  using Operator = const OperatorFigures&;
  // clang-format off
  static const MetricRow kRows[] = {
      {"guccho_operator_leader", kGauge, {}, "1 while this operator leads, 0 while it stands by",
       +[](Operator o) { return unlabelled(o.leading ? 1 : 0); }},
      {"guccho_operator_round_seconds", prometheus::MetricType::Histogram, {}, "How long one reconcile took",
       +[](Operator o) { return o.round_seconds.Collect(); }},
      {"guccho_operator_rounds_total", kCounter, {"result"}, "Reconciles of the cluster, by result: ok or failed",
       rounds_by_result},
      {"guccho_operator_last_round_failed", kGauge, {},
       "1 if the last reconcile of the cluster failed; its other metrics may then be out of date",
       +[](Cluster c) { return unlabelled(c.last_round_failed ? 1 : 0); }},
      {"guccho_operator_steps_total", kCounter, {"step"}, "Steps that were planned, by kind", steps_by_kind},
      {"guccho_cluster_condition", kGauge, {"condition"},
       "1 while a condition of the cluster's status is True, 0 while it is False or Unknown", condition_values},
      {"guccho_cluster_condition_reason", kGauge, {"condition", "status", "reason"},
       "Always 1; the labels have the status and the reason of each condition", condition_reasons},
      {"guccho_cluster_shard_down", kGauge, {"shard", "reason", "command"},
       "1 for each shard that waits for a missing node or for a person; a single 0 if none does", shards_that_are_down},
      {"guccho_cluster_instances_wanted", kGauge, {}, "Nodes that the resource asks for",
       +[](Cluster c) { return c.wanted ? unlabelled(c.wanted->primaries * (1 + c.wanted->replicas)) : Samples(); }},
      {"guccho_cluster_replicas_wanted", kGauge, {}, "Replicas that the resource asks for, for each primary",
       +[](Cluster c) { return c.wanted ? unlabelled(c.wanted->replicas) : Samples(); }},
      {"guccho_cluster_instances_ready", kGauge, {}, "Primaries that serve their slots, and replicas that are synced",
       +[](Cluster c) { return c.status ? unlabelled(c.status->ready_instances) : Samples(); }},
      {"guccho_cluster_shards", kGauge, {}, "Shards that share the slots; 0 until a new cluster gets its slots",
       +[](Cluster c) { return c.status ? unlabelled(c.status->shards) : Samples(); }},
      {"guccho_cluster_slots_to_move", kGauge, {}, "Slots that still have to move to another shard",
       +[](Cluster c) { return c.status ? unlabelled(c.status->moves ? c.status->moves->slots_left : 0) : Samples(); }},
      {"guccho_backup_last_timestamp_seconds", kGauge, {}, "The moment that the newest RedisBackup holds, in seconds since 1970",
       +[](Cluster c) { return backup_time(c, &BackupStatus::last_time); }},
      {"guccho_backup_due_timestamp_seconds", kGauge, {}, "The first scheduled time after that backup; absent without a schedule",
       +[](Cluster c) { return backup_time(c, &BackupStatus::due); }},
      {"guccho_cluster_checkpoint_age_seconds", kGauge, {},
       "Age of the archive's last checkpoint, or the time spent waiting for one; absent without spec.backup.archive",
       checkpoint_seconds},
      {"guccho_cluster_archive_gap_end_timestamp_seconds", kGauge, {},
       "When the archive's last gap ended, in seconds since 1970; 0 without a gap; absent without spec.backup.archive",
       gap_end_time},
      {"guccho_backup_failing", kGauge, {"backup", "reason"},
       "1 for a RedisBackup, the schedule or the archive while it fails; a single 0 if none does", failing_backups},
      {"guccho_pod_out_of_sync_seconds", kGauge, {"pod", "shard"},
       "How long this operator has seen the pod's node absent, silent or not in sync; 0 while it is well",
       seconds_out_of_sync},
      {"guccho_pod_restarts_total", kCounter, {"pod"}, "Restarts of the pod's node", pod_restarts},
      {"guccho_pod_last_end_timestamp_seconds", kGauge, {"pod", "reason"},
       "When the pod's node last ended, in seconds since 1970, and why; 0 if the operator knows of no end",
       pod_end_times},
  };
  // clang-format on
  return kRows;
}

}  // namespace guccho::ops::app
