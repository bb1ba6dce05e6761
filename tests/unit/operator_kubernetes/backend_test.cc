// The backend's acts against a small API server.
#include "node/base/random.h"
#include "operator/backend/kubernetes/template_check.h"
#include "tests/unit/operator_kubernetes/scene.h"

namespace guccho::ops::kubernetes {
namespace {

TEST(KubernetesBackend, MakesAShardInTheFirstRound) {
  Scene scene;
  EXPECT_FALSE(scene.ensure().ok());  // no node starts before its certificates and its password are there
  ASSERT_EQ(scene.backend().maintain(scene.cluster, kLong), Answer::accepted());
  EXPECT_EQ(scene.ensure(), Answer::accepted());
  EXPECT_FALSE(scene.shard().is_null());
}

TEST(KubernetesBackend, MakesNoSecretAnewWhileItsCopyLagsBehind) {
  Scene scene;
  const auto certificates = [&] {
    const json nodes = scene.api.get(kube::kSecrets, {"web", admin_secret_name("shop")});
    const json authority = scene.api.get(kube::kSecrets, {"web", authority_secret_name("shop")});
    return std::pair(value_in(nodes, "tls.crt"), value_in(authority, "tls.crt"));
  };
  ASSERT_TRUE(scene.backend().maintain(scene.cluster, kLong).ok());
  const auto first = certificates();
  ASSERT_TRUE(first.first && first.second);
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(scene.backend().maintain(scene.cluster, kLong).ok());
  EXPECT_EQ(certificates(), first);
}

TEST(KubernetesBackend, TheResourcesOfALimitRangeCount) {
  Scene scene;
  scene.form();
  EXPECT_NE(scene.message_of("NoMemoryLimit"), "");
  EXPECT_NE(scene.message_of("NoCpuRequest"), "");
  for (const char* pod : {"shop-0-0", "shop-0-1"}) {
    scene.edit(kube::kPods, pod, R"({"spec": {"containers": [{"name": "node",
        "resources": {"limits": {"memory": "1Gi"}, "requests": {"cpu": "1"}}}]}})");
  }
  EXPECT_TRUE(
      scene.comes_to([&] { return (scene.message_of("NoMemoryLimit") + scene.message_of("NoCpuRequest")).empty(); }));
}

TEST(KubernetesBackend, AnIdleClusterCausesNoCall) {
  Scene scene;
  scene.put_password("mine", "first");
  scene.cluster.spec.auth.secret_name = "mine";
  scene.cluster.spec.persistence.storage.size = "1Gi";
  scene.cluster.labels = {{"team", "checkout"}};
  scene.form();
  EXPECT_TRUE(scene.becomes_idle());

  scene.put_password("mine", "second");
  EXPECT_TRUE(scene.becomes_idle());
  scene.api.remove(kube::kSecrets, {"web", "mine"});
  EXPECT_TRUE(scene.comes_to_trouble("SecretMissing"));
}

TEST(KubernetesBackend, SeesPodsAndTemplatesOfAnOldRelease) {
  Scene scene;
  scene.form();
  EXPECT_TRUE(scene.look().old_pods.empty());
  EXPECT_FALSE(scene.look().has_old_template);
  json pod = scene.shard()["spec"]["template"];
  std::erase_if(pod["spec"]["volumes"].get_ref<json::array_t&>(),
                [](const json& each) { return each["name"] == "site"; });
  scene.edit(kube::kStatefulSets, "shop-0", json{{"spec", {{"template", pod}}}});
  scene.make_pod(1);
  EXPECT_TRUE(kube::becomes_true([&] {
    const World world = scene.look();
    return world.has_old_template && world.old_pods == std::set{InstanceId{0, 1}};
  }));
}

TEST(KubernetesBackend, ASilentPrimaryLosesItsLabelOnceItsShardHasAnother) {
  Scene scene;
  scene.form();
  const auto labels_after = [&](const std::map<InstanceId, Role>& roles) {
    EXPECT_TRUE(scene.becomes_idle());
    EXPECT_EQ(scene.backend().set_roles(scene.cluster.key, roles, kLong), Answer::accepted());
    const auto label = [&](const char* pod) {
      return scene.get(kube::kPods, pod)["metadata"]["labels"].value(kRoleLabel, "none");
    };
    return label("shop-0-0") + " " + label("shop-0-1");
  };
  EXPECT_EQ(labels_after({{{0, 0}, Role::kPrimary}, {{0, 1}, Role::kReplica}}), "primary replica");
  EXPECT_EQ(labels_after({{{0, 1}, Role::kReplica}, {{1, 0}, Role::kPrimary}}), "primary replica");
  EXPECT_EQ(labels_after({{{0, 1}, Role::kPrimary}}), "none primary");
}

TEST(KubernetesBackend, RestoresOwnersWithoutAnyOtherUpkeep) {
  Scene scene;
  scene.cluster.spec.deletion_protection = true;
  scene.form();
  ASSERT_FALSE(scene.shard()["metadata"].contains("ownerReferences"));
  scene.cluster.spec.deletion_protection = false;
  scene.cluster.status.ownerless = true;
  scene.api.remove(kube::kServices, {"web", "shop"});
  EXPECT_TRUE(kube::becomes_true([&] {
    (void)scene.backend().restore_owners(scene.cluster, kLong);
    return !scene.look().lacks_owners;
  }));
  EXPECT_TRUE(scene.shard()["metadata"].contains("ownerReferences"));
  EXPECT_FALSE(scene.exists(kube::kServices, "shop"));
}

TEST(KubernetesBackend, PutsServicesAndBudgetsBack) {
  Scene scene;
  scene.form();
  const json service = scene.get(kube::kServices, "shop")["spec"];
  const json budget = scene.get(kube::kDisruptionBudgets, "shop-0")["spec"];
  scene.edit(kube::kServices, "shop", R"({"spec": {"selector": {"more": "labels"}}})");
  scene.edit(kube::kServices, "shop-nodes", R"({"spec": {"clusterIP": "10.0.0.1"}})");
  scene.edit(kube::kDisruptionBudgets, "shop-0", R"({"metadata": {"labels": null},
      "spec": {"minAvailable": null, "maxUnavailable": 2, "selector": {"matchExpressions": []}}})");
  EXPECT_TRUE(scene.comes_to([&] {
    return scene.get(kube::kServices, "shop")["spec"] == service &&
           scene.get(kube::kServices, "shop-nodes")["spec"]["clusterIP"] == "None" &&
           scene.get(kube::kDisruptionBudgets, "shop-0")["spec"] == budget;
  }));
}

TEST(KubernetesBackend, ABudgetFollowsTheSizeOfItsShard) {
  Scene scene;
  scene.form();
  scene.edit(kube::kStatefulSets, "shop-0", R"({"spec": {"replicas": 3}})");
  EXPECT_TRUE(
      scene.comes_to([&] { return scene.get(kube::kDisruptionBudgets, "shop-0")["spec"]["minAvailable"] == 2; }));
  EXPECT_EQ(scene.shard()["spec"]["replicas"], 3);
}

TEST(KubernetesBackend, LabelsReachEveryChildAndGoAgain) {
  Scene scene;
  scene.cluster.spec.persistence.storage.size = "1Gi";
  scene.form();
  const json before = scene.shard()["spec"]["template"];
  scene.edit(kube::kPods, "shop-0-0", R"({"metadata": {"labels": {"mesh": "on"}}})");
  const std::vector<std::pair<kube::ResourceKind, std::string>> children = {
      {kube::kStatefulSets, "shop-0"},        {kube::kPods, "shop-0-0"},
      {kube::kClaims, "data-shop-0-1"},       {kube::kServices, "shop"},
      {kube::kServices, "shop-nodes"},        {kube::kDisruptionBudgets, "shop-0"},
      {kube::kSecrets, "shop-app"},           {kube::kSecrets, "shop-auth"},
      {kube::kSecrets, "shop-admin"},         {kube::kSecrets, "shop-admin-ca"},
      {kube::kSecrets, scene.configuration()}};
  const auto all_have = [&](const char* key, const json& value) {
    return std::ranges::all_of(children, [&](const auto& child) {
      return scene.get(child.first, child.second)["metadata"]["labels"][key] == value;
    });
  };
  const std::vector<const char*> of_tools = {"helm.sh/chart", "argocd.argoproj.io/instance",
                                             "kustomize.toolkit.fluxcd.io/name", "applyset.kubernetes.io/part-of"};
  scene.cluster.labels = {{"team", "checkout"}, {kManagedByLabel, "Helm"}, {"app.kubernetes.io/instance", "app"}};
  for (const char* key : of_tools) scene.cluster.labels[key] = "tool";
  scene.cluster.spec.service_metadata = {.labels = {{"no good", "x"}}, .annotations = {{"lb", "internal"}}};
  scene.cluster.spec.claim_metadata.labels = {{"backup", "daily"}};
  ASSERT_TRUE(scene.comes_to([&] { return all_have("team", "checkout"); }));
  for (const char* key : of_tools) EXPECT_TRUE(all_have(key, nullptr)) << key;
  EXPECT_TRUE(all_have(kManagedByLabel, kManager) && all_have("app.kubernetes.io/instance", "shop"));
  EXPECT_EQ(scene.get(kube::kServices, "shop")["metadata"]["annotations"]["lb"], "internal");
  EXPECT_EQ(scene.get(kube::kClaims, "data-shop-0-1")["metadata"]["labels"]["backup"], "daily");
  EXPECT_NE(scene.message_of("MetadataInvalid").find("'no good'"), std::string::npos);
  EXPECT_EQ(scene.shard()["spec"]["template"], before);

  scene.cluster.labels.clear();
  scene.cluster.spec.service_metadata = scene.cluster.spec.claim_metadata = {};
  ASSERT_TRUE(scene.comes_to([&] { return all_have("team", nullptr); }));
  EXPECT_TRUE(all_have("backup", nullptr));
  EXPECT_EQ(scene.get(kube::kServices, "shop")["metadata"]["annotations"], json::object());
  EXPECT_EQ(scene.get(kube::kPods, "shop-0-0")["metadata"]["labels"]["mesh"], "on");
}

// Any JSON, with the names that the operator's own pod has.
json random_shape(Rng& rng, int depth) {
  static const std::vector<std::string> kNames = {"volumes", "containers",      "name",     "node",
                                                  "env",     "securityContext", "affinity", "volumeMounts"};
  const auto name = [&] { return kNames[rng.below(kNames.size())]; };
  const uint64_t kind = rng.below(depth > 0 ? 8 : 3);
  if (kind < 3) return kind == 0 ? json() : kind == 1 ? json(name()) : json(-1.5);
  json out = kind < 5 ? json::array() : json::object();
  for (uint64_t left = rng.below(4); left > 0; --left) {
    json part = random_shape(rng, depth - 1);
    (out.is_array() ? out.emplace_back() : out[name()]) = std::move(part);
  }
  return out;
}

TEST(PodTemplate, EveryShapeReachesTheApiServerAsItIs) {
  Scene scene;
  scene.cluster.spec.persistence.storage.size = "1Gi";
  scene.forbid(R"(pods "shop-0-dry-run" is forbidden: not a pod)");
  Rng rng(1);
  for (int i = 0; i < 300; ++i) {
    json spec = {{"volumes", i == 0 ? json{{"name", "forgotten-dash"}} : random_shape(rng, 3)}};
    for (const char* field : {"containers", "securityContext", "affinity"}) spec[field] = random_shape(rng, 3);
    scene.cluster.spec.pod_template = json{{"spec", spec}}.dump();
    ASSERT_TRUE(refusal_of_pod(*scene.client, stateful_set(scene.cluster, 0, 1, "r1"), "shop-0-dry-run", kLong))
        << spec;
  }
}

TEST(PodTemplate, OnlyWhatIsSaidOfThePodItselfCounts) {
  using kube::Failure;
  const auto refuses = [](Failure kind, const char* text) { return refuses_object({{text}, kind}); };
  EXPECT_TRUE(refuses(Failure::kInvalid, R"(Pod "x" is invalid: spec.containers[0].image: Required value (422))"));
  EXPECT_TRUE(refuses(Failure::kForbidden, R"(pods "x" is forbidden: maximum memory usage per Container is 1Gi)"));
  EXPECT_TRUE(refuses(Failure::kForbidden, R"(admission webhook "z" denied the request: no team label (403))"));
  EXPECT_FALSE(refuses(Failure::kForbidden, R"(pods is forbidden: User "y" cannot create resource "pods")"));
  EXPECT_FALSE(refuses(Failure::kInvalid, R"(admission webhook "z" does not support dry run (400))"));
  EXPECT_FALSE(refuses(Failure::kUnanswered, "no answer in time"));
}

}  // namespace
}  // namespace guccho::ops::kubernetes
