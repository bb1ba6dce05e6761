// No resource ends the operator: seeded random shapes in every field go through all that reads, renders and plans.
#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "node/base/random.h"
#include "operator/backend/kubernetes/observation.h"
#include "operator/backend/kubernetes/rendering.h"
#include "operator/backend/kubernetes/volumes.h"
#include "operator/model/parse.h"
#include "operator/model/yaml.h"
#include "operator/plan/plan.h"
#include "tests/unit/sampling.h"

namespace guccho::ops::kubernetes {
namespace {

// Values at the edges of what the operator reads.
const json& edge_values() {
  static const json kValues = [] {
    json values = json::parse(R"([null, true, 0, -1, 1.5, 1e308, 2147483647, 9223372036854775807, 18446744073709551615,
        "", " ", "0", "-5", "2147483647", "99999999999999999999Pi", "nan", "1e999", "1m", "\"", "\"\"", "{}", "{0} %s",
        "\u0000", "a\nb", "\u044f\ud83d\ude00", "node", "allkeys-lru", "0-99999", "9999-99-99T99:99:99Z",
        "0000-01-01T00:00:00Z", "9999-12-31T23:59:59.999999999999Z"])");
    values.push_back(std::string(4096, '1'));
    values.push_back(std::string(200'000, '1'));
    return values;
  }();
  return kValues;
}

json any_shape(Rng& rng, int depth) {
  static const std::vector<std::string> kNames = {
      "name",   "containers", "volumes", "resources",   "limits",    "memory",           "metadata",
      "labels", "spec",       "0",       "annotations", "maxmemory", "maxmemory-policy", "shutdown-timeout"};
  const uint64_t kind = rng.below(depth > 0 ? 5 : 1);
  if (kind < 2) return edge_values()[rng.below(edge_values().size())];
  json out = kind == 2 ? json::array() : json::object();
  for (uint64_t left = rng.below(4); left > 0; --left) {
    json part = any_shape(rng, depth - 1);
    (out.is_array() ? out.emplace_back() : out[kNames[rng.below(kNames.size())]]) = std::move(part);
  }
  return out;
}

// With the free-form parts that the operator looks into.
json resource_with_every_field() {
  std::stringstream text;
  text << std::ifstream(GUCCHO_EVERY_FIELD).rdbuf();
  json resource = *json_of_yaml(text.str());
  json& spec = resource["spec"];
  spec["primaries"] = 2;
  spec["paused"] = false;
  spec["config"].update({{"maxmemory", "1gb"}, {"maxmemory-policy", "noeviction"}, {"shutdown-timeout", 1}});
  spec["podTemplate"]["spec"].update(json::parse(R"({"terminationGracePeriodSeconds": 1, "volumes": [{"name": "data"}],
      "containers": [{"name": "node", "resources": {"limits": {"memory": "1Gi"}}}]})"));
  return resource;
}

void list_places(const json& value, const json::json_pointer& at, std::vector<json::json_pointer>& out) {
  if (!at.empty()) out.push_back(at);
  if (!value.is_structured()) return;
  for (const auto& item : value.items()) list_places(item.value(), at / item.key(), out);
}

// As a round does, with an API server that takes every pod.
void work_on(RedisCluster cluster) {
  for (const json& object : {config_secret(cluster, "r1"), app_secret(cluster, "p"), service(cluster),
                             nodes_service(cluster), disruption_budget(cluster, 0, 1)}) {
    EXPECT_FALSE(object.dump().empty());
  }
  Objects objects;
  objects.complete = true;
  objects.stateful_sets = {stateful_set(cluster, 0, 1, "r1")};
  json pod = objects.stateful_sets[0]["spec"]["template"];
  pod["metadata"]["name"] = cluster.key.name + "-0-0";
  objects.pods = {pod};
  History history;
  history.saw_pod(pod);
  history.miss_pods_of(cluster, objects, UnixMillis());
  Observed observed{.world = world_of(cluster, objects, history, UnixMillis()), .nodes = {}};
  observed.world.memory_limit = memory_limit_of(cluster.spec);
  observed.world.troubles = troubles_of_storage(cluster, objects.stateful_sets);
  NodeStatus& node = observed.nodes[{0, 0}];
  node.id = Rng(1).node_id();
  node.slots = {{Slot(0), Slot(kSlotCount - 1)}};
  cluster.status = plan(observed, cluster, UnixMillis()).status;
  EXPECT_FALSE(to_json(cluster).empty());
}

// Returns whether the schema took it.
bool try_shape(json resource, const json::json_pointer& place, const json& shape) {
  SCOPED_TRACE(place.to_string() + " = " + shape.dump().substr(0, 200));
  resource[place] = shape;
  bool taken = false;
  EXPECT_NO_THROW({
    auto cluster = parse_resource(resource.dump());
    taken = cluster.has_value();
    if (taken) work_on(std::move(*cluster));
  });
  return taken;
}

TEST(AnyShape, InAnyFieldIsRefusedOrWorkedOn) {
  const json resource = resource_with_every_field();
  std::vector<json::json_pointer> places;
  list_places(resource, json::json_pointer(), places);
  Rng rng(1);
  int taken = 0;
  for (size_t at = 0; at < places.size(); at += sampling_step()) {
    const json::json_pointer& place = places[at];
    for (const json& shape : {edge_values().back(), json(INT32_MAX), json(INT64_MAX)}) {
      taken += try_shape(resource, place, shape);
    }
    for (int i = 0; i < 10; ++i) taken += try_shape(resource, place, any_shape(rng, i % 4));
  }
  EXPECT_GT(taken, 200 / sampling_step());
}

}  // namespace
}  // namespace guccho::ops::kubernetes
