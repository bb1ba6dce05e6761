// A revision that cannot run reaches one pod, whatever else happens meanwhile.
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/unit/operator_engine/driver.h"

namespace guccho::ops::canary_test {
namespace {

class Canary : public testing::TestWithParam<int> {
 protected:
  Canary() { d_.world.pods = FakeWorld::Pods{.claims = true, .machines = {"a", "b", "c"}}; }

  RedisClusterSpec& spec() { return d_.world.resource().spec; }
  void play(int rounds) {
    for (; rounds > 0; --rounds) d_.last = d_.round();
  }
  bool settle() {
    play(1);
    for (int round = 0; round < 1500 && !d_.settled(); ++round) play(1);
    return d_.settled();
  }
  // Counts the pods that have the revision of the spec.
  int renewed_pods() {
    int count = 0;
    for (int shard = 0; shard < spec().primaries; ++shard) {
      for (InstanceId place{shard, 0}; d_.world.has_place(place); ++place.ordinal) {
        count += d_.world.instance(place).revision == revision_of(d_.world.resource()) ? 1 : 0;
      }
    }
    return count;
  }

  Driver d_{cluster_of(3, GetParam(), PersistenceMode::kLog)};
};

TEST_P(Canary, WithOnDeleteOnlyTheFirstDeletedPodGetsARevisionThatFails) {
  ASSERT_TRUE(settle());
  spec().update_strategy = UpdateStrategy::kOnDelete;
  spec().image = "misspelt";
  d_.world.bad_revisions.insert(revision_of(d_.world.resource()));
  for (const int shard : {0, 1}) {
    play(20);
    d_.world.delete_pod({shard, 0});
    play(50);
    EXPECT_EQ(renewed_pods(), 1);
  }
}

TEST_P(Canary, PodsThatAreMadeMeanwhileKeepWhatWorked) {
  ASSERT_TRUE(settle());
  d_.world.nodes().write(20);
  spec().config["tcp-backlog"] = "1";
  d_.world.bad_revisions.insert(revision_of(d_.world.resource()));
  play(50);
  ASSERT_EQ(renewed_pods(), 1) << d_.story();

  for (int shard = 0; shard < 3; ++shard) {
    // The first pod may be the one that tries the revision.
    const InstanceId running{shard, d_.world.nodes().find({shard, 0}) != nullptr ? 0 : 1};
    d_.world.delete_pod(running);
    play(150);
    EXPECT_EQ(renewed_pods(), 1) << d_.story();
    EXPECT_NE(d_.world.nodes().find(running), nullptr) << d_.story();
  }
  spec().primaries = 4;
  play(50);
  EXPECT_EQ(renewed_pods(), 1) << d_.story();
  EXPECT_NE(d_.world.nodes().find({3, 0}), nullptr) << d_.story();
  EXPECT_EQ(d_.condition("Ready"), ConditionStatus::kTrue) << d_.story();

  spec().config.clear();
  ASSERT_TRUE(settle()) << d_.story();
  uint64_t keys = 0;
  for (const SimNode* node : d_.world.nodes().all()) keys += node->slots().empty() ? 0 : node->keys();
  EXPECT_EQ(keys, 60U);
}

TEST_P(Canary, JobsGetAnImageOnlyAfterANodeHasServedWithIt) {
  spec().image = "good";
  ASSERT_TRUE(settle());
  spec().image = "misspelt";
  d_.world.bad_revisions.insert(revision_of(d_.world.resource()));
  play(50);
  EXPECT_EQ(d_.status().proven_image, "good");
  spec().image = "better";
  ASSERT_TRUE(settle()) << d_.story();
  EXPECT_EQ(d_.status().proven_image, "better");
}

INSTANTIATE_TEST_SUITE_P(Replicas, Canary, testing::Values(0, 1, 2));

}  // namespace
}  // namespace guccho::ops::canary_test
