// The table of the operator's metrics, and the figures that it reads. `./dev docs` makes a page of the manual from it.
#pragma once

#include <prometheus/histogram.h>
#include <prometheus/metric_type.h>

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "operator/plan/plan.h"

namespace guccho::ops::app {

struct ClusterFigures {
  struct Wanted {
    int primaries = 0;
    int replicas = 0;  // of each primary
  };

  std::string name;
  uint64_t ok_rounds = 0;
  uint64_t failed_rounds = 0;
  bool last_round_failed = false;
  std::map<std::string, uint64_t> steps;     // by kind
  std::optional<Wanted> wanted;              // once the resource was read
  std::optional<RedisClusterStatus> status;  // of the last plan
  std::map<InstanceId, LastEnd> last_ends;
  std::optional<Millis> checkpoint_age;
  std::string failing_backup;
  // Each place that the resource asks for or that has a node. Nullopt: its node serves or is in sync.
  std::map<InstanceId, std::optional<Instant>> out_of_sync_since;
  Instant planned_at;
};

struct OperatorFigures {
  bool leading = false;
  prometheus::Histogram round_seconds{
      prometheus::Histogram::BucketBoundaries{0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10}};
  std::map<ObjectKey, ClusterFigures> clusters;
};

struct Sample {
  std::vector<std::string> labels;  // a value for each of the row's labels
  double value = 0;
};
using Samples = std::vector<Sample>;

using ReadOperator = Samples (*)(const OperatorFigures&);
using ReadHistogram = prometheus::ClientMetric (*)(const OperatorFigures&);
using ReadCluster = Samples (*)(const ClusterFigures&);  // its samples also get the labels namespace and cluster

struct MetricRow {
  std::string_view name;
  prometheus::MetricType type;
  std::vector<std::string_view> labels;
  std::string_view help;
  std::variant<ReadOperator, ReadHistogram, ReadCluster> read;
};

std::span<const MetricRow> metrics_table();

}  // namespace guccho::ops::app
