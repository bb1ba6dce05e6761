// A selector that names one of the operator's own labels means the nodes on purpose.
#include "operator/backend/kubernetes/foreign_selectors.h"

#include <fmt/format.h>

#include <algorithm>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/naming.h"

namespace guccho::ops::kubernetes {
namespace {

using nlohmann::json;

constexpr size_t kMostSelectorsNamed = 5;

bool means_nodes(const json& match_labels) {
  const auto entries = match_labels.items();
  return std::any_of(entries.begin(), entries.end(), [](const auto& label) {
    return label.key().starts_with("guccho.io/") || label.key().starts_with("statefulset.kubernetes.io/") ||
           label.value() == "guccho" || label.value() == kManager;
  });
}

bool has_all_labels(const json& labels, const json& match_labels) {
  const auto entries = match_labels.items();
  return std::all_of(entries.begin(), entries.end(),
                     [&](const auto& label) { return member_at(labels, {label.key().c_str()}) == label.value(); });
}

bool meets_expression(const json& labels, const json& expression) {
  const json& value = member_at(labels, {string_at(expression, {"key"}).c_str()});
  const json& values = member_at(expression, {"values"});
  const std::string& operation = string_at(expression, {"operator"});
  const bool is_listed = std::find(values.begin(), values.end(), value) != values.end();
  if (operation == "In" || operation == "NotIn") return is_listed == (operation == "In");
  return value.is_null() == (operation == "DoesNotExist");
}

bool draws_clients(const json& service, const json& labels) {
  const json& selector = member_at(service, {"spec", "selector"});
  return !selector.empty() && has_all_labels(labels, selector) && !means_nodes(selector);
}

// Kubernetes evicts no pod that has two budgets, so beside ours even a deliberate one does harm.
bool blocks_evictions(const json& budget, const json& labels, const RedisClusterSpec& spec) {
  const json& selector = member_at(budget, {"spec", "selector"});
  if (selector.is_null() || string_at(budget, {"metadata", "labels", kManagedByLabel}) == kManager) return false;
  const json& match_labels = member_at(selector, {"matchLabels"});
  const json& expressions = member_at(selector, {"matchExpressions"});
  return has_all_labels(labels, match_labels) && (spec.disruption_budget || !means_nodes(match_labels)) &&
         std::all_of(expressions.begin(), expressions.end(),
                     [&](const json& expression) { return meets_expression(labels, expression); });
}

}  // namespace

std::optional<Trouble> selected_by_others(const RedisCluster& cluster, const json& pod,
                                          const std::vector<kube::Object>& services,
                                          const std::vector<kube::Object>& budgets) {
  const json& labels = member_at(pod, {"metadata", "labels"});
  std::vector<std::string> findings;
  for (const kube::Object& service : services) {
    if (draws_clients(*service, labels))
      findings.push_back(fmt::format("Service {} sends its clients to them", object_name(*service)));
  }
  const char* reason = findings.empty() ? "PodDisruptionBudget" : "Service";
  for (const kube::Object& budget : budgets) {
    if (blocks_evictions(*budget, labels, cluster.spec))
      findings.push_back(fmt::format("PodDisruptionBudget {} blocks their eviction", object_name(*budget)));
  }
  if (findings.empty()) return std::nullopt;
  findings.resize(std::min(findings.size(), kMostSelectorsNamed));
  return Trouble{"SelectedByOthers", reason,
                 fmt::format("other objects select the nodes' pods: {}. Narrow their selectors, or keep the label off "
                             "the pods with spec.podsInherit.labels",
                             fmt::join(findings, "; "))};
}

}  // namespace guccho::ops::kubernetes
