// The condition HashSeedMismatch.
#include <gtest/gtest.h>

#include "tests/unit/operator_plan/scene.h"

namespace guccho::ops::hash_seeds_test {
namespace {

std::string reason_for(const char* first_digest, const char* second_digest) {
  Scene scene(1, 1);
  scene.formed();
  scene.node({0, 0}).hash_seed_digest = first_digest;
  scene.node({0, 1}).hash_seed_digest = second_digest;
  const Plan plan = scene.run();
  const Condition* mismatch = plan.status.condition("HashSeedMismatch");
  return mismatch != nullptr ? mismatch->reason : "";
}

TEST(HashSeeds, OnlyUnequalOnesAreReported) {
  EXPECT_EQ(reason_for("", ""), "");
  EXPECT_EQ(reason_for("a", "a"), "");
  EXPECT_EQ(reason_for("a", "b"), "SeedsDiffer");
  EXPECT_EQ(reason_for("a", ""), "SeedsDiffer");
}

}  // namespace
}  // namespace guccho::ops::hash_seeds_test
