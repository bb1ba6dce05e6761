// A change that a node or the API server would refuse is refused before a pod is deleted, and a condition says why.
#include <fmt/format.h>

#include "operator/backend/kubernetes/config_check.h"
#include "tests/unit/operator_kubernetes/scene.h"

namespace guccho::ops::kubernetes {
namespace {

using testing::HasSubstr;

std::string over_quota(const char* requested, const char* used, const char* limited) {
  return fmt::format(
      "pods \"x\" is forbidden: exceeded quota: team, requested: limits.memory={},pods=1, used: "
      "limits.memory={},pods=2, limited: limits.memory={},pods=2",
      requested, used, limited);
}

Answer settled_answer(Scene& scene, const std::function<Answer()>& act) {
  Answer answer;
  EXPECT_TRUE(scene.comes_to([&] { return (answer = act()).kind != Answer::Kind::kConflict; }));
  return answer;
}

void expect_refused(Scene& scene, const char* type, const std::string& words) {
  const json before = scene.shard()["spec"];
  EXPECT_EQ(settled_answer(scene, [&] { return scene.ensure(); }).kind, Answer::Kind::kRefused);
  EXPECT_EQ(scene.shard()["spec"], before);
  EXPECT_THAT(scene.message_of(type), HasSubstr(words));
}

TEST(Refusals, APodThatAdmissionForbids) {
  Scene scene;
  scene.form();
  const std::string why = R"(pods "shop-0-dry-run" is forbidden: violates PodSecurity "restricted:latest": privileged)";
  scene.forbid(why);
  scene.cluster.spec.pod_template = R"({"spec":{"hostNetwork":true}})";
  expect_refused(scene, "PodTemplateInvalid", why);
  scene.cluster.spec.pod_template.clear();
  EXPECT_EQ(scene.message_of("PodTemplateInvalid"), "");
}

TEST(Refusals, APodThatFitsTheQuotaOnlyIfItsPredecessorLeavesEnough) {
  Scene scene;
  scene.cluster.spec.resources.limits.memory = "128Mi";
  scene.form();
  scene.cluster.spec.resources.limits.memory = "256Mi";
  scene.forbid(over_quota("256Mi", "256Mi", "383Mi"));
  expect_refused(scene, "QuotaExceeded", "exceeded quota: team");
  scene.forbid(over_quota("256Mi", "256Mi", "384Mi"));
  ASSERT_TRUE(settled_answer(scene, [&] { return scene.ensure(); }).ok());

  const auto restart = [&] {
    return scene.backend().restart(scene.cluster.key, {0, 1}, scene.look().instances.at(1).incarnation, kLong);
  };
  scene.forbid(over_quota("256Mi", "384Mi", "384Mi"));
  EXPECT_EQ(settled_answer(scene, restart).kind, Answer::Kind::kRefused);
  EXPECT_THAT(scene.message_of("QuotaExceeded"), HasSubstr("ChangeRefused: a successor of pod shop-0-1 "));
  EXPECT_TRUE(scene.exists(kube::kPods, "shop-0-1"));
  scene.forbid(over_quota("256Mi", "384Mi", "512Mi"));
  EXPECT_TRUE(settled_answer(scene, restart).ok());
  EXPECT_EQ(scene.message_of("QuotaExceeded"), "");
}

TEST(Refusals, AKubernetesWithoutResizesLeavesThePodToARestart) {
  Scene scene;
  scene.cluster.spec.resources.limits.memory = "128Mi";
  scene.form();
  scene.edit(kube::kPods, "shop-0-1", R"({"status": {"containerStatuses": [
      {"name": "node", "state": {"running": {}}, "resources": {"limits": {"memory": "128Mi"}}}]}})");
  scene.cluster.spec.resources.limits.memory = "256Mi";
  const auto replica = [&] { return scene.look().instances.at(1); };
  ASSERT_TRUE(scene.comes_to([&] { return replica().resizing.state == Resizing::State::kPossible; }));
  EXPECT_EQ(scene.backend().resize(scene.cluster, {0, 1}, replica().incarnation, kLong).kind, Answer::Kind::kConflict);
  EXPECT_EQ(replica().resizing, Resizing{.obstacle = "this Kubernetes resizes no pods"});
  EXPECT_FALSE(scene.get(kube::kPods, "shop-0-1")["metadata"]["annotations"].contains(kResizingAnnotation));
}

TEST(Refusals, AMissingPodIsNamedAndTriedAgain) {
  Scene scene;
  scene.cluster.spec.persistence.storage.size = "1Gi";
  scene.form();
  scene.forbid(over_quota("256Mi", "256Mi", "300Mi"));
  scene.api.remove(kube::kPods, {"web", "shop-0-1"});
  ASSERT_TRUE(scene.comes_to_trouble("QuotaExceeded"));
  EXPECT_THAT(scene.message_of("QuotaExceeded"), HasSubstr("pod shop-0-1 cannot be made: pods \"x\" is forbidden"));

  scene.forbid(R"(persistentvolumeclaims "x" is forbidden: maximum storage usage)", kube::kClaims);
  scene.api.remove(kube::kClaims, {"web", "data-shop-0-1"});
  ASSERT_TRUE(scene.comes_to_trouble("PodNotCreated"));
  scene.edit(kube::kStatefulSets, "shop-0", R"({"metadata": {"annotations": {"guccho.io/retried": null}}})");
  scene.forbid("");
  ASSERT_TRUE(scene.comes_to([&] { return scene.shard()["metadata"]["annotations"].contains(kRetriedAnnotation); }));
  EXPECT_EQ(scene.message_of("PodNotCreated"), "");
}

TEST(Refusals, AWrongDirectiveHoldsUpNoRepair) {
  Scene scene;
  scene.form();
  ASSERT_TRUE(scene.becomes_idle());
  const json before = scene.shard()["spec"];
  scene.cluster.spec.config["maxmemory-polcy"] = "allkeys-lru";
  expect_refused(scene, "ConfigInvalid", "spec.config.maxmemory-polcy: unknown directive");
  EXPECT_FALSE(scene.exists(kube::kSecrets, scene.configuration()));
  EXPECT_TRUE(scene.backend().maintain(scene.cluster, kLong).ok());

  scene.api.remove(kube::kStatefulSets, {"web", "shop-0"});
  for (const char* name : {"shop-0-0", "shop-0-1"}) scene.api.remove(kube::kPods, {"web", name});
  scene.start_operator();
  ASSERT_TRUE(scene.comes_to([&] { return scene.ensure().ok(); }));
  EXPECT_EQ(scene.shard()["spec"], before);
  EXPECT_NE(scene.message_of("ConfigInvalid"), "");
}

TEST(Refusals, AConfigurationIsJudgedForTheReleaseOfItsNodes) {
  RedisCluster cluster;
  const auto problem = [&](const char* version, const char* image, const char* name, const char* value) {
    cluster.spec = {.version = version, .image = image, .config = {{name, value}}};
    const auto found = config_problem(cluster);
    return !found ? "" : found->certain ? found->message : "perhaps";
  };
  EXPECT_EQ(problem("0.5.0", "", "memory-limit", "1gb"), "");
  EXPECT_EQ(problem("", "mirror:5000/guccho:0.1.0", "memory-limit", "1gb"), "") << "the tag is the user's own";
  EXPECT_THAT(problem("0.5.0", "", "databases", "5 gb"), HasSubstr("spec.config.databases: wrong number"));
  EXPECT_THAT(problem("0.5.0", "", "router-tls", "yes"), HasSubstr("spec.config: router-tls needs"));
  EXPECT_THAT(problem("", "guccho:main", "of-tomorrow", "1"), HasSubstr("name its release in spec.version"));
  EXPECT_EQ(problem("99.0.0", "", "of-tomorrow", "1"), "perhaps");
}

TEST(Refusals, ANewerNodeJudgesItsConfigurationItself) {
  Scene scene;
  scene.cluster.spec.version = "99.0.0";
  scene.cluster.spec.config["of-tomorrow"] = "1";
  scene.form();
  EXPECT_EQ(scene.message_of("ConfigInvalid"), "");
  scene.edit(kube::kPods, "shop-0-1", R"({"status": {"conditions": null,
      "containerStatuses": [{"name": "node", "lastState": {"terminated": {"exitCode": 1}}}]}})");
  ASSERT_TRUE(scene.comes_to_trouble("ConfigInvalid"));
  EXPECT_THAT(scene.message_of("ConfigInvalid"), HasSubstr("of-tomorrow"));
}

TEST(Refusals, APodTemplateThatTheOperatorForbids) {
  Scene scene;
  scene.options.allow_pod_template = false;
  scene.start_operator();
  scene.cluster.spec.pod_template = R"({"metadata":{"labels":{"team":"checkout"}}})";
  scene.form();
  scene.cluster.spec.pod_template = R"({"spec":{"serviceAccountName":"admin"}})";
  expect_refused(scene, "PodTemplateInvalid", "allowPodTemplate");
}

}  // namespace
}  // namespace guccho::ops::kubernetes
