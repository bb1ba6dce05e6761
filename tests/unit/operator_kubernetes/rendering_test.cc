// Rendering, held to golden files: a change of one is a change of running clusters. GUCCHO_WRITE_GOLDEN=1 writes them
// anew.
#include "operator/backend/kubernetes/rendering.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <sstream>

#include "operator/model/parse.h"
#include "operator/settings/record.h"

namespace guccho::ops::kubernetes {
namespace {

RedisCluster cluster_of(const std::string& spec) {
  auto cluster = parse_resource(
      "apiVersion: guccho.io/v1\nkind: RedisCluster\nmetadata: {name: shop, namespace: web, "
      "uid: 1b2f}\nspec: " +
      spec);
  EXPECT_TRUE(cluster) << cluster.error().text;
  cluster->status.version = "0.5.0";
  cluster->status.image = "guccho:0.5.0";
  return std::move(*cluster);
}

void expect_golden(const std::string& name, const json& rendered) {
  const std::string path = std::string(GUCCHO_GOLDEN) + "/" + name + ".json";
  const std::string text = rendered.dump(2) + "\n";
  if (std::getenv("GUCCHO_WRITE_GOLDEN")) {
    std::ofstream(path) << text;
    return;
  }
  std::stringstream golden;
  golden << std::ifstream(path).rdbuf();
  EXPECT_EQ(text, golden.str()) << path << ": running pods would be restarted, or could not be found any more";
}

TEST(Rendering, TheShortestResource) {
  const RedisCluster cluster = cluster_of("{primaries: 3}");
  expect_golden("shortest", json::array({nodes_service(cluster), service(cluster), config_secret(cluster, "r1"),
                                         auth_secret(cluster, "pass word\""), app_secret(cluster, "secret"),
                                         stateful_set(cluster, 1, 2, "r1"), disruption_budget(cluster, 1, 2)}));
}

TEST(Rendering, WhatAPersonCanSet) {
  RedisCluster cluster = cluster_of(
      "{primaries: 3, replicasPerPrimary: 2, image: 'own:1', config: {maxmemory-policy: allkeys-lru, shutdown-timeout: "
      "60},"
      " resources: {requests: {cpu: 500m, memory: 2Gi}, limits: {memory: 2Gi}}}");
  cluster.spec.placement = {.topology_key = "topology.kubernetes.io/zone", .required = true};
  cluster.spec.image_pull_secrets = {"registry-login"};
  cluster.spec.pod_template = R"({"metadata": {"labels": {"team": "checkout", "guccho.io/cluster": "stolen"}},
      "spec": {"priorityClassName": "stateful", "containers": [{"name": "log", "image": "shipper:1"}]}})";
  expect_golden("everything", json::array({config_secret(cluster, "r2"), stateful_set(cluster, 0, 3, "r2"),
                                           disruption_budget(cluster, 0, 3)}));
}

TEST(Rendering, SpreadPodsWithTheUserOfThePlatform) {
  RedisCluster cluster = cluster_of("{primaries: 3}");
  cluster.status.spread = true;
  expect_golden("spread", stateful_set(cluster, 1, 2, "r1", PodUser::kOfPlatform));
}

TEST(Rendering, TheOperatorFindsItsPodsWhateverTheTemplateSays) {
  RedisCluster cluster = cluster_of("{primaries: 1}");
  cluster.spec.pod_template = R"({"metadata": {"labels": {"guccho.io/shard": "7"}}})";
  const json set = stateful_set(cluster, 0, 1, "r1");
  EXPECT_TRUE(has_all_of(set["spec"]["template"]["metadata"]["labels"], set["spec"]["selector"]["matchLabels"]));
}

TEST(Rendering, TheMemoryLimitIsThatOfTheNodesContainer) {
  RedisCluster cluster = cluster_of("{primaries: 1, resources: {limits: {memory: 2Ki}}}");
  EXPECT_EQ(memory_limit_of(cluster.spec), 2048u);
  cluster.spec.pod_template = R"({"spec": {"containers": [{"name": "log", "resources": {"limits": {"memory": "1"}}},
                                                          {"name": "node", "resources": {"limits": {"memory": "1Ki"}}}]}})";
  EXPECT_EQ(memory_limit_of(cluster.spec), 1024u);
  EXPECT_EQ(memory_limit_of(cluster_of("{primaries: 1}").spec), 0u);
}

TEST(Rendering, PodsLingerAsLongAsTheUserSays) {
  const RedisCluster cluster = cluster_of("{primaries: 1, config: {shutdown-linger: 40}}");
  const std::string text = config_secret(cluster, "r1")["stringData"]["node.conf"];
  EXPECT_TRUE(text.substr(text.rfind("shutdown-linger")).starts_with("shutdown-linger 40\n"));
  EXPECT_EQ(stateful_set(cluster, 0, 1, "r1")["spec"]["template"]["spec"]["terminationGracePeriodSeconds"], 55);
}

TEST(Rendering, OverriddenDirectivesAreNamed) {
  const RedisCluster cluster = cluster_of(
      "{primaries: 1, config: {hz: 20, metrics-port: 9121, health-port: 1, cluster-allow-replica-migration: 'yes'}}");
  EXPECT_EQ(overridden_directives(cluster),
            (std::vector<std::string>{"health-port", "cluster-allow-replica-migration"}));
}

TEST(Rendering, APasswordIsInNoOtherObject) {
  const RedisCluster cluster = cluster_of("{primaries: 1}");
  for (const json& object : {config_secret(cluster, "r1"), stateful_set(cluster, 0, 2, "r1"), service(cluster)}) {
    EXPECT_EQ(object.dump().find("requirepass"), std::string::npos);
  }
}

TEST(Uri, EscapesAllButTheUnreservedCharacters) {
  EXPECT_EQ(escaped_for_uri(std::string_view("aZ9-._~ +/:@%\0\xff", 15)), "aZ9-._~%20%2B%2F%3A%40%25%00%FF");
  EXPECT_EQ(escaped_for_uri(std::string_view("more").substr(0, 0)), "");
}

}  // namespace
}  // namespace guccho::ops::kubernetes
