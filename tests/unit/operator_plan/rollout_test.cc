// Rollout: who is restarted next, and when nobody is.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/operator_plan/scene.h"

namespace guccho::ops {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr const char* kNext = "f00d";

// A formed cluster whose spec was changed since.
Scene changed(int primaries, int replicas) {
  Scene s(primaries, replicas);
  s.formed();
  s.desired.spec.config["tcp-backlog"] = "20";
  return s;
}

std::string wanted(const Scene& s) {
  return revision_of(s.desired);
}

// What a carried out restart of this place leads to.
void renew(Scene& s, InstanceId place) {
  s.instance(place).revision = wanted(s);
  s.observed.world.revisions[place.shard] = wanted(s);
}

// The first step of the plan, the revision's name left out.
std::string next(const Scene& s) {
  const Plan plan = s.run();
  if (plan.steps.empty()) return "";
  std::string text = describe(plan.steps[0]);
  EXPECT_EQ(plan.steps.size(), 1u) << text << ": one node at a time";
  return text.substr(0, text.find(" with revision"));
}

TEST(Rollout, WaitsUntilASmallListHasAdmittedEachNode) {
  Scene s = changed(1, 1);
  const auto list_voters = [&s](const std::vector<NodeId>& voters) {
    for (auto& [place, node] : s.observed.nodes) node.electorate = {.version = voters.size(), .voters = voters};
  };
  list_voters({s.id({0, 0})});
  EXPECT_THAT(s.run().steps, IsEmpty());
  list_voters({s.id({0, 0}), s.id({0, 1})});
  EXPECT_THAT(next(s), HasSubstr("restart"));
}

// Values that the first release gave: another one would restart every node when the operator is upgraded.
TEST(Revision, IsWhatTheFirstReleaseGave) {
  RedisClusterSpec plain;
  plain.primaries = 3;
  plain.replicas_per_primary = 1;
  plain.version = "0.1.0";
  const auto with = [&](const std::function<void(RedisClusterSpec&)>& change) {
    RedisClusterSpec spec = plain;
    change(spec);
    return revision_of(spec);
  };
  EXPECT_EQ(revision_of(plain), "cc9c93010c9cf989");
  EXPECT_EQ(with([](auto& s) { s.image = "registry.example/guccho:0.1.0"; }), "7e48c9c622c81acd");
  EXPECT_EQ(with([](auto& s) { s.config = {{"hz", "20"}, {"maxmemory-policy", "allkeys-lru"}}; }), "b50afb3d9cb637d9");
  EXPECT_EQ(with([](auto& s) { s.resources = {.requests = {"250m", "1Gi"}, .limits = {"2", "4Gi"}}; }),
            "07ec340d71d897cb");
  EXPECT_EQ(with([](auto& s) { s.auth.secret_name = "login"; }), "c063a990c2b0aaaf");
  EXPECT_EQ(with([](auto& s) { s.auth.password_file = "/etc/guccho/password"; }), "c0f86e8d127197d1");
  EXPECT_EQ(with([](auto& s) { s.persistence.mode = PersistenceMode::kLog; }), "5d1b8fad1d8cbbc5");
  EXPECT_EQ(with([](auto& s) { s.persistence.mode = PersistenceMode::kSnapshot; }), "a455e647cc58535e");
}

TEST(Revision, ChangesWithWhatAPodIsMadeFromAndWithNothingElse) {
  RedisClusterSpec spec;
  spec.version = "0.5.0";
  const std::string before = revision_of(spec);
  spec.primaries = 7;
  spec.paused = true;
  spec.disruption_budget = false;
  spec.update_strategy = UpdateStrategy::kOnDelete;
  spec.max_parallel_restarts = 3;
  spec.slot_moves.max_parallel = 3;
  spec.local.first_port = 9000;
  EXPECT_EQ(revision_of(spec), before);
  for (const auto& change : std::vector<std::function<void(RedisClusterSpec&)>>{
           [](auto& s) { s.pod_template = "{}"; }, [](auto& s) { s.image_pull_secrets = {"login"}; },
           [](auto& s) { s.image_pull_policy = PullPolicy::kAlways; }, [](auto& s) { s.placement.required = true; }}) {
    RedisClusterSpec other = spec;
    change(other);
    EXPECT_NE(revision_of(other), before);
  }
}

TEST(Revision, OfAbsentFieldsIsThatOfWhatTheyMean) {
  RedisCluster named;
  named.spec.version = "0.5.0";
  named.spec.image = "guccho:0.5.0";
  RedisCluster absent;
  absent.status.version = "0.5.0";
  absent.status.image = "guccho:0.5.0";
  EXPECT_EQ(revision_of(named), revision_of(absent));
}

TEST(Rollout, ReplicasFirstAndThePrimaryAfterAHandOver) {
  Scene s = changed(2, 1);
  EXPECT_EQ(next(s), "restart 0-1 (22222222)");
  const Restart restart = std::get<Restart>(s.run().steps[0]);
  EXPECT_EQ(restart, (Restart{{{0, 1}, s.id({0, 1})}, {"run-0-1"}, 2, wanted(s)}));
  EXPECT_THAT(condition(s.run(), "RolloutPending").message, HasSubstr("0 of 4 restarted"));

  renew(s, {0, 1});
  EXPECT_EQ(next(s), "let 0-1 (22222222) take the primary's role in agreement with it");
  EXPECT_EQ(condition(s.run(), "RolloutPending").status, ConditionStatus::kTrue);
  EXPECT_THAT(condition(s.run(), "RolloutPending").message, HasSubstr("1 of 4 restarted"));
  s.fail_over({0, 1});
  s.refresh_views();
  EXPECT_EQ(next(s), "restart 0-0 (11111111)");
  renew(s, {0, 0});
  EXPECT_EQ(next(s), "restart 1-1 (77777777)");
}

TEST(Rollout, WaitsForWorkThatTheSuccessorHasAndThePrimaryLacks) {
  Scene s = changed(1, 1);
  renew(s, {0, 1});
  const IncompleteReason work{.name = "AnyFeature", .message = "does its work", .is_advancing = true};
  s.node({0, 1}).incomplete = {work};
  EXPECT_EQ(next(s), "");
  EXPECT_THAT(condition(s.run(), "RolloutPending").message, HasSubstr("does its work"));
  s.node({0, 0}).incomplete = {work};
  EXPECT_THAT(next(s), HasSubstr("take the primary's role"));
}

TEST(Rollout, AStalledReasonIsAConditionAndDoesNotBlockTheChangeThatMayEndIt) {
  Scene s = changed(1, 1);
  s.node({0, 1}).incomplete = {{.name = "AnyFeature", .message = "has no memory"}};
  EXPECT_THAT(next(s), HasSubstr("restart 0-1"));
  EXPECT_EQ(condition(s.run(), "NodeIncomplete").reason, "AnyFeature");
  EXPECT_EQ(condition(s.run(), "Ready").status, ConditionStatus::kTrue);
  renew(s, {0, 1});
  EXPECT_THAT(next(s), HasSubstr("take the primary's role"));
}

TEST(Rollout, EachIsInSyncAgainBeforeTheNext) {
  const std::vector<std::pair<const char*, std::function<void(Scene&)>>> cases = {
      {"does not answer", [](Scene& s) { s.silence({0, 1}); }},
      {"not in sync", [](Scene& s) { s.node({0, 1}).in_sync = false; }},
      {"is loading", [](Scene& s) { s.node({0, 1}).loading = true; }},
      {"is not ready yet", [](Scene& s) { s.instance({0, 1}).ready = false; }},
      {"has crashed",
       [](Scene& s) {
         s.instance({0, 1}).incarnation = {"run-again"};
         s.instance({0, 1}).last_end = "OOMKilled";
       }},
      {"is ending", [](Scene& s) { s.instance({1, 1}).life = Terminating{}; }},
      {"moves slots", [](Scene& s) { s.node({1, 0}).migrating = {{Slot(9000), Slot(9000)}}; }},
      {"as failing", [](Scene& s) { s.view({1, 0}, {0, 1}).suspected = true; }},
  };
  for (const auto& [why, spoil] : cases) {
    Scene s = changed(2, 1);
    renew(s, {0, 1});
    spoil(s);
    EXPECT_EQ(next(s), "") << why;
    EXPECT_THAT(condition(s.run(), "RolloutPending").message, HasSubstr(why));
  }
}

TEST(Rollout, ANodeWhoseKeysNobodyElseHasGetsAReplicaFirst) {
  Scene s = changed(3, 0);
  EXPECT_EQ(next(s), "have 1 instances in shard 0 (revision " + wanted(s) + ")");
  s.observed.world.revisions[0] = wanted(s);
  EXPECT_EQ(s.run().status.extra_replica, 0);
  EXPECT_EQ(s.run().status.phase, Phase::kReconciling);
  Scene empty = s;
  empty.node({0, 0}).keys = 0;
  EXPECT_EQ(next(empty), "restart 0-0 (11111111)");
  s.remember();
  EXPECT_EQ(next(s), "have 2 instances in shard 0 (revision " + wanted(s) + ")");
}

TEST(Rollout, APauseIsTakenOnlyWhereTheNextRunLoadsTheFilesOfThisOne) {
  const auto restarts_after = [](const std::function<void(Scene&)>& change) {
    Scene s = changed(1, 0);
    s.desired.spec.allow_pause = true;
    s.desired.spec.persistence.mode = PersistenceMode::kLog;
    s.node({0, 0}).persistence = "log";
    change(s);
    return next(s).starts_with("restart");
  };
  EXPECT_TRUE(restarts_after([](Scene&) {}));
  EXPECT_FALSE(restarts_after([](Scene& s) { s.desired.spec.allow_pause = false; }));
  EXPECT_FALSE(restarts_after([](Scene& s) { s.node({0, 0}).persistence = "none"; })) << "the change turns files on";
  EXPECT_FALSE(restarts_after([](Scene& s) { s.node({0, 0}).persistence_error = "disk full"; }));
  EXPECT_FALSE(restarts_after([](Scene& s) { s.instance({0, 0}).keeps_files = false; }));
}

TEST(Rollout, APodThatIsKilledInALoopIsReplacedUnlessItHasTheLastFiles) {
  Scene s = changed(1, 1);
  s.desired.spec.persistence.mode = PersistenceMode::kLog;
  for (const InstanceId place : {InstanceId{0, 0}, InstanceId{0, 1}}) s.instance(place).keeps_files = false;
  s.kill({0, 1});
  s.instance({0, 1}).crash_loop = true;
  EXPECT_EQ(next(s), "restart 0-1 (22222222)");
  s.kill({0, 0});
  s.instance({0, 0}).crash_loop = true;
  s.observed.world.revisions[0] = wanted(s);
  EXPECT_EQ(next(s), "");
  EXPECT_EQ(condition(s.run(), "Stalled").reason, "OnlyCopyInPod");
}

TEST(Rollout, ACrashingNodeKeepsItsRevisionWhileTheNewOneCrashesToo) {
  Scene s = changed(2, 1);
  for (const InstanceId place : {InstanceId{0, 1}, InstanceId{1, 1}}) {
    s.kill(place);
    s.instance(place).crash_loop = true;
  }
  renew(s, {0, 1});
  EXPECT_EQ(next(s), "");
}

TEST(Rollout, ANodeThatCannotRunByItsRevisionGetsTheNewerOneAtOnce) {
  for (const Life& life : {Life(Gone{Evidence::kContainerTerminated, "exit 1"}), Life(Pending{"ErrImagePull"})}) {
    Scene s = changed(2, 1);
    s.silence({0, 1});
    s.seen_failed({0, 1});
    s.instance({0, 1}).life = life;
    EXPECT_EQ(next(s), "") << "it ran by that revision before";
    s.instance({0, 1}).incarnation = {"run-again"};
    EXPECT_EQ(next(s), "restart 0-1 (22222222)") << describe(life);
  }
  Scene s = changed(2, 1);
  s.node({0, 1}).in_sync = false;
  EXPECT_EQ(next(s), "restart 0-1 (22222222)") << "it runs and never gets in sync";
  s.node({1, 1}).in_sync = false;
  EXPECT_EQ(next(s), "") << "another one is not well either";
  s = changed(2, 1);
  s.instance({1, 1}).ready = false;
  EXPECT_EQ(next(s), "restart 1-1 (77777777)") << "nobody is sent there";
}

TEST(Rollout, ATakenBackRevisionIsTakenFromTheShardToo) {
  Scene s(2, 1);
  s.formed();
  s.observed.world.revisions[1] = kNext;  // given, and then the spec was put back before anybody was restarted
  EXPECT_THAT(words(s.run()), ElementsAre("have 2 instances in shard 1 (revision " + wanted(s) + ")"));
}

TEST(Rollout, OnDeleteRestartsNobody) {
  Scene s = changed(1, 1);
  s.desired.spec.update_strategy = UpdateStrategy::kOnDelete;
  EXPECT_THAT(words(s.run()), ElementsAre("have 2 instances in shard 0 (revision " + wanted(s) + ")"))
      << "for whoever is restarted by hand";
  s.observed.world.revisions[0] = wanted(s);
  EXPECT_THAT(words(s.run()), IsEmpty());
  EXPECT_EQ(condition(s.run(), "RolloutPending").reason, "OnDelete");
  EXPECT_THAT(condition(s.run(), "RolloutPending").message, HasSubstr("0-0, 0-1"));
}

TEST(Rollout, NoneForANodeThatWasConfiguredWithoutLiveSettings) {
  Scene s = changed(1, 1);
  s.node({0, 1}).version = "0.5.0";
  s.node({0, 1}).live_settings.clear();
  EXPECT_THAT(words(s.run()), ElementsAre("hold ReleaseTooOld"));
  EXPECT_THAT(condition(s.run(), "Stalled").message, HasSubstr("0-1 runs 0.5.0 with the configuration of an earlier"));
}

TEST(Rollout, NewcomersRunWhatTheirShardRuns) {
  Scene s(2, 1);
  const std::string old = wanted(s);
  s.formed();
  s.desired.spec.config["tcp-backlog"] = "20";
  s.desired.spec.replicas_per_primary = 2;
  EXPECT_THAT(words(s.run()), ElementsAre("have 3 instances in shard 0 (revision " + old + ")",
                                          "have 3 instances in shard 1 (revision " + old + ")"));
  s.observed.world.revisions.erase(1);
  EXPECT_EQ(std::get<EnsureShard>(s.run().steps[1]).revision, wanted(s)) << "a new shard";
}

TEST(Rollout, NotInAnIncompleteWorld) {
  Scene s = changed(1, 1);
  s.observed.world.complete = false;
  EXPECT_THAT(words(s.run()), IsEmpty());
}

TEST(Paused, NothingIsDoneAndEverythingIsSaid) {
  Scene s = changed(1, 1);
  s.kill({0, 0});
  s.desired.spec.paused = true;
  const Plan plan = s.run();
  EXPECT_THAT(words(plan), ElementsAre("hold Paused"));
  EXPECT_EQ(condition(plan, "Paused").status, ConditionStatus::kTrue);
  EXPECT_EQ(condition(plan, "Ready").status, ConditionStatus::kFalse);
  EXPECT_EQ(condition(plan, "RolloutPending").status, ConditionStatus::kTrue);
}

TEST(Evicted, APrimaryHandsItsRoleOverBeforeItIsTakenAway) {
  Scene s(3, 2);
  s.formed();
  s.instance({1, 0}).evicting = true;
  s.instance({1, 1}).evicting = true;
  EXPECT_THAT(words(s.run()), ElementsAre("let 1-2 (88888888) take the primary's role in agreement with it"));
  s.instance({1, 2}).life = Terminating{};
  EXPECT_THAT(words(s.run()), ElementsAre("hold NoSyncedReplica"));
  s.instance({1, 2}).life = Running{};
  s.node({1, 2}).in_sync = false;
  EXPECT_THAT(words(s.run()), ElementsAre("hold NoSyncedReplica"));
}

}  // namespace
}  // namespace guccho::ops
