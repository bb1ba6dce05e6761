// A required node affinity by the machine's name. Its terms are alternatives, so each of them gets the requirement.
#include "operator/backend/kubernetes/steering.h"

#include "operator/backend/kubernetes/naming.h"

namespace guccho::ops::kubernetes {
namespace {

using nlohmann::json;

constexpr const char* kRequired = "requiredDuringSchedulingIgnoredDuringExecution";

json requirement_of(const json& machine) {
  return {{"key", "metadata.name"}, {"operator", "In"}, {"values", json::array({machine})}};
}

void drop_if_empty(json& object, const char* field) {
  if (object.contains(field) && object.at(field).empty()) object.erase(field);
}

void remove_steering(json& pod) {
  json& annotations = pod["metadata"]["annotations"];
  if (!annotations.contains(kSteerAnnotation)) return;
  const json ours = requirement_of(annotations.at(kSteerAnnotation));
  annotations.erase(kSteerAnnotation);
  json& affinity = pod["spec"]["affinity"];
  json& required = affinity["nodeAffinity"][kRequired];
  json terms = json::array();
  for (json& term : required["nodeSelectorTerms"]) {
    json& fields = term["matchFields"];
    if (fields.is_array() && !fields.empty() && fields.back() == ours) fields.erase(fields.size() - 1);
    drop_if_empty(term, "matchFields");
    if (!term.empty()) terms.push_back(std::move(term));
  }
  required["nodeSelectorTerms"] = std::move(terms);
  drop_if_empty(required, "nodeSelectorTerms");
  drop_if_empty(affinity["nodeAffinity"], kRequired);
  drop_if_empty(affinity, "nodeAffinity");
}

}  // namespace

void steer_to(json& pod, const std::string& machine) {
  remove_steering(pod);
  if (machine.empty()) return;
  pod["metadata"]["annotations"][kSteerAnnotation] = machine;
  json& terms = pod["spec"]["affinity"]["nodeAffinity"][kRequired]["nodeSelectorTerms"];
  if (terms.empty()) terms = json::array({json::object()});
  for (json& term : terms) term["matchFields"].push_back(requirement_of(machine));
}

}  // namespace guccho::ops::kubernetes
