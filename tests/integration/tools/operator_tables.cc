// Prints as JSON the operator's table of metrics, and the schema of the resource with its fields in the CRD's order.
#include <fmt/core.h>

#include <nlohmann/json.hpp>

#include "operator/app/metrics_table.h"
#include "operator/model/crd.h"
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

int main() {
  ordered_json out;
  for (const app::MetricRow& row : app::metrics_table()) {
    out["metrics"].push_back({{"name", row.name},
                              {"type", type_name(row.type)},
                              {"labels", row.labels},
                              {"help", row.help},
                              {"ofCluster", std::holds_alternative<app::ReadCluster>(row.read)}});
  }
  const YamlDocument crd = documents_of_yaml(kCrdYaml).value().at(0);
  out["crd"] = in_file_order(crd.value, crd.lines);
  const YamlDocument users = documents_of_yaml(kUserCrdYaml).value().at(0);
  out["userCrd"] = in_file_order(users.value, users.lines);
  fmt::print("{}\n", out.dump());
}
