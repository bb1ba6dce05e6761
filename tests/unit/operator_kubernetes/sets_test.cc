// A StatefulSet and its pods are edited, orphaned, or have their name taken.
#include "tests/unit/operator_kubernetes/scene.h"

namespace guccho::ops::kubernetes {
namespace {

using testing::HasSubstr;

constexpr const char* kNoOwner = R"({"metadata": {"ownerReferences": null}})";

// As `kubectl delete --cascade=orphan` and a new `kubectl apply` do it.
void orphan_all(Scene& scene) {
  scene.running.reset();
  for (const char* name : {"shop-app", "shop-auth", "shop-admin", "shop-admin-ca"}) {
    scene.edit(kube::kSecrets, name, kNoOwner);
  }
  scene.edit(kube::kSecrets, scene.configuration(), kNoOwner);
  for (const char* name : {"shop", "shop-nodes"}) scene.edit(kube::kServices, name, kNoOwner);
  for (const auto& kind : {kube::kStatefulSets, kube::kDisruptionBudgets}) scene.edit(kind, "shop-0", kNoOwner);
  scene.cluster.uid = "uid-of-the-next";
}

bool sees_both_pods(Scene& scene) {
  const World world = scene.look();
  const auto runs = [](const Instance& instance) { return std::holds_alternative<Running>(instance.life); };
  const bool both = std::ranges::count_if(world.instances, runs) == 2;
  EXPECT_TRUE(both || !world.complete) << "the planner would take a pod that runs for absent";
  return both && world.complete;
}

TEST(StatefulSets, AnEditIsPutBackAndARestartStays) {
  Scene scene;
  scene.form();
  ASSERT_TRUE(scene.becomes_idle());
  json wanted = scene.shard()["spec"];
  wanted["template"]["metadata"]["annotations"][kRestartedAtAnnotation] = "noon";
  scene.cluster.spec.config["maxmemory"] = "1gb";  // not rolled out yet
  scene.edit(kube::kStatefulSets, "shop-0", R"({"spec": {"updateStrategy": {"type": "RollingUpdate"},
      "persistentVolumeClaimRetentionPolicy": {"whenDeleted": "Delete"}, "template": {"spec": {"nodeName": "none"},
      "metadata": {"annotations": {"kubectl.kubernetes.io/restartedAt": "noon"}}}}})");
  scene.start_operator();
  ASSERT_TRUE(scene.comes_to([&] { return scene.shard()["spec"] == wanted; })) << scene.shard();
  ASSERT_TRUE(scene.comes_to([&] { return scene.ensure().ok(); }));
  EXPECT_EQ(scene.shard()["spec"]["template"]["metadata"]["annotations"][kRestartedAtAnnotation], "noon");
}

TEST(StatefulSets, APodOfAnEditedTemplateIsBehindOnlyIfItCannotStart) {
  Scene scene;
  scene.form();
  for (const char* name : {"shop-0-0", "shop-0-1"}) {
    scene.edit(kube::kPods, name, R"({"metadata": {"labels": {"controller-revision-hash": "edited"}}})");
  }
  scene.edit(
      kube::kPods, "shop-0-1",
      R"({"status": {"containerStatuses": [{"name": "node", "state": {"waiting": {"reason": "ErrImagePull"}}}]}})");
  scene.edit(kube::kStatefulSets, "shop-0", R"({"status": {"updateRevision": "right"}})");
  ASSERT_TRUE(scene.comes_to([&] { return scene.look().instances.at(1).revision != revision_of(scene.cluster); }));
  EXPECT_EQ(scene.look().instances.at(0).revision, revision_of(scene.cluster));
}

TEST(StatefulSets, OrphansAreAdoptedWithTheirRelease) {
  for (const bool names_source : {true, false}) {
    Scene scene;
    scene.cluster.status.version = names_source ? "0.5.7" : "0.1.0";
    scene.form();
    ASSERT_TRUE(scene.becomes_idle());
    const std::string revision = revision_of(scene.cluster);
    const json password = scene.data_of("shop-app");
    orphan_all(scene);
    if (!names_source) scene.edit(kube::kSecrets, scene.configuration(), R"({"metadata": {"annotations": null}})");
    scene.cluster.status = {.version = "0.6.0", .image = "guccho:2", .spread = true};
    scene.store_resource();
    scene.start_operator();
    ASSERT_TRUE(scene.comes_to([&] {
      scene.cluster = *parse_resource(scene.get(kube::kRedisClusters, "shop").dump());
      return sees_both_pods(scene);
    }));
    EXPECT_EQ(revision_of(scene.cluster), revision);
    EXPECT_EQ(scene.data_of("shop-app"), password);
    EXPECT_EQ(scene.shard()["spec"]["template"]["metadata"]["annotations"][kOwnerAnnotation], "uid-of-the-next");
    EXPECT_TRUE(scene.comes_to(
        [&] { return scene.get(kube::kSecrets, scene.configuration())["metadata"].contains("ownerReferences"); }));
    EXPECT_EQ(scene.message_of("NameTaken"), "");
  }
}

TEST(StatefulSets, AResourceThatIsBeingDeletedAdoptsNothing) {
  Scene scene;
  scene.form();
  orphan_all(scene);
  scene.store_resource();
  scene.edit(kube::kRedisClusters, "shop", R"({"metadata": {"deletionTimestamp": "2030-01-01T00:00:00Z"}})");
  scene.start_operator();
  for (int round = 0; round < 3; ++round) ASSERT_TRUE(scene.backend().maintain(scene.cluster, kLong).ok());
  EXPECT_FALSE(scene.shard()["metadata"].contains("ownerReferences"));
  EXPECT_FALSE(scene.get(kube::kSecrets, "shop-app")["metadata"].contains("ownerReferences"));
}

TEST(StatefulSets, PodsThatLostTheirsGetANewOne) {
  Scene scene;
  scene.form();
  const json before = scene.shard()["spec"];
  for (const char* name : {"shop-0-0", "shop-0-1"}) scene.edit(kube::kPods, name, kNoOwner);
  scene.api.remove(kube::kStatefulSets, {"web", "shop-0"});
  scene.cluster.spec.persistence.storage.size = "1Gi";  // these pods have no claim, and can get none
  EXPECT_TRUE(scene.comes_to([&] { return scene.shard()["spec"] == before; }));
}

TEST(StatefulSets, RemovedLabelsComeBack) {
  Scene scene;
  scene.form();
  scene.edit(kube::kStatefulSets, "shop-0", R"({"metadata": {"labels": null}})");
  scene.edit(kube::kPods, "shop-0-1", R"({"metadata": {"labels": null, "ownerReferences": null}})");
  EXPECT_TRUE(scene.comes_to([&] {
    return scene.shard()["metadata"]["labels"][kClusterLabel] == "shop" &&
           scene.get(kube::kPods, "shop-0-1")["metadata"]["labels"][kShardLabel] == "0";
  }));
}

TEST(StatefulSets, OneWithAnOwnerOrWithoutOurLabelsIsLeftAlone) {
  for (const auto& [change, reason] :
       {std::pair(R"({"metadata": {"ownerReferences": [{"kind": "Other", "uid": "1"}]}})", "NotOurs"),
        std::pair(R"({"metadata": {"ownerReferences": null, "labels": null}})", "NotOurs"),
        std::pair(R"({"metadata": {"ownerReferences": [{"kind": "RedisCluster", "name": "shop"}]}})",
                  "EarlierOwner")}) {
    Scene scene;
    json theirs = stateful_set(scene.cluster, 0, 1, "r1");
    theirs.merge_patch(json::parse(change));
    theirs = scene.api.put(kube::kStatefulSets, theirs);
    ASSERT_TRUE(scene.comes_to([&] { return !scene.ensure().ok() && !scene.message_of("NameTaken").empty(); }));
    EXPECT_THAT(scene.message_of("NameTaken"), HasSubstr(reason));
    EXPECT_THAT(scene.message_of("NameTaken"), HasSubstr("kubectl -n web delete statefulsets shop-0"));
    EXPECT_EQ(scene.shard(), theirs);
    scene.api.remove(kube::kStatefulSets, {"web", "shop-0"});
    EXPECT_TRUE(scene.comes_to([&] { return scene.message_of("NameTaken").empty() && scene.ensure().ok(); }));
  }
}

TEST(StatefulSets, OpenShiftChoosesTheUserUnlessNodesRunAsOurs) {
  for (const bool ran_before : {false, true}) {
    Scene scene;
    scene.open_shift = !ran_before;
    scene.form();
    scene.open_shift = true;
    scene.start_operator();
    scene.cluster.spec.config["maxmemory"] = "1gb";
    ASSERT_TRUE(scene.comes_to([&] { return scene.ensure().ok(); }));
    const json context = scene.shard()["spec"]["template"]["spec"]["securityContext"];
    for (const char* field : {"runAsUser", "runAsGroup", "fsGroup"}) EXPECT_EQ(context.contains(field), ran_before);
  }
}

}  // namespace
}  // namespace guccho::ops::kubernetes
