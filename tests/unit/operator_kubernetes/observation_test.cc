// What Kubernetes shows, and what follows from it: above all who is dead.
#include "operator/backend/kubernetes/observation.h"

#include <gtest/gtest.h>

#include "operator/backend/kubernetes/naming.h"

namespace guccho::ops::kubernetes::observation_test {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

const UnixMillis kNow{seconds(1'800'000'000)};
const NodeId kNode = *NodeId::parse(std::string(40, 'a'));

json running_container(int restarts = 0) {
  return {{"name", "node"}, {"restartCount", restarts}, {"state", {{"running", json::object()}}}};
}
json ended_container(int restarts = 0) {
  return {{"name", "node"},
          {"restartCount", restarts},
          {"state", {{"terminated", {{"reason", "OOMKilled"}, {"exitCode", 137}}}}}};
}

json pod(const std::string& name, const std::string& uid, const json& container, const std::string& machine = "m1") {
  return {
      {"metadata", {{"name", name}, {"uid", uid}, {"annotations", {{kRevisionAnnotation, "r1"}}}}},
      {"spec", {{"nodeName", machine}, {"terminationGracePeriodSeconds", 30}}},
      {"status", {{"phase", "Running"}, {"podIP", "10.0.0.7"}, {"containerStatuses", json::array({json(container)})}}}};
}

json machine(bool ready, const std::string& boot = "boot-1") {
  return {{"metadata", {{"labels", {{"topology.kubernetes.io/zone", "z1"}}}}},
          {"spec", json::object()},
          {"status",
           {{"nodeInfo", {{"bootID", boot}}},
            {"conditions", json::array({json{{"type", "Ready"},
                                             {"status", ready ? "True" : "Unknown"},
                                             {"lastTransitionTime", "2026-01-01T00:00:00Z"}}})}}}};
}

std::shared_ptr<const std::map<std::string, json>> only(const std::string& name, const json& node) {
  auto machines = std::make_shared<std::map<std::string, json>>();
  machines->emplace(name, node);
  return machines;
}

// A shard of one place whose node ran as uid-1/0 on m1 when it was last heard.
struct Scene {
  Scene() {
    cluster.key = {"web", "shop"};
    cluster.status.nodes = {
        {.id = kNode, .instance = {0, 0}, .run = {"uid-1/0"}, .machine = "m1", .boot = "boot-1", .ended = {}}};
    objects.complete = true;
    objects.machines = only("m1", machine(true));
    objects.stateful_sets = {json{
        {"metadata", {{"name", "shop-0"}}},
        {"spec", {{"replicas", 1}, {"template", {{"metadata", {{"annotations", {{kRevisionAnnotation, "r2"}}}}}}}}}}};
  }
  World look() const { return world_of(cluster, objects, history, kNow); }
  Life life() const { return look().instances.at(0).life; }
  std::optional<Evidence> end() const {
    const World world = look();
    return world.ended.empty() ? std::nullopt : std::optional(world.ended.at(0).evidence);
  }
  // The pod is deleted; this is the last that was seen of it.
  void lose(const json& last) {
    history.saw_all({last}, kNow - minutes(10));
    objects.pods.clear();
    history.saw_all({}, kNow - minutes(10));
  }

  RedisCluster cluster;
  Objects objects;
  History history;
};

TEST(Observation, ARunningPod) {
  Scene scene;
  scene.objects.pods = {pod("shop-0-0", "uid-1", running_container())};
  const World world = scene.look();
  ASSERT_EQ(world.instances.size(), 1u);
  const Instance& instance = world.instances[0];
  EXPECT_EQ(instance.id, (InstanceId{0, 0}));
  EXPECT_EQ(instance.incarnation, Incarnation{"uid-1/0"});
  EXPECT_EQ(instance.life, Life(Running{}));
  EXPECT_EQ(instance.revision, "r1");
  EXPECT_EQ(instance.zone, "z1");
  EXPECT_EQ(instance.boot, "boot-1");
  EXPECT_EQ(instance.endpoints.admin, "ipv4:10.0.0.7:7379");
  EXPECT_EQ(world.revisions.at(0), "r2");
  EXPECT_TRUE(world.ended.empty());
  EXPECT_FALSE(instance.ready);
  scene.objects.pods[0]["status"]["conditions"] = {{{"type", "Ready"}, {"status", "True"}}};
  EXPECT_TRUE(scene.look().instances[0].ready);
}

TEST(Observation, AMachineIsUnreadyUntilItIsOutOfService) {
  Scene scene;
  EXPECT_TRUE(scene.look().unready_machines.empty());
  json lost = machine(false);
  scene.objects.machines = only("m1", lost);
  EXPECT_EQ(scene.look().unready_machines, std::set<std::string>{"m1"});
  scene.objects.pods = {pod("shop-0-0", "uid-2", json::object(), "")};
  EXPECT_EQ(scene.look().unready_machines, std::set<std::string>{"m1"}) << "the former pod may still run there";
  lost["spec"]["taints"] = json::array({json{{"key", "node.kubernetes.io/out-of-service"}}});
  scene.objects.machines = only("m1", lost);
  EXPECT_TRUE(scene.look().unready_machines.empty());
  scene.objects.machines = only("m2", machine(false));
  EXPECT_TRUE(scene.look().unready_machines.empty()) << "the cluster has no node there";
}

TEST(Observation, APodIsGoingBeforeKubernetesDeletesIt) {
  Scene scene;
  json& set = scene.objects.stateful_sets[0];
  set["metadata"]["uid"] = "set-1";
  scene.objects.pods = {pod("shop-0-0", "uid-1", running_container())};
  json& metadata = scene.objects.pods[0]["metadata"];
  const auto is_going = [&scene] { return scene.look().instances.at(0).is_going(); };
  EXPECT_FALSE(is_going()) << "an orphan stays";
  metadata["ownerReferences"] = json::array({json{{"kind", "StatefulSet"}, {"uid", "set-1"}}});
  EXPECT_FALSE(is_going());
  set["spec"]["replicas"] = 0;
  EXPECT_TRUE(is_going());
  set["spec"]["replicas"] = 1;
  set["metadata"]["uid"] = "set-2";
  EXPECT_TRUE(is_going()) << "its StatefulSet was deleted and made again";
  set["metadata"]["uid"] = "set-1";
  metadata["deletionTimestamp"] = "2026-01-01T00:00:00Z";
  scene.objects.machines = only("m1", machine(false));
  EXPECT_TRUE(is_going());
  EXPECT_TRUE(scene.look().instances.at(0).evicting) << "a silent kubelet sends no signal";
}

TEST(Observation, FilesOnAVolumeEndOnlyWithThatVeryClaim) {
  Scene scene;
  scene.cluster.status.nodes[0].volume = "claim-1";
  scene.objects.machines = only("m2", machine(true));
  EXPECT_EQ(scene.end(), Evidence::kContainerTerminated) << "the claims are not known";
  scene.objects.claims.emplace(1, json{{"metadata", {{"name", "data-shop-0-0"}, {"uid", "claim-1"}}}});
  EXPECT_EQ(scene.end(), Evidence::kContainerTerminated);
  EXPECT_TRUE(scene.look().left_storage.empty());
  scene.objects.stateful_sets.clear();
  EXPECT_EQ(scene.look().left_storage.at(0).id, "claim-1");

  scene.objects.claims->at(0)["metadata"]["uid"] = "claim-2";
  EXPECT_EQ(scene.end(), Evidence::kStorageDeleted);
  EXPECT_TRUE(scene.look().left_storage.empty()) << "no node that is remembered had this one";
  scene.objects.machines = only("m1", machine(false));
  EXPECT_EQ(scene.end(), std::nullopt) << "it may run on without its claim";
}

TEST(Observation, ARebootEndsARunAlsoWhenItsCountOfRestartsStartsAnew) {
  Scene scene;
  scene.objects.pods = {pod("shop-0-0", "uid-1", running_container())};
  scene.objects.machines = only("m1", machine(true, "boot-2"));
  EXPECT_EQ(scene.end(), Evidence::kContainerTerminated);
  const Incarnation next = scene.look().instances.at(0).incarnation;
  EXPECT_NE(next, Incarnation{"uid-1/0"});
  scene.cluster.status.nodes[0].run = next;
  scene.cluster.status.nodes[0].boot = "boot-2";
  EXPECT_EQ(scene.look().instances.at(0).incarnation, next);
  EXPECT_EQ(scene.end(), std::nullopt);
  scene.cluster.status.nodes[0].run = {"uid-1/3"};
  EXPECT_EQ(scene.end(), Evidence::kContainerTerminated) << "a lower count, without the right to read Nodes too";
}

TEST(Observation, ADeletedNodeIsOnlyPresumedToHaveStopped) {
  Scene scene;
  json out_of_service = machine(false);
  out_of_service["spec"]["taints"] = {{{"key", "node.kubernetes.io/out-of-service"}}};
  scene.objects.machines = only("m1", out_of_service);
  EXPECT_FALSE(scene.look().ended.at(0).presumed);
  scene.objects.machines = only("m2", machine(true));
  EXPECT_TRUE(scene.look().ended.at(0).presumed);
}

TEST(Observation, RolloutRestartMeansThePodsThatWereMadeBeforeIt) {
  Scene scene;
  scene.objects.pods = {pod("shop-0-0", "uid-1", running_container())};
  EXPECT_FALSE(scene.look().instances.at(0).restart_asked);
  const char* const key = "kubectl.kubernetes.io/restartedAt";
  scene.objects.stateful_sets[0]["spec"]["template"]["metadata"]["annotations"][key] = "noon";
  EXPECT_TRUE(scene.look().instances.at(0).restart_asked);
  scene.objects.pods[0]["metadata"]["annotations"][key] = "noon";
  EXPECT_FALSE(scene.look().instances.at(0).restart_asked);
}

TEST(Observation, APlaceThatNeverRanIsPending) {
  Scene scene;
  scene.cluster.status.nodes.clear();
  EXPECT_TRUE(std::holds_alternative<Pending>(scene.life()));
  scene.objects.pods = {
      pod("shop-0-0", "uid-1", {{"name", "node"}, {"state", {{"waiting", {{"reason", "ErrImagePull"}}}}}})};
  EXPECT_EQ(scene.life(), Life(Pending{"ErrImagePull"}));
  EXPECT_EQ(troubles_of(scene.cluster, scene.objects).at(0).type, "ImageUnavailable");
}

TEST(Observation, AnOnlyCopyBlocksTheDrainOfItsMachine) {
  Scene scene;
  scene.objects.pods = {pod("shop-0-0", "uid-1", running_container())};
  scene.cluster.status.nodes[0].slots = "0-16383";
  scene.cluster.status.nodes[0].in_sync = true;
  scene.cluster.spec.replicas_per_primary = 0;
  const auto trouble = [&] { return troubles_of(scene.cluster, scene.objects); };
  EXPECT_TRUE(trouble().empty());
  json cordoned = machine(true);
  cordoned["spec"]["unschedulable"] = true;
  scene.objects.machines = only("m1", cordoned);
  ASSERT_EQ(trouble().size(), 1u);
  EXPECT_EQ(trouble()[0].type, "DrainBlocked");
  EXPECT_EQ(trouble()[0].message,
            "machine m1 is cordoned, and pod shop-0-0 on it has the only copy of shard 0: its eviction is refused. The "
            "pod can go once a successor on another machine is in sync: see that one has room");

  NodeSummary replica = scene.cluster.status.nodes[0];
  replica.id = *NodeId::parse(std::string(40, 'b'));
  replica.instance = {0, 1};
  replica.slots.clear();
  replica.machine = "m2";
  replica.role = Role::kReplica;
  replica.in_sync = false;
  scene.cluster.status.nodes.push_back(replica);
  EXPECT_EQ(trouble().size(), 1u);
  scene.cluster.status.nodes[1].in_sync = true;
  EXPECT_TRUE(trouble().empty());
  scene.cluster.status.nodes[1].role = Role::kPrimary;
  EXPECT_EQ(trouble().size(), 1u) << "a new node that follows nobody yet has no copy";
}

TEST(Observation, AnEndedContainerIsGoneAlsoWhenItsMachineIsSilentSince) {
  Scene scene;
  scene.objects.pods = {pod("shop-0-0", "uid-1", ended_container())};
  EXPECT_EQ(scene.life(), Life(Gone{Evidence::kContainerTerminated, "OOMKilled, exit status 137"}));
  EXPECT_EQ(scene.end(), Evidence::kContainerTerminated);
  scene.objects.machines = only("m1", machine(false));
  EXPECT_TRUE(std::holds_alternative<Gone>(scene.life()));
}

TEST(Observation, ALaterContainerProvesTheEndOfTheOneBefore) {
  Scene scene;
  scene.objects.pods = {pod("shop-0-0", "uid-1", running_container(1))};
  EXPECT_EQ(scene.life(), Life(Running{}));
  EXPECT_EQ(scene.end(), Evidence::kContainerTerminated);
}

TEST(Observation, ASilentMachineProvesNothing) {
  Scene scene;
  scene.objects.machines = only("m1", machine(false));
  scene.objects.pods = {pod("shop-0-0", "uid-1", running_container())};
  EXPECT_TRUE(std::holds_alternative<UnknownLife>(scene.life()));
  EXPECT_EQ(scene.end(), std::nullopt);
}

TEST(Observation, APodThatWasDeletedByForceMayStillServe) {
  Scene scene;
  scene.lose(pod("shop-0-0", "uid-1", running_container()));
  EXPECT_TRUE(std::holds_alternative<UnknownLife>(scene.life()));
  // Also when its successor runs already.
  scene.objects.pods = {pod("shop-0-0", "uid-2", running_container(), "m2")};
  EXPECT_EQ(scene.life(), Life(Running{}));
  EXPECT_EQ(scene.end(), std::nullopt);
}

TEST(Observation, ACrashBeforeTheDeletionIsNoProof) {
  Scene scene;  // its machine, which heard of no deletion, may have started it again
  scene.lose(pod("shop-0-0", "uid-1", ended_container()));
  EXPECT_EQ(scene.end(), std::nullopt);
}

TEST(Observation, TheMachinesLastWordIsAProof) {
  Scene scene;
  json last = pod("shop-0-0", "uid-1", ended_container());
  last["status"]["phase"] = "Failed";
  scene.lose(last);
  EXPECT_EQ(scene.end(), Evidence::kStorageDeleted);
  EXPECT_TRUE(std::holds_alternative<Gone>(scene.life()));
}

TEST(Observation, AFinalPhaseAloneIsNoProof) {
  Scene scene;  // others than the machine write it
  json last = pod("shop-0-0", "uid-1", running_container());
  last["status"]["phase"] = "Failed";
  scene.lose(last);
  EXPECT_EQ(scene.end(), std::nullopt);
}

TEST(Observation, WhatTheMachineProvesOfALostPod) {
  Scene scene;
  scene.lose(pod("shop-0-0", "uid-1", running_container()));
  scene.objects.machines = only("m1", machine(true, "boot-2"));
  EXPECT_EQ(scene.end(), Evidence::kStorageDeleted) << "it was booted since";
  scene.objects.machines = only("m2", machine(true));
  EXPECT_EQ(scene.end(), Evidence::kMachineDeleted) << "it has no Node object any more";
  json tainted = machine(false);
  tainted["spec"]["taints"] = json::array({json{{"key", "node.kubernetes.io/out-of-service"}}});
  scene.objects.machines = only("m1", tainted);
  EXPECT_EQ(scene.end(), Evidence::kMachineDeleted);
  scene.objects.machines.reset();
  EXPECT_EQ(scene.end(), std::nullopt) << "without the right to read machines nothing is known";
}

TEST(Observation, AMachineThatLivesOnLongEnoughHasEndedIt) {
  Scene scene;
  scene.lose(pod("shop-0-0", "uid-1", running_container()));
  EXPECT_EQ(scene.history.machines_in_question(), std::vector<std::string>{"m1"});
  const UnixMillis lost = kNow - minutes(10);
  scene.history.saw_machine_lease("m1", "1", lost + seconds(89));
  EXPECT_EQ(scene.end(), std::nullopt);
  scene.history.saw_machine_lease("m1", "1", lost + seconds(120));
  EXPECT_EQ(scene.end(), std::nullopt) << "it was not renewed since";
  scene.history.saw_machine_lease("m1", "2", lost + seconds(121));
  EXPECT_EQ(scene.end(), Evidence::kStorageDeleted);
  EXPECT_TRUE(scene.history.machines_in_question().empty());
  scene.objects.machines = only("m1", machine(false));
  EXPECT_EQ(scene.end(), std::nullopt) << "it is not Ready";
}

// The operator was away when the pod was lost, or was restarted since: the proof only takes its time again.
TEST(Observation, APodThatNobodySawGoIsMissingSinceTheFirstLook) {
  Scene scene;
  scene.objects.pods = {pod("shop-0-0", "uid-2", running_container(), "m2")};
  scene.history.saw_all(scene.objects.pods, kNow - minutes(10));
  EXPECT_TRUE(scene.history.machines_in_question().empty());
  const UnixMillis lost = kNow - minutes(10);
  scene.history.miss_pods_of(scene.cluster, scene.objects, lost);
  scene.history.miss_pods_of(scene.cluster, scene.objects, lost + minutes(5));  // again, which changes nothing
  EXPECT_EQ(scene.history.machines_in_question(), std::vector<std::string>{"m1"});
  scene.history.saw_machine_lease("m1", "1", lost + seconds(89));
  EXPECT_EQ(scene.end(), std::nullopt);
  scene.history.saw_machine_lease("m1", "2", lost + seconds(91));
  EXPECT_EQ(scene.end(), Evidence::kStorageDeleted);
}

TEST(Observation, APodThatIsThereIsNotMissing) {
  Scene scene;
  scene.objects.pods = {pod("shop-0-0", "uid-1", running_container())};
  scene.history.miss_pods_of(scene.cluster, scene.objects, kNow);
  EXPECT_TRUE(scene.history.machines_in_question().empty());
  scene.objects.pods.clear();
  scene.objects.complete = false;
  scene.history.miss_pods_of(scene.cluster, scene.objects, kNow);
  EXPECT_TRUE(scene.history.machines_in_question().empty()) << "who does not see all misses nobody";
}

// What was written when its container ended, before the pod began another one and was lost.
TEST(Observation, TheEndOfAContainerProvesNothingOfItsPod) {
  Scene scene;
  scene.cluster.status.nodes[0].ended = Evidence::kContainerTerminated;
  scene.lose(pod("shop-0-0", "uid-1", running_container(1)));
  EXPECT_EQ(scene.end(), std::nullopt);
  scene.cluster.status.nodes[0].ended = Evidence::kStorageDeleted;
  EXPECT_EQ(scene.end(), Evidence::kStorageDeleted);
}

TEST(Observation, AnIncompleteLookProvesNoAbsence) {
  Scene scene;
  json last = pod("shop-0-0", "uid-1", ended_container());
  last["status"]["phase"] = "Failed";
  scene.lose(last);
  scene.objects.complete = false;
  EXPECT_EQ(scene.end(), std::nullopt);
}

TEST(Observation, ObjectsOfOtherNamesAreNotOurs) {
  Scene scene;
  scene.objects.pods = {pod("shop-0-0", "uid-1", running_container()), pod("shop-0", "uid-2", running_container()),
                        pod("shop-x-0", "uid-3", running_container()), pod("shop2-0-1", "uid-4", running_container())};
  EXPECT_EQ(scene.look().instances.size(), 1u);
}

}  // namespace
}  // namespace guccho::ops::kubernetes::observation_test
