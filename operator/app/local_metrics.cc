// The nodes get the labels that the chart's PodMonitor gives to pods, so the same dashboards and alerts work.
#include "operator/app/local_metrics.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <string>

#include "operator/backend/kubernetes/naming.h"

namespace guccho::ops::app {
namespace {

// After an error, Prometheus keeps the targets that it has.
metrics::Page targets_page(const local::StateDir& state) {
  const auto cluster = state.resource();
  const auto places = state.places();
  if (!cluster || !*cluster || !places) return {.ok = false, .text = "the state directory cannot be read\n"};
  const ObjectKey& key = (*cluster)->key;
  nlohmann::json targets = nlohmann::json::array();
  for (const InstanceId id : *places) {
    const auto facts = state.facts(id);
    if (!facts || facts->place.removed || facts->place.metrics_port == 0) continue;
    const std::string& host = facts->place.host;
    const std::string address =
        fmt::format("{}:{}", host.contains(':') ? "[" + host + "]" : host, facts->place.metrics_port);
    targets.push_back({{"targets", nlohmann::json::array({address})},
                       {"labels",
                        {{"namespace", key.namespace_name},
                         {"cluster", key.name},
                         {"pod", kubernetes::pod_name(key.name, id)},
                         {"shard", std::to_string(id.shard)}}}});
  }
  return {.text = targets.dump(), .type = "application/json"};
}

}  // namespace

Result<std::unique_ptr<metrics::HttpPages>> serve_local_metrics(const local::StateDir& state, const std::string& host,
                                                                uint16_t port, const OperatorMetrics& figures) {
  const auto metrics_page = [&figures] {
    return metrics::Page{.text = figures.text(), .type = "text/plain; version=0.0.4"};
  };
  return metrics::HttpPages::serve(
      {&host, 1}, port, "--metrics-port",
      {{"/metrics", metrics_page}, {"/targets", [&state] { return targets_page(state); }}});
}

}  // namespace guccho::ops::app
