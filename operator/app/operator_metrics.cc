// Keeps the figures of the rounds, and prints them by the table of metrics.
#include "operator/app/operator_metrics.h"

#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

#include <mutex>
#include <type_traits>
#include <utility>
#include <variant>

#include "node/base/clock.h"
#include "node/base/encoding.h"
#include "operator/app/metrics_table.h"

namespace guccho::ops::app {
namespace {

// `series` has the labels that come before the row's own.
void add_samples(const MetricRow& row, const Samples& samples, const prometheus::ClientMetric& series,
                 prometheus::MetricFamily& family) {
  for (const Sample& sample : samples) {
    prometheus::ClientMetric& added = family.metric.emplace_back(series);
    for (size_t i = 0; i < row.labels.size(); ++i) {
      // Prometheus drops the whole page for one value that is not UTF-8.
      added.label.push_back({std::string(row.labels[i]), escape_invalid_utf8(sample.labels.at(i))});
    }
    added.counter.value = added.gauge.value = sample.value;
  }
}

prometheus::MetricFamily family_of(const MetricRow& row, const OperatorFigures& figures) {
  prometheus::MetricFamily family{std::string(row.name), std::string(row.help), row.type, {}};
  if (const auto* read = std::get_if<ReadOperator>(&row.read)) add_samples(row, (*read)(figures), {}, family);
  if (const auto* read = std::get_if<ReadHistogram>(&row.read)) family.metric.push_back((*read)(figures));
  if (const auto* read = std::get_if<ReadCluster>(&row.read)) {
    for (const auto& [key, cluster] : figures.clusters) {
      prometheus::ClientMetric series;
      series.label = {{"namespace", key.namespace_name}, {"cluster", key.name}};
      add_samples(row, (*read)(cluster), series, family);
    }
  }
  return family;
}

// rate() misses the first step of a kind, unless its series was there before.
template <class... Kinds>
void start_at_zero(ClusterFigures& figures, std::type_identity<std::variant<Kinds...>> /*kinds*/) {
  (figures.steps.try_emplace(std::string(name_of(Kinds{}))), ...);
}

void note_places(ClusterFigures& figures, const RedisClusterStatus& status, Instant now) {
  auto before = std::exchange(figures.out_of_sync_since, {});
  const auto note = [&](InstanceId place, bool is_in_sync) {
    figures.out_of_sync_since[place] = is_in_sync ? std::nullopt : std::optional(before[place].value_or(now));
  };
  for (const NodeSummary& node : status.nodes) note(node.instance, false);
  const ClusterFigures::Wanted wanted = figures.wanted.value_or(ClusterFigures::Wanted());
  for (int shard = 0; shard < wanted.primaries; ++shard) {
    for (int ordinal = 0; ordinal <= wanted.replicas; ++ordinal) note({shard, ordinal}, false);
  }
  // A place can list a former node beside its present one.
  for (const NodeSummary& node : status.nodes) {
    if (node.in_sync && !node.is_silent && !node.ended) note(node.instance, true);
  }
  figures.planned_at = now;
}

}  // namespace

struct OperatorMetrics::State {
  std::mutex mutex;
  OperatorFigures figures;
};

OperatorMetrics::OperatorMetrics() : state_(std::make_unique<State>()) {}
OperatorMetrics::~OperatorMetrics() = default;

void OperatorMetrics::set_leading(bool leading) {
  const std::lock_guard lock(state_->mutex);
  state_->figures.leading = leading;
  if (!leading) state_->figures.clusters.clear();
}

void OperatorMetrics::add_round(const ObjectKey& cluster, const Outcome& outcome, const RedisClusterSpec* spec) {
  const std::lock_guard lock(state_->mutex);
  OperatorFigures& all = state_->figures;
  if (!all.leading) return;
  if (!outcome.failed && !outcome.again) {  // the resource is gone
    all.clusters.erase(cluster);
    return;
  }
  all.round_seconds.Observe(std::chrono::duration<double>(outcome.duration).count());
  ClusterFigures& figures = all.clusters[cluster];
  figures.name = cluster.name;
  if (figures.steps.empty()) start_at_zero(figures, std::type_identity<Step>());
  figures.last_round_failed = outcome.failed;
  ++(outcome.failed ? figures.failed_rounds : figures.ok_rounds);
  if (spec != nullptr) figures.wanted = {.primaries = spec->primaries, .replicas = spec->replicas_per_primary};
  if (!outcome.plan) return;
  for (const Step& step : outcome.plan->steps) ++figures.steps[std::string(name_of(step))];
  figures.status = outcome.plan->status;
  figures.last_ends = outcome.plan->last_ends;
  figures.checkpoint_age = outcome.plan->checkpoint_age;
  figures.failing_backup = outcome.plan->failing_backup;
  note_places(figures, outcome.plan->status, monotonic_now());
}

std::string OperatorMetrics::text() const {
  std::vector<prometheus::MetricFamily> families;
  {
    const std::lock_guard lock(state_->mutex);
    for (const MetricRow& row : metrics_table()) families.push_back(family_of(row, state_->figures));
  }
  std::erase_if(families, [](const prometheus::MetricFamily& family) { return family.metric.empty(); });
  return prometheus::TextSerializer().Serialize(families);
}

}  // namespace guccho::ops::app
