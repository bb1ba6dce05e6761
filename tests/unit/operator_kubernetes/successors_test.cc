// The backend makes successors, tells its claims from those of an earlier cluster, and records its choice of
// persistence.
#include "operator/backend/kubernetes/successors.h"

#include "operator/backend/kubernetes/persistence_record.h"
#include "operator/model/print.h"
#include "tests/unit/operator_kubernetes/scene.h"

namespace guccho::ops::kubernetes {
namespace {

using testing::HasSubstr;

constexpr InstanceId kSuccessor{0, 2};

bool starts_successor(Scene& scene) {
  scene.cluster.status.replacements = {{{0, 1}, Replacement::Why::kAsked}};
  return scene.comes_to([&] {
    (void)scene.backend().start_successor(scene.cluster, kSuccessor, {0, 1}, kLong);
    return scene.look().find(kSuccessor) != nullptr;
  });
}

TEST(Successors, OneMayShareAPlaceWithTheMemberThatItReplaces) {
  Scene scene;
  scene.cluster.spec.placement.required = true;
  scene.form();
  ASSERT_TRUE(starts_successor(scene));
  const json pod = scene.get(kube::kPods, "shop-0-2");
  EXPECT_EQ(pod["metadata"]["labels"][kShardLabel], "0-successor")
      << "the rules of the shard's pods must not select it";
  EXPECT_EQ(
      pod["spec"]["affinity"]["podAntiAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"][0]["labelSelector"],
      json::parse(R"({"matchLabels": {"guccho.io/cluster": "shop", "guccho.io/shard": "0"}, "matchExpressions": [
                {"key": "statefulset.kubernetes.io/pod-name", "operator": "NotIn", "values": ["shop-0-1"]}]})"));
  EXPECT_EQ(scene.shard()["spec"]["replicas"], 2);
  EXPECT_TRUE(
      scene.comes_to([&] { return scene.get(kube::kDisruptionBudgets, "shop-0")["spec"]["minAvailable"] == 2; }));
}

TEST(Successors, TheStatefulSetChangesOnlyOnceTheNewClaimIsBound) {
  Scene scene;
  scene.form();
  const json uid = scene.shard()["metadata"]["uid"];
  scene.cluster.spec.persistence.storage = {"1Gi", "fast"};
  scene.cluster.status.volumes = {VolumeChange::State::kReplacing, "1Gi", "fast"};
  ASSERT_TRUE(starts_successor(scene));
  EXPECT_EQ(scene.get(kube::kClaims, "data-shop-0-2")["spec"]["storageClassName"], "fast");
  ASSERT_TRUE(scene.becomes_idle());
  EXPECT_EQ(scene.shard()["metadata"]["uid"], uid);
  scene.edit(kube::kClaims, "data-shop-0-2", R"({"status": {"phase": "Bound"}})");
  EXPECT_TRUE(scene.comes_to([&] { return scene.shard().is_null(); }));
}

TEST(Successors, OneThatNeverRanLeavesItsClaimForRelease) {
  Scene scene;
  scene.cluster.spec.persistence.storage.size = "1Gi";
  scene.form();
  ASSERT_TRUE(starts_successor(scene));
  const Incarnation run = scene.look().find(kSuccessor)->incarnation;
  EXPECT_TRUE(scene.backend().remove_highest(scene.cluster.key, kSuccessor, run, kLong).ok());
  EXPECT_TRUE(scene.comes_to(
      [&] { return std::ranges::contains(scene.look().left_storage, kSuccessor, &StorageInfo::place); }));
  EXPECT_EQ(scene.shard()["spec"]["replicas"], 2);
}

TEST(Successors, OneJoinsTheStatefulSetThatGetsItsOrdinal) {
  Scene scene;
  scene.form();
  ASSERT_TRUE(starts_successor(scene));
  ASSERT_TRUE(scene.comes_to([&] { return scene.ensure(3).ok(); }));
  ASSERT_TRUE(scene.comes_to([&] { return !is_successor(scene.get(kube::kPods, "shop-0-2")); }));
  EXPECT_FALSE(scene.get(kube::kPods, "shop-0-2")["metadata"].contains("ownerReferences"));
}

TEST(Successors, OneThatTheKubeletHasEndedIsDeleted) {
  Scene scene;
  scene.form();
  ASSERT_TRUE(starts_successor(scene));
  scene.edit(kube::kPods, "shop-0-2", R"({"status": {"phase": "Failed"}})");
  EXPECT_TRUE(scene.comes_to([&] { return !scene.exists(kube::kPods, "shop-0-2"); }));
}

TEST(ForeignClaims, OnlyAClusterThatStartsTakesThem) {
  for (const char* metadata :
       {R"({"annotations": {"guccho.io/owner": "uid-of-another"}})",
        R"({"annotations": {"guccho.io/owner": null}, "creationTimestamp": "2020-01-01T00:00:00Z"})"}) {
    Scene scene;
    scene.cluster.created = parse_time("2021-01-01T00:00:00Z").value();
    scene.cluster.spec.persistence.storage.size = "1Gi";
    scene.form();
    ASSERT_TRUE(scene.becomes_idle());
    scene.cluster.status.shards = 1;
    scene.edit(kube::kClaims, "data-shop-0-1", json{{"metadata", json::parse(metadata)}});
    ASSERT_TRUE(kube::becomes_true([&] { return !scene.look().foreign_claims.empty(); })) << metadata;
    ASSERT_TRUE(scene.becomes_idle());
    const World world = scene.look();
    EXPECT_THAT(world.foreign_claims, testing::ElementsAre(InstanceId{0, 1}));
    EXPECT_TRUE(std::holds_alternative<Pending>(world.find({0, 1})->life)) << "the planner must not ask its node";
    scene.cluster.status.shards = 0;
    scene.start_operator();
    EXPECT_TRUE(scene.comes_to([&] { return scene.look().foreign_claims.empty(); }));
  }
}

TEST(UnboundClaims, TheLackOfADefaultClassIsNamedWithBothWaysOut) {
  Scene scene;
  scene.cluster.spec.persistence.storage.size = "1Gi";
  scene.form(/*runs=*/false);
  scene.edit(kube::kClaims, "data-shop-0-0", R"({"metadata": {"creationTimestamp": "2020-01-01T00:00:00Z"}})");
  ASSERT_TRUE(scene.comes_to([&] { return scene.message_of("PersistenceUnavailable").starts_with("NoDefaultClass"); }));
  EXPECT_THAT(scene.message_of("PersistenceUnavailable"),
              testing::AllOf(HasSubstr("storageClassName"), HasSubstr("mode to none")));
}

TEST(PersistenceRecord, ARestoredSecretDecidesForAResourceWithoutStatus) {
  const auto chosen_with = [](const json& secret_metadata, const std::optional<std::string>& record) {
    Scene scene;
    json secret = as_stored(kubernetes::secret(scene.cluster, "shop-live-settings", {{"other", "key"}}));
    secret["metadata"].merge_patch(secret_metadata);
    if (record) secret["data"][kPersistenceKey] = to_base64(*record);
    scene.api.put(kube::kSecrets, secret);
    scene.start_operator();
    EXPECT_TRUE(kube::becomes_true([&] { return scene.backend().choose_persistence(scene.cluster).has_value(); }));
    return persistence_text(scene.cluster.status.persistence.value_or(PersistenceInForce()));
  };
  const json restored = {{"ownerReferences", nullptr}};
  EXPECT_EQ(chosen_with(restored, "snapshot 20Gi chosen"), "snapshot 20Gi chosen");
  EXPECT_EQ(chosen_with(restored, "none"), "none");
  EXPECT_EQ(chosen_with(restored, std::nullopt), "none") << "a release without the record made this cluster";
  const json of_deleted =
      json::parse(R"({"ownerReferences": [{"kind": "RedisCluster", "name": "shop", "uid": "earlier"}]})");
  EXPECT_EQ(chosen_with(of_deleted, "none"), "log 8Gi chosen");
}

}  // namespace
}  // namespace guccho::ops::kubernetes
