// What the status tells the person on call: the safety of the data, full memory, a lost machine, and each pod's role.
#include <gmock/gmock.h>

#include "tests/unit/operator_plan/scene.h"

namespace guccho::ops::on_call_test {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::Pair;

// Pods with volumes and the AOF. The pod c-S-O runs on the machine nSO.
Scene durable(int primaries, int replicas) {
  Scene s(primaries, replicas);
  s.desired.spec.persistence = {.mode = PersistenceMode::kLog, .storage = {.size = "1Gi"}};
  s.observed.world.has_pods = true;
  for (Instance& instance : s.observed.world.instances) {
    instance.host_name = fmt::format("n{}{}", instance.id.shard, instance.id.ordinal);
    s.observed.world.revisions[instance.id.shard] = instance.revision = revision_of(s.desired);
    s.node(instance.id).persistence = "log";
  }
  s.formed();
  return s;
}

std::string message_of(const Scene& s, std::string_view type) {
  const Plan plan = s.run();
  const Condition* found = plan.status.condition(type);
  return found != nullptr ? found->message : "";
}

TEST(DataSafety, NamesTheWorstThatApplies) {
  const std::pair<const char*, std::function<void(Scene&)>> cases[] = {
      {"Safe", [](Scene&) {}},
      {"Safe", [](Scene& s) { s.desired.spec.config["appendfsync"] = "always"; }},
      {"AtRisk", [](Scene& s) { s.desired.spec.config["appendfsync"] = "everysec"; }},
      {"AtRisk", [](Scene& s) { s.desired.spec.acknowledge = Acknowledge::kPrimary; }},
      {"AtRisk", [](Scene& s) { s.desired.spec.persistence.mode = PersistenceMode::kSnapshot; }},
      {"AtRisk", [](Scene& s) { s.node({1, 0}).persistence = "snapshot"; }},
      {"AtRisk", [](Scene& s) { s.node({1, 1}).version = "0.5.0"; }},
      {"AtRisk", [](Scene& s) { s.node({1, 1}).persistence_error = "No space left on device"; }},
      {"OneCopy", [](Scene& s) { s.silence({1, 1}); }},
      {"OneCopy", [](Scene& s) { s.node({1, 1}).in_sync = false; }},
      {"OneCopy", [](Scene& s) { s.node({1, 0}).members.emplace(); }},
      {"OneCopy", [](Scene& s) { s.instance({1, 1}).life = Terminating{}; }},
      {"InMemory", [](Scene& s) { s.desired.spec.persistence.mode = PersistenceMode::kNone; }},
      {"InMemory", [](Scene& s) { s.node({1, 0}).persistence = "none"; }},
      {"InMemory", [](Scene& s) { s.instance({1, 0}).keeps_files = false; }},
      {"Unknown", [](Scene& s) { s.silence({1, 0}); }},
      {"Unknown", [](Scene& s) { s.fresh(); }},
      {"Lost", [](Scene& s) { s.node({1, 0}).last_loss = NodeLoss{.at = s.now}; }},
  };
  for (int row = 0; const auto& [word, spoil] : cases) {
    Scene s = durable(3, 1);
    spoil(s);
    EXPECT_EQ(s.run().status.data_safety, word) << "row " << row++;
  }
  EXPECT_EQ(durable(3, 0).run().status.data_safety, "OneCopy");
}

void fill(Scene& s, InstanceId place, uint64_t percent) {
  s.node(place).memory.data_limit = 100'000;
  s.node(place).memory.data_bytes = percent * 1000;
}

TEST(MemoryFull, NamesTheShardAndTheRemedies) {
  Scene s = durable(3, 1);
  fill(s, {1, 1}, 101);
  EXPECT_EQ(message_of(s, "MemoryFull"), "") << "a replica refuses nothing";
  fill(s, {1, 0}, 101);
  EXPECT_THAT(message_of(s, "MemoryFull"), HasSubstr("in shard 1 (c-1-0), and writes fail with OOM"));
  EXPECT_THAT(message_of(s, "MemoryFull"), HasSubstr("Raise spec.resources.limits.memory, add primaries, or delete"));
  EXPECT_THAT(words(s.run()), Contains("hold NoRoomForWrites")) << "it becomes an event";
  EXPECT_EQ(s.run().status.phase, Phase::kReady) << "a deployment tool must be able to apply the remedy";
  s.desired.spec.config["maxmemory"] = "100000";
  EXPECT_THAT(message_of(s, "MemoryFull"), HasSubstr("Raise maxmemory in spec.config"));
}

TEST(MemoryFull, DoesNotFlap) {
  Scene s = durable(3, 1);
  fill(s, {1, 0}, 97);
  EXPECT_EQ(message_of(s, "MemoryFull"), "");
  fill(s, {1, 0}, 100);
  s.remember();
  const RedisClusterStatus full = s.desired.status;
  ASSERT_NE(full.condition("MemoryFull"), nullptr);
  for (const uint64_t percent : {96, 101, 97}) {
    fill(s, {1, 0}, percent);
    s.now += std::chrono::minutes(1);
    s.remember();
    EXPECT_EQ(s.desired.status, full) << percent;
  }
  s.silence({1, 0});
  s.remember();
  EXPECT_NE(message_of(s, "MemoryFull"), "");
  s.fail_over({1, 1});
  fill(s, {1, 1}, 96);
  EXPECT_THAT(message_of(s, "MemoryFull"), HasSubstr("shard 1 (c-1-1)"));
  fill(s, {1, 1}, 94);
  EXPECT_EQ(message_of(s, "MemoryFull"), "");
}

TEST(MemoryFull, IsAbsentWhileThePrimaryEvicts) {
  Scene s = durable(1, 1);
  NodeStatus& primary = s.node({0, 0});
  primary.keys = 1000;
  fill(s, {0, 0}, 101);
  primary.memory.evicts_any_key = true;
  EXPECT_EQ(message_of(s, "MemoryFull"), "");
  primary.memory.evicts_any_key = false;
  primary.memory.evictable_keys = 5;
  EXPECT_EQ(message_of(s, "MemoryFull"), "");
  primary.memory.evictable_keys = 0;
  s.remember();
  primary.memory.evictable_keys = 5;
  EXPECT_NE(message_of(s, "MemoryFull"), "") << "the next writes evict these few";
  primary.memory.evictable_keys = 500;
  EXPECT_EQ(message_of(s, "MemoryFull"), "");
}

void lose_machine_of(Scene& s, InstanceId place) {
  s.silence(place);
  s.seen_failed(place);
  s.instance(place).life = UnknownLife{s.now};
  s.observed.world.unready_machines.insert(s.instance(place).host_name);
}

void wait_a_minute(Scene& s) {
  s.remember();
  s.now += std::chrono::minutes(1);
  s.remember();
}

std::string taint(std::string_view machines) {
  return fmt::format("kubectl taint node {} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute", machines);
}

TEST(MachineLost, NamesTheNodeItsPodsAndTheTaint) {
  Scene s = durable(3, 1);
  s.observed.world.unready_machines = {"n11"};
  EXPECT_EQ(message_of(s, "MachineLost"), "") << "only its kubelet has failed";
  lose_machine_of(s, {1, 1});
  EXPECT_THAT(message_of(s, "MachineLost"),
              HasSubstr("Node n11 is not ready, and the operator gets no answer from c-1-1"));
  EXPECT_THAT(message_of(s, "MachineLost"), EndsWith(taint("n11")));
  EXPECT_EQ(message_of(s, "Degraded"), "c-1-1 does not answer (its Node n11 is not ready)");
  lose_machine_of(s, {2, 0});
  EXPECT_THAT(message_of(s, "MachineLost"), EndsWith(taint("n11 n20")));
  EXPECT_THAT(message_of(s, "Ready"), EndsWith("does not answer (its Node n20 is not ready)"));
}

TEST(MachineLost, LastsAfterAForcedDeletionOfThePodUntilThereIsProof) {
  Scene s = durable(3, 1);
  lose_machine_of(s, {1, 1});
  s.instance({1, 1}) = {.id = {1, 1}, .incarnation = {"next"}, .life = Pending{"Unschedulable"}};
  EXPECT_THAT(message_of(s, "MachineLost"), EndsWith(taint("n11")));
  s.prove_end({1, 1}, Evidence::kContainerTerminated);
  EXPECT_EQ(message_of(s, "MachineLost"), "");
}

TEST(MachineLost, OnePlusOneIsOfferedTheTaintBeforeALoss) {
  Scene s = durable(1, 1);
  lose_machine_of(s, {0, 0});
  s.node({0, 1}).shard_waits = "NoAutomaticFailover";
  wait_a_minute(s);
  EXPECT_THAT(message_of(s, "ShardDown"), EndsWith("is powered off, say so: " + taint("n00")));
  EXPECT_THAT(message_of(s, "ShardDown"), Not(HasSubstr("ACCEPT-LOSS")));
  s.observed.world.unready_machines.clear();
  EXPECT_THAT(message_of(s, "ShardDown"), EndsWith("ACCEPT-LOSS")) << "the taint has not brought the pod back";
}

TEST(MachineLost, AShardIsOfferedNoTaintThatCannotHelpIt) {
  Scene s = durable(3, 1);
  lose_machine_of(s, {0, 1});
  s.silence({2, 0});
  s.seen_failed({2, 0});
  s.node({2, 1}).shard_waits = "NoMember";
  wait_a_minute(s);
  EXPECT_THAT(message_of(s, "ShardDown"), EndsWith("FORCE ACCEPT-LOSS"));
  lose_machine_of(s, {2, 1});
  EXPECT_THAT(message_of(s, "ShardDown"), EndsWith(taint("n21")));
}

TEST(Roles, AShardHasOnePrimary) {
  Scene s = durable(1, 2);
  s.replace({0, 2}, 9);
  EXPECT_THAT(s.run().roles,
              ElementsAre(Pair(InstanceId{0, 0}, Role::kPrimary), Pair(InstanceId{0, 1}, Role::kReplica)))
      << "a new node calls itself a primary";

  s = durable(1, 1);
  const NodeStatus cut_off = s.node({0, 0});
  s.fail_over({0, 1});
  s.node({0, 0}) = cut_off;
  EXPECT_THAT(s.run().roles, ElementsAre(Pair(InstanceId{0, 1}, Role::kPrimary)));
}

void crash(Scene& s, InstanceId place) {
  s.kill(place);
  s.seen_failed(place);
  s.instance(place).life = Gone{Evidence::kContainerTerminated, "OOMKilled, exit status 137"};
  s.instance(place).crash_loop = true;
}

std::vector<std::string> steps_to_hibernate(Scene& s) {
  s.desired.spec.hibernate = true;
  std::vector<std::string> steps;
  for (const Step& step : s.run().steps) steps.push_back(describe(step));
  return steps;
}

TEST(Hibernation, StopsPodsThatCrash) {
  Scene s = durable(2, 1);
  for (const InstanceId place : {InstanceId{0, 0}, {0, 1}, {1, 0}, {1, 1}}) {
    crash(s, place);
    if (place.ordinal == 0) continue;
    s.remember();
    EXPECT_THAT(steps_to_hibernate(s), ElementsAre("hibernate shard 0", "hibernate shard 1"));
    EXPECT_EQ(s.run().status.data_safety, "Unknown");
    s.desired.spec.hibernate = false;
  }
  s.desired.spec.hibernate = true;
  s.observed.world.hibernated_shards = {0, 1};
  s.observed.world.instances.clear();
  EXPECT_EQ(s.run().status.phase, Phase::kHibernated);
  EXPECT_EQ(s.run().status.data_safety, "OnDisk");
}

TEST(Hibernation, StopsAClusterWhosePodsNeverStarted) {
  Scene s = durable(1, 0);
  s.desired.status = {};
  s.silence({0, 0});
  s.instance({0, 0}).life = Pending{"ContainerCreating"};
  EXPECT_THAT(steps_to_hibernate(s), ElementsAre());
  s.observed.world.troubles = {{"ImageUnavailable", "ErrImagePull", "not found"}};
  EXPECT_THAT(steps_to_hibernate(s), ElementsAre("hibernate shard 0"));
}

TEST(Hibernation, WaitsForEachNodeThatMayHaveKeysInMemory) {
  Scene s = durable(1, 1);
  crash(s, {0, 0});
  s.silence({0, 1});
  EXPECT_THAT(steps_to_hibernate(s), ElementsAre());
  crash(s, {0, 1});
  s.instance({0, 1}).crash_loop = false;
  EXPECT_THAT(steps_to_hibernate(s), ElementsAre()) << "after one crash it is about to start again";
}

TEST(Hibernation, KeepsACrashingPodThatHasTheOnlyFiles) {
  Scene s = durable(1, 0);
  crash(s, {0, 0});
  s.instance({0, 0}).keeps_files = false;
  EXPECT_THAT(steps_to_hibernate(s), ElementsAre());
  EXPECT_THAT(message_of(s, "HibernationBlocked"), HasSubstr("c-0-0 does not save its keys on a volume"));
}

TEST(Hibernation, AWakeUpGivesACorrectedSpecToPodsThatCrash) {
  Scene s = durable(1, 0);
  s.desired.status.hibernation = Hibernation{Hibernation::State::kWaking, s.now};
  s.desired.spec.resources.limits.memory = "1Gi";
  crash(s, {0, 0});
  const Plan plan = s.run();
  EXPECT_THAT(plan.steps, Contains(testing::VariantWith<Restart>(testing::_)));
  EXPECT_EQ(plan.status.hibernation, s.desired.status.hibernation);
}

}  // namespace
}  // namespace guccho::ops::on_call_test
