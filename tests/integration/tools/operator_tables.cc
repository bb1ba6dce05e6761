// Prints as JSON the operator's table of metrics, which directives need a restart, and the CRDs that its arguments
// name, with their fields in order.
#include <fmt/core.h>

#include <fstream>
#include <nlohmann/json.hpp>
#include <span>
#include <sstream>

#include "node/config/directives.h"
#include "operator/app/metrics_table.h"
#include "operator/model/render.h"
#include "operator/model/yaml.h"

namespace {

using namespace guccho::ops;
using nlohmann::ordered_json;

ordered_json in_file_order(const nlohmann::json& value, const Lines& lines) {
  if (!value.is_structured() || value.empty()) return ordered_json::parse(value.dump());
  ordered_json out;
  for (const Lines& part : lines.parts) {
    if (value.is_array()) {
      out.push_back(in_file_order(value.at(out.size()), part));
    } else {
      out[part.key] = in_file_order(value.at(part.key), part);
    }
  }
  return out;
}

const char* type_name(prometheus::MetricType type) {
  if (type == prometheus::MetricType::Histogram) return "histogram";
  return type == prometheus::MetricType::Counter ? "counter" : "gauge";
}

}  // namespace

int main(int argc, char** argv) {
  ordered_json out;
  for (const app::MetricRow& row : app::metrics_table()) {
    out["metrics"].push_back({{"name", row.name},
                              {"type", type_name(row.type)},
                              {"labels", row.labels},
                              {"help", row.help},
                              {"ofCluster", std::holds_alternative<app::ReadCluster>(row.read)}});
  }
  for (const guccho::config::Directive& directive : guccho::config::directives()) {
    ordered_json& entry = out["directives"][std::string(directive.name)];
    entry["immutable"] = directive.has(guccho::config::kImmutable);
    entry["protected"] = directive.has(guccho::config::kProtected);
    entry["operatorRestarts"] = needs_restart(directive.name);
  }
  for (const char* path : std::span(argv + 1, argv + argc)) {
    std::ostringstream text;
    text << std::ifstream(path).rdbuf();
    const YamlDocument crd = documents_of_yaml(text.str()).value().at(0);
    out["crds"].push_back(in_file_order(crd.value, crd.lines));
  }
  fmt::print("{}\n", out.dump());
}
