// Repair and take-over: one fact is spoilt in a healthy cluster; what is done, and what is never done.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/operator_plan/scene.h"

namespace guccho::ops {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::UnorderedElementsAre;

// Another node answers from this place, and the world has the proof that the storage was lost.
void replace(Scene& s, InstanceId place, int number) {
  s.replace(place, number);
  s.prove_end(place, Evidence::kStorageDeleted);
}

struct Case {
  const char* name;
  std::function<void(Scene&)> spoil;
  std::vector<std::string> want;
};

TEST(Introduce, WhoWasLostSightOf) {
  const std::vector<Case> cases = {
      {"it runs elsewhere now and cannot be found",
       [](Scene& s) {
         s.instance({1, 1}).endpoints.port = 7999;
         s.view({0, 0}, {1, 1}).linked = false;
       },
       {"introduce 1-1 (77777777) to 0-0 (11111111)"}},
      {"it runs elsewhere, but is linked: they found each other",
       [](Scene& s) {
         s.instance({1, 1}).endpoints.port = 7999;
       },
       {}},
      {"the link is down, but to the right address: it will come back",
       [](Scene& s) {
         s.view({0, 0}, {1, 1}).linked = false;
       },
       {}},
      {"its bus port alone changed",
       [](Scene& s) {
         s.instance({1, 1}).endpoints.bus_port = 9;
         s.view({2, 0}, {1, 1}).linked = false;
       },
       {"introduce 1-1 (77777777) to 2-0 (bbbbbbbb)"}},
      {"nobody knows it, though it knows all",
       [](Scene& s) {
         s.forgotten({1, 1});
       },
       {"introduce 1-1 (77777777) to 0-0 (11111111)"}},
      {"it is loading: later",
       [](Scene& s) {
         s.forgotten({1, 1});
         s.node({1, 1}).loading = true;
       },
       {}},
  };
  for (const Case& c : cases) {
    Scene s(3, 1);
    s.formed();
    c.spoil(s);
    EXPECT_EQ(words(s.run()), c.want) << c.name;
  }
}

TEST(Introduce, NewcomersMeetTheGreaterPart) {
  Scene s(3, 1);
  s.formed();
  // The first place has lost everything it knew; the others have not.
  peers_of(s.node({0, 0})).clear();
  s.forgotten({0, 0});
  EXPECT_THAT(words(s.run()), ElementsAre("introduce 0-0 (11111111) to 0-1 (22222222)"));
}

TEST(Introduce, ANodeOfTheLastReleaseIsMetAtALaterOne) {
  const auto forget = [](Scene& s) {
    peers_of(s.node({0, 1})).clear();
    s.forgotten({0, 1});
  };
  const auto move_both = [](Scene& s) {
    s.instance({0, 0}).endpoints.port = 7998;
    s.instance({0, 1}).endpoints.port = 7999;
    s.view({0, 0}, {0, 1}).linked = s.view({0, 1}, {0, 0}).linked = false;
  };
  const auto plan_for = [](const auto& spoil, const char* first, const char* second) {
    Scene s(1, 1);
    s.formed();
    s.node({0, 0}).version = first;
    s.node({0, 1}).version = second;
    spoil(s);
    return words(s.run());
  };
  const char* const at_first = "introduce 0-1 (22222222) to 0-0 (11111111)";
  const char* const at_second = "introduce 0-0 (11111111) to 0-1 (22222222)";
  EXPECT_THAT(plan_for(forget, "0.5.0", "0.5.0"), ElementsAre(at_first));
  EXPECT_THAT(plan_for(forget, "0.6.0", "0.5.0"), ElementsAre(at_first));
  EXPECT_THAT(plan_for(forget, "0.5.0", "0.6.0"), ElementsAre(at_second));
  EXPECT_THAT(plan_for(move_both, "0.6.0", "0.6.0"), ElementsAre(at_first, at_second));
  EXPECT_THAT(plan_for(move_both, "0.6.0", "0.5.0"), ElementsAre(at_first));
  EXPECT_THAT(plan_for(move_both, "0.5.0", "0.6.0"), ElementsAre(at_second));
}

TEST(Introduce, ANodeThatWasRolledBackIsAdmittedAgain) {
  const std::vector<Case> cases = {
      {"it has failed", [](Scene& s) { s.seen_failed({0, 1}); }, {"introduce 0-1 (22222222) to 0-0 (11111111)"}},
      {"it is suspected",
       [](Scene& s) { s.view({0, 0}, {0, 1}).suspected = true; },
       {"introduce 0-1 (22222222) to 0-0 (11111111)"}},
      {"it is heard", [](Scene&) {}, {}},
      {"only the other side is suspected", [](Scene& s) { s.view({0, 1}, {0, 0}).suspected = true; }, {}},
      {"it does not answer the operator",
       [](Scene& s) {
         s.seen_failed({0, 1});
         s.silence({0, 1});
       },
       {}},
      {"it runs the same release",
       [](Scene& s) {
         s.seen_failed({0, 1});
         s.node({0, 1}).version = "0.6.0";
       },
       {}},
      {"the bus has certificates",
       [](Scene& s) {
         s.seen_failed({0, 1});
         s.desired.status.live = LiveStatus{.node_tls = NodeTls::kBus};
       },
       {}},
  };
  for (const Case& c : cases) {
    Scene s(1, 1);
    s.formed();
    s.node({0, 0}).version = "0.6.0";
    s.node({0, 1}).version = "0.5.0";
    c.spoil(s);
    EXPECT_EQ(words(s.run()), c.want) << c.name;
  }
}

TEST(Introduce, StrangersAreNot) {
  const std::vector<std::pair<const char*, std::function<void(NodeStatus&)>>> strange = {
      {"owns slots",
       [](NodeStatus& n) {
         n.slots = {{Slot(0), Slot(1)}};
       }},
      {"holds 3 keys", [](NodeStatus& n) { n.keys = 3; }},
      {"belongs to a cluster", [](NodeStatus& n) { peers_of(n) = {{.id = node_id(15)}}; }},
  };
  for (const auto& [why, make] : strange) {
    Scene s(3, 1);
    s.formed();
    replace(s, {2, 1}, 14);
    make(s.node({2, 1}));
    const Plan plan = s.run();
    for (const Step& step : plan.steps) EXPECT_FALSE(std::holds_alternative<Meet>(step)) << why;
    const auto hold = std::ranges::find(plan.holds, "ForeignNode", &Hold::name);
    ASSERT_NE(hold, plan.holds.end()) << why;
    EXPECT_THAT(hold->message, HasSubstr(why));
  }
}

TEST(Attach, WhoFollowsWhom) {
  const std::vector<Case> cases = {
      {"a lone empty primary",
       [](Scene& s) {
         s.node({1, 1}).role = Role::kPrimary;
         s.node({1, 1}).primary = NodeId();
         s.node({1, 1}).keys = 0;
         s.refresh_views();
       },
       {"make 1-1 (77777777) a replica of 1-0 (66666666)"}},
      {"a lone primary with keys is left to the cluster",
       [](Scene& s) {
         s.node({1, 1}).role = Role::kPrimary;
         s.node({1, 1}).primary = NodeId();
         s.refresh_views();
       },
       {"hold LonePrimaryWithKeys"}},
      {"it helps an orphaned shard: stays",
       [](Scene& s) {
         s.kill({0, 1});
         s.seen_failed({0, 1});
         s.node({1, 1}).primary = s.id({0, 0});
       },
       {}},
      {"it is not needed there any more: comes home",
       [](Scene& s) {
         s.node({1, 1}).primary = s.id({0, 0});
       },
       {"make 1-1 (77777777) a replica of 1-0 (66666666)"}},
      {"it follows one that owns nothing",
       [](Scene& s) {
         s.node({1, 1}).primary = s.id({2, 1});
       },
       {"make 1-1 (77777777) a replica of 1-0 (66666666)"}},
      {"its primary is silent: nothing to say",
       [](Scene& s) {
         s.silence({1, 0});
         s.seen_failed({1, 0});
       },
       {}},
      {"it does not know its primary yet: introduced first",
       [](Scene& s) {
         s.node({1, 1}).role = Role::kPrimary;
         s.node({1, 1}).primary = NodeId();
         s.node({1, 1}).keys = 0;
         std::erase_if(peers_of(s.node({1, 1})), [&](const PeerView& p) { return p.id == s.id({1, 0}); });
       },
       {"introduce 1-0 (66666666) to 1-1 (77777777)"}},
  };
  for (const Case& c : cases) {
    Scene s(3, 1);
    s.formed();
    c.spoil(s);
    EXPECT_EQ(words(s.run()), c.want) << c.name;
  }
}

TEST(ForgetReplaced, AReplicaByEveryoneOnceAllAnswer) {
  Scene s(2, 1);
  s.formed();
  replace(s, {1, 1}, 14);
  s.seen_failed({1, 1});
  const std::vector<std::string> forgets = {"introduce 1-1 (eeeeeeee) to 0-0 (11111111)",
                                            "forget 77777777 at 0-0 (11111111)", "forget 77777777 at 0-1 (22222222)",
                                            "forget 77777777 at 1-0 (66666666)"};
  EXPECT_EQ(words(s.run()), forgets);
  s.silence({0, 1});
  EXPECT_THAT(words(s.run()), ElementsAre("introduce 1-1 (eeeeeeee) to 0-0 (11111111)", "hold NodeSilent"));
}

TEST(ForgetReplaced, NeverFromSilence) {
  for (const Life& life : {Life(Running{}), Life(UnknownLife{}), Life(Terminating{}), Life(Pending{"x"}),
                           Life(Gone{Evidence::kProcessReaped, "x"})}) {
    Scene s(3, 1);
    s.formed();
    s.silence({1, 1});
    s.seen_failed({1, 1});
    s.instance({1, 1}).life = life;
    EXPECT_THAT(words(s.run()), IsEmpty()) << describe(life);
  }
}

TEST(ForgetReplaced, NotInAnIncompleteWorld) {
  Scene s(2, 1);
  s.formed();
  replace(s, {1, 1}, 14);
  s.observed.world.complete = false;
  for (const Step& step : s.run().steps) EXPECT_FALSE(irreversible(step)) << describe(step);
}

TEST(ForgetReplaced, APrimaryWaitsForItsReplicaToTakeOver) {
  Scene s(2, 1);
  s.formed();
  replace(s, {1, 0}, 14);
  s.seen_failed({1, 0});
  EXPECT_THAT(words(s.run()), ElementsAre("introduce 1-0 (eeeeeeee) to 0-0 (11111111)", "hold StillFollowed"));
  s.fail_over({1, 1});
  s.node({1, 0}) = blank_node(node_id(14));
  for (auto& [place, node] : s.observed.nodes) {
    for (PeerView& peer : peers_of(node)) {
      if (peer.id == s.id({1, 0})) peer.slots.clear();
    }
  }
  EXPECT_THAT(words(s.run()),
              UnorderedElementsAre("introduce 1-0 (eeeeeeee) to 0-0 (11111111)", "forget 66666666 at 0-0 (11111111)",
                                   "forget 66666666 at 0-1 (22222222)", "forget 66666666 at 1-1 (77777777)"));
}

TEST(ForgetReplaced, SlotsWithoutAnyReplicaAreGivenUpAndTheLossIsSaid) {
  Scene s(3, 0);
  s.formed();
  replace(s, {1, 0}, 14);
  s.seen_failed({1, 0});
  const Plan plan = s.run();
  EXPECT_THAT(words(plan), ElementsAre("introduce 1-0 (eeeeeeee) to 0-0 (11111111)",
                                       "forget 66666666 at 0-0 (11111111), since its data is gone (storage deleted)",
                                       "forget 66666666 at 2-0 (bbbbbbbb), since its data is gone (storage deleted)",
                                       "hold StorageLost"));
  const auto& forget = std::get<Forget>(plan.steps[1]);
  EXPECT_EQ(forget.proof, (ProofOfDeath{s.id({1, 0}), {"run-1-0"}, Evidence::kStorageDeleted}));
  EXPECT_EQ(condition(plan, "DataLost").status, ConditionStatus::kTrue);
  EXPECT_EQ(condition(plan, "DataLost").reason, "StorageLost");
}

TEST(ForgetReplaced, AnOwnerThatSomebodyStillReachesIsKept) {
  Scene s(3, 0);
  s.formed();
  replace(s, {1, 0}, 14);
  s.seen_failed({1, 0});
  s.view({2, 0}, {1, 0}).failed = false;
  const Plan plan = s.run();
  EXPECT_THAT(words(plan), ElementsAre("introduce 1-0 (eeeeeeee) to 0-0 (11111111)", "hold NotFailedYet"));
  EXPECT_EQ(condition(plan, "DataLost").status, ConditionStatus::kFalse);
}

TEST(ForgetReplaced, AnOwnerIsKeptWhileAnyoneFollowsItThoughItBeSilentOrAStranger) {
  Scene s(3, 0);
  s.formed();
  replace(s, {1, 0}, 14);
  peers_of(s.node({2, 0})).push_back({.id = node_id(15), .role = Role::kReplica, .primary = s.id({1, 0}), .failed = true});
  s.seen_failed({1, 0});
  EXPECT_THAT(words(s.run()),
              ElementsAre("introduce 1-0 (eeeeeeee) to 0-0 (11111111)", "hold StillFollowed", "hold UnknownMember"))
      << "it may be the last that has the data";
}

TEST(ForgetGone, ANodeOfARemovedPlaceThatSomebodyStillKnows) {
  Scene s(1, 2);
  s.formed();
  s.desired.spec.replicas_per_primary = 1;
  s.remove_place({0, 2});
  s.observed.world.left_storage = {{.id = "d", .place = {0, 2}, .state = StorageState::kPresent}};
  EXPECT_THAT(words(s.run()), ElementsAre("hold MayStillRun"));
  s.prove_end({0, 2}, Evidence::kProcessReaped);
  EXPECT_THAT(words(s.run()), ElementsAre("forget 33333333 at 0-0 (11111111)", "forget 33333333 at 0-1 (22222222)"));
  s.observed.world.complete = false;
  EXPECT_THAT(words(s.run()), IsEmpty()) << "its place may be there, unseen";
}

TEST(ForgetGone, ANodeWhoseStorageKeepsItsShardFromBeingMadeAgain) {
  Scene s(3, 0);
  s.formed();
  s.node({1, 0}).slots.push_back(std::exchange(s.node({2, 0}).slots, {}).front());
  s.refresh_views();
  const NodeId removed = s.id({2, 0});
  s.kill({2, 0});
  s.remember();
  s.remove_place({2, 0});
  s.desired.status.shards = 2;
  s.observed.world.left_storage = {{.id = "disk-2-0", .place = {2, 0}, .state = StorageState::kPresent}};
  const Plan plan = s.run();
  ASSERT_FALSE(plan.steps.empty());
  EXPECT_EQ(std::get<Forget>(plan.steps[0]).node, removed);
}

TEST(ForgetGone, AFailedStrangerOnlyWhereAnotherAnswersFromItsAddress) {
  Scene s(1, 1);
  s.formed();
  PeerView stranger{.id = node_id(15), .host = "10.1.1.1", .port = 1, .bus_port = 2};
  peers_of(s.node({0, 0})).push_back(stranger);
  EXPECT_THAT(words(s.run()), IsEmpty()) << "somebody's node, and well";
  peers_of(s.node({0, 0})).back().failed = true;
  EXPECT_THAT(words(s.run()), ElementsAre("hold UnknownMember"));
  const Endpoints& ours = s.instance({0, 1}).endpoints;
  peers_of(s.node({0, 0})).back().host = ours.host;
  peers_of(s.node({0, 0})).back().port = ours.port;
  peers_of(s.node({0, 0})).back().bus_port = ours.bus_port;
  EXPECT_THAT(words(s.run()), ElementsAre("forget ffffffff at 0-0 (11111111)"));
  peers_of(s.node({0, 0})).back().slots = {{Slot(3), Slot(3)}};
  s.node({0, 0}).slots = {{Slot(0), Slot(2)}, {Slot(4), Slot(16383)}};
  EXPECT_THAT(words(s.run()), ElementsAre("hold UnknownOwner")) << "it owns a slot";
}

TEST(ForgetGone, ARemovedNodeThatARestoredVolumeHasMadeKnownAgain) {
  Scene s(1, 1);
  s.desired.spec.persistence.mode = PersistenceMode::kLog;
  s.formed();
  s.remember();
  const auto forgets = [&s] {
    return std::ranges::count_if(s.run().steps, [](const Step& step) { return std::holds_alternative<Forget>(step); });
  };
  const NodeId removed = node_id(15);
  s.desired.status.nodes.push_back({.id = removed, .instance = {0, 2}, .ended = Evidence::kProcessReaped});
  s.remember();
  EXPECT_THAT(s.desired.status.forgotten_nodes, ElementsAre(removed));
  peers_of(s.node({0, 0})).push_back({.id = removed, .host = "10.1.1.1", .port = 1, .bus_port = 2});
  EXPECT_EQ(forgets(), 0) << "it may run";
  peers_of(s.node({0, 0})).back().failed = true;
  EXPECT_EQ(forgets(), 1);
}

// ---- take-over by proof of death ----

Scene one_plus_one() {
  Scene s(1, 1);
  s.formed();
  return s;
}

TEST(TakeOver, OnlyByPositiveProof) {
  struct LifeCase {
    Life life;
    bool take;
  };
  for (const LifeCase& c : {LifeCase{Running{}, false}, LifeCase{UnknownLife{}, false}, LifeCase{Terminating{}, false},
                            LifeCase{Pending{"starting"}, false}, LifeCase{Gone{Evidence::kProcessReaped, "9"}, true},
                            LifeCase{Gone{Evidence::kMachineDeleted, ""}, true}}) {
    Scene s = one_plus_one();
    s.silence({0, 0});
    s.seen_failed({0, 0});
    s.node({0, 1}).in_sync = false;  // its link went with its primary
    s.instance({0, 0}).life = c.life;
    const Plan plan = s.run();
    if (!c.take) {
      EXPECT_THAT(words(plan), IsEmpty()) << describe(c.life);
      continue;
    }
    ASSERT_EQ(plan.steps.size(), 1u) << describe(c.life);
    const auto& failover = std::get<Failover>(plan.steps[0]);
    EXPECT_EQ(failover.mode, FailoverMode::kTakeover);
    EXPECT_EQ(failover.at, (NodeAt{{0, 1}, s.id({0, 1})}));
    EXPECT_EQ(failover.proof->node, s.id({0, 0}));
    EXPECT_EQ(failover.proof->incarnation, (Incarnation{"run-0-0"}));
  }
}

// What a world shows of the only primary of a 1+1 cluster, and what may follow from it.
struct Shown {
  const char* name;
  std::function<void(Scene&)> show;
  bool take_over;
};

TEST(TakeOver, ByWhatTheWorldShows) {
  const auto lives = [](Life life) { return [life](Scene& s) { s.instance({0, 0}).life = life; }; };
  // The place went on without it, and its old machine is silent.
  const auto replaced_with = [](std::optional<Evidence> evidence) {
    return [evidence](Scene& s) {
      s.replace({0, 0}, 14);
      if (evidence) s.prove_end({0, 0}, *evidence);
    };
  };
  const std::vector<Shown> cases = {
      {"a container runs, its machine is ready", lives(Running{}), false},
      {"its end was asked for, and it runs", lives(Terminating{}), false},
      {"its container ended", lives(Gone{Evidence::kContainerTerminated, "OOMKilled"}), true},
      {"its machine is not ready", lives(UnknownLife{}), false},
      {"another run waits to begin, and nothing proves the end of the first",
       [](Scene& s) {
         s.instance({0, 0}).incarnation = {};
         s.instance({0, 0}).life = Pending{"ImagePullBackOff"};
       },
       false},
      {"another run waits to begin, and the first one ended",
       [](Scene& s) {
         s.instance({0, 0}).incarnation = {};
         s.instance({0, 0}).life = Pending{"Unschedulable"};
         s.prove_end({0, 0}, Evidence::kContainerTerminated);
       },
       true},
      {"another run began and says nothing yet: it may be the same node, with its data",
       [](Scene& s) {
         s.instance({0, 0}).incarnation = {"run-again"};
         s.prove_end({0, 0}, Evidence::kContainerTerminated);
       },
       false},
      {"the place is gone, and its container was seen to end",
       [](Scene& s) {
         s.remove_place({0, 0});
         s.prove_end({0, 0}, Evidence::kContainerTerminated);
       },
       true},
      {"the place is gone, and nobody looked",
       [](Scene& s) {
         s.remove_place({0, 0});
       },
       false},
      {"deleted by force: another node answers, the old one may serve on", replaced_with(std::nullopt), false},
      {"the same, and its machine was booted again since", replaced_with(Evidence::kContainerTerminated), true},
      {"the same, and its machine is no more", replaced_with(Evidence::kMachineDeleted), true},
  };
  for (const Shown& c : cases) {
    Scene s = one_plus_one();
    s.silence({0, 0});
    s.seen_failed({0, 0});
    s.node({0, 1}).in_sync = false;
    c.show(s);
    bool took_over = false;
    for (const Step& step : s.run().steps) {
      EXPECT_FALSE(std::holds_alternative<Forget>(step)) << c.name;
      EXPECT_FALSE(std::holds_alternative<AssignSlots>(step)) << c.name;
      took_over |= std::holds_alternative<Failover>(step);
    }
    EXPECT_EQ(took_over, c.take_over) << c.name;
  }
}

// Its replica 0-1 has been restarted from files.
Scene after_a_restart(int primaries) {
  Scene s(primaries, 1);
  s.desired.spec.persistence.mode = PersistenceMode::kLog;
  s.formed();
  s.instance({0, 1}).incarnation = {"a later run"};
  s.node({0, 1}).in_sync = false;
  s.node({0, 1}).keys = 5;
  s.node({0, 1}).offset = ReplOffset(100);
  return s;
}

std::optional<FailoverMode> failover_in(const Plan& plan) {
  for (const Step& step : plan.steps) {
    if (const auto* failover = std::get_if<Failover>(&step)) return failover->mode;
  }
  return std::nullopt;
}

TEST(TakeOver, ARestartedReplicaWaitsUntilThePrimarysFilesAreGone) {
  for (const auto& [primaries, mode] : {std::pair(1, FailoverMode::kTakeover), std::pair(3, FailoverMode::kForce)}) {
    Scene s = after_a_restart(primaries);
    s.kill({0, 0});
    EXPECT_EQ(failover_in(s.run()), std::nullopt);
    s.remember();
    EXPECT_EQ(failover_in(s.run()), std::nullopt);
    s.replace({0, 0}, 14);
    s.prove_end({0, 0}, Evidence::kStorageDeleted);
    EXPECT_EQ(failover_in(s.run()), mode);
  }
}

// 0-1 was a primary when it was last heard. It has learned since that 0-0 replaced it, and never reached 0-0.
void expect_a_replaced_primary_to_wait(int primaries, PersistenceMode persistence, int keys) {
  SCOPED_TRACE(testing::Message() << primaries << " primaries, " << to_string(persistence) << ", " << keys << " keys");
  Scene s(primaries, 1);
  s.desired.spec.persistence.mode = persistence;
  s.formed();
  s.desired.status.nodes[1].role = Role::kPrimary;
  s.node({0, 1}).in_sync = false;
  s.node({0, 1}).keys = keys;
  s.node({0, 1}).generation = DataGeneration(1);
  s.kill({0, 0});
  EXPECT_EQ(failover_in(s.run()), std::nullopt);
  s.remember();
  EXPECT_FALSE(s.desired.status.nodes[1].in_sync);
  s.replace({0, 0}, 14);
  s.prove_end({0, 0}, Evidence::kStorageDeleted);
  EXPECT_EQ(failover_in(s.run()), primaries == 1 ? FailoverMode::kTakeover : FailoverMode::kForce);
}

TEST(TakeOver, AReplacedPrimaryWaitsUntilItsSuccessorsDataIsGone) {
  for (const int primaries : {1, 3}) {
    for (const PersistenceMode persistence : {PersistenceMode::kNone, PersistenceMode::kLog}) {
      for (const int keys : {0, 5}) expect_a_replaced_primary_to_wait(primaries, persistence, keys);
    }
  }
}

TEST(TakeOver, AnEmptyCopyCountsOnlyWhenNoBetterOneCanAppear) {
  for (const int primaries : {1, 3}) {
    Scene s(primaries, 2);
    s.formed();
    s.node({0, 1}).in_sync = false;
    s.node({0, 1}).keys = 0;
    s.remember();
    s.replace({0, 0}, 14);
    s.prove_end({0, 0}, Evidence::kStorageDeleted);
    s.replace({0, 2}, 15);
    EXPECT_EQ(failover_in(s.run()), std::nullopt) << "the other replica may still run, with the keys";
    s.prove_end({0, 2}, Evidence::kStorageDeleted);
    EXPECT_NE(failover_in(s.run()), std::nullopt);
  }
}

void restart_empty(Scene& s, InstanceId place) {
  s.instance(place).incarnation = {"a later run"};
  s.node(place).in_sync = false;
  s.node(place).keys = 0;
  s.node(place).generation = DataGeneration(0);
}

TEST(TakeOver, AReplicaThatRestartedEmptyWaitsUntilTheDataIsGoneAndTheLossIsSaid) {
  for (const auto& [primaries, mode] : {std::pair(1, FailoverMode::kTakeover), std::pair(3, FailoverMode::kForce)}) {
    Scene s(primaries, 1);
    s.formed();
    restart_empty(s, {0, 1});
    s.kill({0, 0});
    EXPECT_EQ(failover_in(s.run()), std::nullopt);
    EXPECT_EQ(condition(s.run(), "DataLost").status, ConditionStatus::kFalse);
    s.replace({0, 0}, 14);
    s.prove_end({0, 0}, Evidence::kStorageDeleted);
    EXPECT_EQ(failover_in(s.run()), mode);
    EXPECT_EQ(condition(s.run(), "DataLost").reason, "StorageLost");
  }
}

TEST(TakeOver, AnEmptyReplicaComesLastWhateverItsOffset) {
  Scene s(3, 2);
  s.formed();
  s.node({0, 2}).in_sync = false;
  s.remember();
  restart_empty(s, {0, 1});
  s.node({0, 1}).offset = ReplOffset(5000);
  replace(s, {0, 0}, 14);
  const Plan plan = s.run();
  EXPECT_EQ(std::get<Failover>(plan.steps[0]).at.place, (InstanceId{0, 2}));
  EXPECT_EQ(condition(plan, "DataLost").reason, "PromotedOutOfSync");
  s.node({0, 2}).role = Role::kPrimary;
  s.node({0, 2}).primary = NodeId();
  EXPECT_EQ(failover_in(s.run()), std::nullopt) << "a former primary with keys is about to follow";
}

TEST(TakeOver, AReplicaInSyncComesFirstWhateverItsOffset) {
  Scene s(1, 2);
  s.formed();
  for (auto& [place, node] : s.observed.nodes) node.electorate.can_decide = false;
  s.node({0, 1}).in_sync = false;
  s.node({0, 1}).offset = ReplOffset(5000);
  s.remember();
  replace(s, {0, 0}, 14);
  EXPECT_EQ(std::get<Failover>(s.run().steps[0]).at.place, (InstanceId{0, 2}));
}

TEST(TakeOver, AReplicaInSyncIsForcedOnceItsOwnElectionIsOverdueAndTheDataIsGone) {
  for (const Evidence evidence : {Evidence::kProcessReaped, Evidence::kStorageDeleted}) {
    Scene s(3, 1);
    s.formed();
    s.node({0, 1}).in_sync = false;
    s.replace({0, 0}, 14);
    s.prove_end({0, 0}, evidence);
    s.remember();
    s.now += Millis(4999);
    EXPECT_EQ(failover_in(s.run()), std::nullopt);
    s.now += Millis(1);
    EXPECT_EQ(failover_in(s.run()) == FailoverMode::kForce, evidence == Evidence::kStorageDeleted);
    EXPECT_EQ(condition(s.run(), "DataLost").status, ConditionStatus::kFalse);
    s.silence({1, 1});
    EXPECT_EQ(failover_in(s.run()), std::nullopt) << "the silent node may have been elected";
  }
}

TEST(TakeOver, OfTwoRestartedNodesTheOneWithMoreServes) {
  Scene s = after_a_restart(1);
  s.node({0, 0}).awaiting_data = true;
  s.node({0, 0}).keys = 5;
  s.node({0, 0}).offset = ReplOffset(100);
  EXPECT_EQ(failover_in(s.run()), std::nullopt);
  s.node({0, 0}).offset = ReplOffset(99);
  EXPECT_EQ(failover_in(s.run()), FailoverMode::kTakeover);
}

TEST(TakeOver, WhatWasProvenOnceStaysProven) {
  Scene s = one_plus_one();
  s.kill({0, 0});
  s.node({0, 1}).electorate.can_decide = true;  // votes are to decide: nothing is done yet
  s.remember();
  EXPECT_EQ(s.desired.status.nodes[0].ended, Evidence::kProcessReaped);
  s.replace({0, 0}, 14);
  s.node({0, 1}).electorate.can_decide = false;
  EXPECT_EQ(std::get<Failover>(s.run().steps[0]).proof->incarnation, (Incarnation{"run-0-0"}));
}

// Its container ended, began again and never answered; then its pod was deleted by force, and another one came. That
// second run may serve on.
TEST(TakeOver, TheEndOfAContainerProvesNothingOfALaterOne) {
  Scene s = one_plus_one();
  s.silence({0, 0});
  s.seen_failed({0, 0});
  s.node({0, 1}).electorate.can_decide = true;  // votes are to decide: nothing is done yet
  s.instance({0, 0}).life = Gone{Evidence::kContainerTerminated, "OOMKilled"};
  s.remember();
  EXPECT_EQ(s.desired.status.nodes[0].ended, std::nullopt);
  for (const auto before : {std::optional<Evidence>(), std::optional(Evidence::kContainerTerminated)}) {
    Scene later = s;
    later.desired.status.nodes[0].ended = before;  // as it was written once
    later.replace({0, 0}, 14);
    later.node({0, 1}).electorate.can_decide = false;
    for (const Step& step : later.run().steps) EXPECT_FALSE(irreversible(step)) << describe(step);
    later.prove_end({0, 0}, Evidence::kStorageDeleted);
    EXPECT_TRUE(std::holds_alternative<Failover>(later.run().steps[0]));
  }
}

TEST(TakeOver, AStatusOfTheFirstReleaseNamesNoRuns) {
  const auto old_status = [] {
    Scene s = one_plus_one();
    for (NodeSummary& node : s.desired.status.nodes) node.run = {};
    return s;
  };
  Scene killed = old_status();
  killed.kill({0, 0});
  EXPECT_EQ(std::get<Failover>(killed.run().steps[0]).proof->incarnation, (Incarnation{"run-0-0"}));
  Scene replaced = old_status();
  replaced.replace({0, 0}, 14);
  replaced.seen_failed({0, 0});
  for (const Step& step : replaced.run().steps) EXPECT_FALSE(irreversible(step)) << describe(step);
  replaced.prove_end({0, 0}, Evidence::kStorageDeleted);
  EXPECT_TRUE(std::holds_alternative<Failover>(replaced.run().steps[0])) << "the world knows whose storage it is";
}

// The old one serves on where nobody reaches it; if its slots were given to the newcomer there would be two owners.
TEST(ForgetReplaced, NeverWithoutProofOfItsEnd) {
  for (const int primaries : {1, 3}) {
    Scene s(primaries, 0);
    s.formed();
    s.replace({0, 0}, 14);
    s.seen_failed({0, 0});
    for (int round = 0; round < 3; ++round) {
      const Plan plan = s.run();
      for (const Step& step : plan.steps) EXPECT_FALSE(irreversible(step)) << describe(step);
      EXPECT_EQ(std::ranges::count(plan.status.nodes, s.id({0, 0}), &NodeSummary::id), 1) << "it is remembered";
      s.desired.status = plan.status;
    }
  }
}

TEST(ForgetReplaced, AnOwnerWhoseDataMayExistIsKept) {
  Scene s(3, 0);
  s.formed();
  s.replace({1, 0}, 14);
  s.prove_end({1, 0}, Evidence::kContainerTerminated);
  s.seen_failed({1, 0});
  EXPECT_THAT(words(s.run()), ElementsAre("introduce 1-0 (eeeeeeee) to 0-0 (11111111)", "hold DataMayExist"));
}

TEST(TakeOver, NotInAnIncompleteWorld) {
  Scene s = one_plus_one();
  s.kill({0, 0});
  s.observed.world.complete = false;
  EXPECT_THAT(words(s.run()), IsEmpty());
}

TEST(TakeOver, NotByAReplicaThatWasNotInSync) {
  Scene s = one_plus_one();
  s.node({0, 1}).in_sync = false;
  s.remember();
  s.kill({0, 0});
  EXPECT_THAT(words(s.run()), ElementsAre("hold NoHeir"));
}

TEST(TakeOver, WhatWasInSyncStaysRememberedWhileThePrimaryIsSilent) {
  Scene s = one_plus_one();
  s.silence({0, 0});
  s.seen_failed({0, 0});
  s.node({0, 1}).in_sync = false;
  s.remember();
  s.remember();
  s.instance({0, 0}).life = Gone{Evidence::kProcessReaped, "9"};
  EXPECT_EQ(s.run().steps.size(), 1u);
}

TEST(TakeOver, NotWhereVotesDecide) {
  Scene s(3, 1);
  s.formed();
  s.kill({0, 0});
  s.seen_failed({0, 0});
  EXPECT_THAT(words(s.run()), IsEmpty());
}

TEST(TakeOver, APrimaryThatCameBackWithoutItsDataGivesWay) {
  Scene s = one_plus_one();
  s.node({0, 0}).awaiting_data = true;
  s.node({0, 0}).keys = 0;
  s.node({0, 1}).in_sync = false;
  EXPECT_EQ(s.run().steps.size(), 1u);
  s.desired.status.nodes[1].in_sync = false;  // not even remembered: some keys are better than none
  EXPECT_EQ(s.run().steps.size(), 1u);
  s.node({0, 1}).keys = 0;
  EXPECT_THAT(words(s.run()), ElementsAre("hold NoHeir"));
}

TEST(TakeOver, OfAPrimaryWhoseStorageAnotherNodeTook) {
  Scene s = one_plus_one();
  replace(s, {0, 0}, 14);
  s.seen_failed({0, 0});
  s.node({0, 1}).in_sync = false;
  const auto failover = std::get<Failover>(s.run().steps[0]);
  EXPECT_EQ(failover.at.place, (InstanceId{0, 1}));
  EXPECT_EQ(failover.proof->evidence, Evidence::kStorageDeleted);
}

TEST(TakeOver, TheReplicaWithTheMostData) {
  Scene s(1, 2);
  s.formed();
  for (auto& [place, node] : s.observed.nodes) node.electorate.can_decide = false;
  s.node({0, 2}).offset = ReplOffset(1001);
  s.kill({0, 0});
  EXPECT_EQ(std::get<Failover>(s.run().steps[0]).at.place, (InstanceId{0, 2}));
}

}  // namespace
}  // namespace guccho::ops
