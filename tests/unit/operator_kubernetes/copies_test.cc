// The kept parts of Kubernetes' objects, the changes that wake a cluster, and the cost in API calls.
#include "operator/backend/kubernetes/copies.h"

#include <gmock/gmock.h>

#include "operator/backend/kubernetes/api/store.h"
#include "operator/backend/kubernetes/naming.h"
#include "tests/unit/operator_kubernetes_api/stub_api.h"

namespace guccho::ops::kubernetes {
namespace {

using kube::becomes_true;
using testing::ElementsAre;
using testing::IsEmpty;

const json kTrimmedNode = json::parse(R"({
  "metadata": {"name": "m1", "labels": {"kubernetes.io/hostname": "m1", "topology.kubernetes.io/zone": "z1"}},
  "spec": {"unschedulable": false, "taints": [{"key": "gpu", "effect": "NoSchedule"}]},
  "status": {"nodeInfo": {"bootID": "b1"}, "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": "t"}]}
})");

json whole_node(const std::string& name, int heartbeat = 0) {
  json node = kTrimmedNode;
  node["metadata"]["name"] = name;
  node["metadata"]["labels"]["pool"] = "general";
  node["spec"]["podCIDR"] = "10.0.0.0/24";
  node["status"]["images"].push_back({{"names", {"registry.example.com/application"}}});
  node["status"]["conditions"][0]["lastHeartbeatTime"] = std::to_string(heartbeat);
  node["status"]["conditions"].push_back({{"type", "DiskPressure"}, {"status", "False"}});
  return node;
}

RedisCluster named(const std::string& name) {
  RedisCluster cluster;
  cluster.key = {"web", name};
  cluster.uid = "uid-of-" + name;
  return cluster;
}

json child_of(const std::string& cluster) {
  return {{"metadata",
           {{"namespace", "web"},
            {"name", cluster + "-0-0"},
            {"uid", "pod-of-" + cluster},
            {"labels", {{kClusterLabel, cluster}}},
            {"annotations", {{kOwnerAnnotation, named(cluster).uid}}}}}};
}

json pod_on(const std::string& cluster, const std::string& machine) {
  json pod = child_of(cluster);
  pod["spec"] = json::parse(R"({
    "terminationGracePeriodSeconds": 30, "tolerations": [], "securityContext": {"runAsUser": 10001}, "affinity": {},
    "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data-a-0-0"}}, {"name": "auth", "secret": {}}],
    "containers": [{"name": "node", "resources": {}, "image": "guccho", "env": []}]
  })");
  pod["spec"]["nodeName"] = machine;
  pod["status"] = {{"phase", "Running"}};
  return pod;
}

// The cluster "a" runs on the machine m1, "b" on m2, and "last" on m3.
struct Watched {
  Watched() {
    for (const auto& [cluster, machine] : {std::pair("a", "m1"), std::pair("b", "m2"), std::pair("last", "m3")}) {
      api.put(kube::kNodes, whole_node(machine));
      api.put(kube::kPods, pod_on(cluster, machine));
    }
    copies.emplace(*client, std::vector<std::string>(), [this](const ObjectKey& key) {
      const std::lock_guard lock(mutex);
      woken.insert(key.name);
    });
    EXPECT_TRUE(becomes_true([&] { return copies->fresh({}) && copies->claims_are_fresh({}) && look("a").machines; }));
    look("b");
    look("last");
    const std::lock_guard lock(mutex);
    woken.clear();
  }
  Objects look(const std::string& cluster) { return copies->objects(named(cluster)); }
  // Waits for this cluster, and returns the others that were woken until then.
  std::set<std::string> woken_before(const std::string& cluster) {
    EXPECT_TRUE(becomes_true([&] {
      const std::lock_guard lock(mutex);
      return woken.erase(cluster) != 0;
    })) << cluster;
    const std::lock_guard lock(mutex);
    return std::exchange(woken, {});
  }
  void cordon(const std::string& machine, bool cordoned) {
    json node = whole_node(machine);
    node["spec"]["unschedulable"] = cordoned;
    api.put(kube::kNodes, node);
  }
  int64_t lease_reads() {
    return std::ranges::count_if(api.server().received(),
                                 [](const auto& each) { return each.path().contains("leases"); });
  }

  kube::StubApi api;
  std::unique_ptr<kube::Client> client = api.server().client();
  std::mutex mutex;
  std::set<std::string> woken;
  std::optional<Copies> copies;
};

TEST(Copies, KeepOnlyTheNeededParts) {
  Watched scene;
  EXPECT_EQ(scene.look("a").machines->at("m1"), kTrimmedNode);
  EXPECT_EQ(scene.look("a").machines, scene.look("b").machines) << "one snapshot for all rounds";
  json pod = scene.api.put(kube::kPods, pod_on("a", "m1"));
  scene.woken_before("a");
  pod["metadata"].erase("managedFields");
  pod["spec"].erase("affinity");
  pod["spec"]["volumes"][1].erase("secret");
  pod["spec"]["containers"][0].erase("env");
  pod.update({{"apiVersion", "v1"}, {"kind", "Pod"}});
  EXPECT_EQ(scene.look("a").pods, std::vector<json>(1, pod));
}

TEST(Copies, ANodeWakesOnlyTheClustersThatItConcerns) {
  Watched scene;
  scene.api.put(kube::kNodes, whole_node("m1", /*heartbeat=*/1));
  scene.cordon("m3", true);
  EXPECT_THAT(scene.woken_before("last"), IsEmpty());
  EXPECT_EQ(scene.look("a").machines->at("m3")["spec"]["unschedulable"], true);
  scene.cordon("m3", false);
  EXPECT_THAT(scene.woken_before("last"), ElementsAre("a", "b"));
  json untainted = whole_node("m1");
  untainted["spec"].erase("taints");
  scene.api.put(kube::kNodes, untainted);
  EXPECT_THAT(scene.woken_before("last"), ElementsAre("a", "b"));
  scene.api.remove(kube::kNodes, {"", "m2"});
  EXPECT_THAT(scene.woken_before("b"), IsEmpty());
  EXPECT_FALSE(scene.look("b").machines->contains("m2"));
}

TEST(Copies, EachObjectWakesItsCluster) {
  Watched scene;
  for (const auto& kind :
       {kube::kStatefulSets, kube::kSecrets, kube::kServices, kube::kDisruptionBudgets, kube::kClaims}) {
    scene.api.put(kind, child_of("a"));
    EXPECT_THAT(scene.woken_before("a"), IsEmpty()) << kind.kind;
    scene.api.remove(kind, {"web", "a-0-0"});
    EXPECT_THAT(scene.woken_before("a"), IsEmpty()) << kind.kind;
  }
}

TEST(Copies, APodWithAnotherLabelIsNotLost) {
  Watched scene;
  RedisCluster cluster = named("a");
  cluster.status.nodes = {{.instance = {0, 0}, .run = {"pod-of-a/0"}, .machine = "m1"}};
  json pod = pod_on("a", "m1");
  pod["metadata"]["labels"][kClusterLabel] = "debugging";
  scene.api.put(kube::kPods, pod);
  EXPECT_THAT(scene.woken_before("debugging"), ElementsAre("a"));
  EXPECT_THAT(scene.look("a").pods, IsEmpty());
  EXPECT_THAT(scene.copies->history(cluster, scene.look("a")).machines_in_question(), IsEmpty());
}

TEST(Copies, TheLeaseOfAMachineIsReadOnlyWhileItCanProveSomething) {
  Watched scene;
  scene.api.remove(kube::kNodes, {"", "m1"});
  scene.api.remove(kube::kPods, {"web", "a-0-0"});
  scene.api.remove(kube::kPods, {"web", "b-0-0"});
  ASSERT_TRUE(becomes_true([&] { return scene.look("b").pods.empty() && !scene.look("a").machines->contains("m1"); }));
  EXPECT_THAT(scene.copies->history(named("a"), scene.look("a")).machines_in_question(), ElementsAre("m1"));
  EXPECT_EQ(scene.lease_reads(), 0);
  EXPECT_THAT(scene.copies->history(named("b"), scene.look("b")).machines_in_question(), ElementsAre("m2"));
  EXPECT_EQ(scene.lease_reads(), 1);
}

TEST(Copies, ListInSmallPagesAndRenewWatchesTenTimesAMinuteAtMost) {
  Watched scene;
  const kube::KubernetesStore store(*scene.client);
  std::map<std::string, int> seconds;  // of the watch of each kind
  std::set<std::string> listed;
  ASSERT_TRUE(becomes_true([&] {
    for (const kube::Received& each : scene.api.server().received()) {
      if (each.query("watch").empty()) {
        listed.insert(each.path());
        EXPECT_LE(std::stoi(each.query("limit")), 50);
      } else {
        seconds[each.path()] = std::stoi(each.query("timeoutSeconds"));
      }
    }
    return listed.contains(kube::kRedisClusters.path()) && seconds.size() == listed.size();
  }));
  double calls = 0;
  for (const auto& [path, each] : seconds) calls += 60.0 / each;
  EXPECT_LE(calls, 10);
}

}  // namespace
}  // namespace guccho::ops::kubernetes
