// A wrong storage class or size is corrected, and claims with data stay.
#include "tests/unit/operator_kubernetes/scene.h"

namespace guccho::ops::kubernetes {
namespace {

json class_of_shard(const Scene& scene) {
  return scene.shard()["spec"]["volumeClaimTemplates"][0]["spec"]["storageClassName"];
}

TEST(Claims, ACorrectionReplacesThoseThatWereNeverBound) {
  for (const StorageSpec& right :
       {StorageSpec{"1000Ti", "fast"}, StorageSpec{"1000Ti", ""}, StorageSpec{"1Gi", "fsat"}}) {
    Scene scene;
    scene.cluster.spec.persistence.storage = {"1000Ti", "fsat"};
    scene.form(/*runs=*/false);
    scene.cluster.spec.persistence.storage = right;
    ASSERT_TRUE(scene.comes_to([&] { return scene.shard().is_null(); }));
    ASSERT_TRUE(scene.comes_to([&] {
      (void)scene.ensure();
      return !scene.exists(kube::kClaims, "data-shop-0-0") && !scene.exists(kube::kClaims, "data-shop-0-1");
    }));
    EXPECT_EQ(class_of_shard(scene), right.storage_class.empty() ? json() : json(right.storage_class));
    EXPECT_FALSE(scene.exists(kube::kPods, "shop-0-0"));
  }
}

TEST(Claims, OneThatHasOrAwaitsDataStays) {
  for (const char* change : {R"({"status": {"phase": "Bound"}})", R"({"status": {"phase": "Lost"}})",
                             R"({"spec": {"volumeName": "pv-1"}})", R"({"spec": {"dataSource": {"name": "backup"}}})",
                             R"({"metadata": {"labels": {"velero.io/restore-name": "monday"}}})"}) {
    Scene scene;
    scene.cluster.spec.persistence.storage = {"1Gi", "slow"};
    scene.form(/*runs=*/false);
    scene.edit(kube::kClaims, "data-shop-0-0", change);
    scene.start_operator();
    const json set = scene.shard();
    scene.cluster.spec.persistence.storage.storage_class = "fast";
    scene.cluster.spec.claim_metadata.labels = {{"seen", "yes"}};
    ASSERT_TRUE(scene.comes_to([&] {
      return scene.get(kube::kClaims, "data-shop-0-0")["metadata"]["labels"].contains("seen");
    })) << change;
    EXPECT_EQ(scene.shard()["metadata"]["uid"], set["metadata"]["uid"]);
    EXPECT_TRUE(scene.exists(kube::kClaims, "data-shop-0-1"));
  }
}

TEST(Claims, AShardWhoseClaimsHaveTheRightClassGetsTheRightTemplate) {
  Scene scene;
  scene.cluster.spec.persistence.storage = {"1Gi", "fsat"};
  scene.form();
  scene.edit(kube::kClaims, "data-shop-0-0", R"({"spec": {"storageClassName": "fast"}})");
  scene.cluster.spec.persistence.storage.storage_class = "fast";
  ASSERT_TRUE(scene.comes_to([&] { return scene.shard().is_null(); }));
  const auto received = scene.api.server().received();
  const auto deletion = std::ranges::find(received, "DELETE", &kube::Received::method);
  ASSERT_EQ(deletion->body["propagationPolicy"], "Orphan");
  for (const char* name : {"shop-0-0", "shop-0-1"}) {
    scene.edit(kube::kPods, name, R"({"metadata": {"ownerReferences": null}})");
  }
  EXPECT_TRUE(scene.comes_to([&] { return class_of_shard(scene) == "fast"; }));
}

TEST(Claims, TheyKeepOurLabelsAndAreNotPruned) {
  Scene scene;
  scene.cluster.spec.persistence.storage.size = "1Gi";
  scene.form();
  const auto metadata = [&] { return scene.get(kube::kClaims, "data-shop-0-0")["metadata"]; };
  const auto is_spared = [&] {
    return metadata()["annotations"]["argocd.argoproj.io/sync-options"] == "Prune=false,Delete=false";
  };
  EXPECT_TRUE(is_spared());
  scene.edit(kube::kClaims, "data-shop-0-0", R"({"metadata": {"annotations": null}})");
  ASSERT_TRUE(scene.comes_to(is_spared));
  scene.edit(kube::kClaims, "data-shop-0-0", R"({"metadata": {"labels": null}})");
  EXPECT_TRUE(scene.comes_to([&] { return metadata()["labels"][kClusterLabel] == "shop"; }));
}

TEST(Claims, ADeletedOneIsNamedAndItsWaitingPodIsReplaced) {
  Scene scene;
  scene.cluster.spec.persistence.storage.size = "1Gi";
  scene.form();
  scene.edit(kube::kClaims, "data-shop-0-1", R"({"metadata": {"deletionTimestamp": "2030-01-01T00:00:00Z"}})");
  ASSERT_TRUE(scene.comes_to_trouble("ClaimDeleted"));
  EXPECT_THAT(scene.message_of("ClaimDeleted"), testing::HasSubstr("kubectl -n web delete pod shop-0-1"));
  scene.api.remove(kube::kClaims, {"web", "data-shop-0-1"});
  scene.edit(kube::kPods, "shop-0-1", R"({"spec": {"nodeName": null}, "status": {"conditions": [{"type": "PodScheduled",
      "message": "0/3 nodes are available: persistentvolumeclaim \"data-shop-0-1\" not found."}]}})");
  EXPECT_TRUE(scene.comes_to([&] { return !scene.exists(kube::kPods, "shop-0-1"); }));
  EXPECT_TRUE(scene.exists(kube::kPods, "shop-0-0"));
}

}  // namespace
}  // namespace guccho::ops::kubernetes
