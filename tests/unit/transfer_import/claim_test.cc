// When a restore or an import may take a cluster.
#include <gtest/gtest.h>

#include "operator/transfer/target/claim_rules.h"

namespace guccho::transfer {
namespace {

Shard marked(std::string_view mark, uint64_t keys, bool awaits = false) {
  return {.mark = *IntakeMark::parse(mark), .keys = keys, .description = awaits ? "\nawaits:1\n" : ""};
}

TEST(Claim, TakesOnlyAnEmptyClusterOrItsOwnCopy) {
  const Claimant first{.source = 0xa};
  EXPECT_TRUE(check_claim({marked("none", 0), marked("copying:1:b", 0)}, first));
  EXPECT_TRUE(check_claim({marked("following:1:a", 5), marked("copying:1:a", 5), marked("none", 0)}, first));
  for (const auto* other : {"none", "copying:1:b", "following:1:b", "halted:1:b", "complete:1:b"}) {
    EXPECT_FALSE(check_claim({marked("none", 0), marked(other, 1)}, first)) << other;
    EXPECT_TRUE(check_claim({marked(other, 1)}, {.source = 0xa, .replaces = true})) << other;
  }
}

TEST(Claim, TakesKeysBesideItsCopyOnlyIfNoClientCouldWriteThem) {
  EXPECT_FALSE(check_claim({marked("following:1:a", 5), marked("none", 1)}, {.source = 0xa}));
  EXPECT_TRUE(check_claim({marked("following:1:a", 5), marked("none", 1, true)}, {.source = 0xa}));
}

TEST(Claim, ReplaceCountsOnlyOnce) {
  const Claimant later{.source = 0xa, .replaces = true, .runs = {0, 1}};
  EXPECT_TRUE(check_claim({marked("following:1:a", 5)}, later));
  for (const auto* lost : {"none", "complete:0:a", "following:3:a"})
    EXPECT_FALSE(check_claim({marked(lost, 5)}, later)) << lost;
}

}  // namespace
}  // namespace guccho::transfer
