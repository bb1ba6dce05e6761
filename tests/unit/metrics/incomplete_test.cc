// The age and the progress of the reasons why a node is incomplete.
#include "node/metrics/incomplete.h"

#include <gtest/gtest.h>

namespace guccho::metrics::incomplete_test {
namespace {

IncompleteReason reason_at(IncompleteReasons& reasons, int second, std::optional<int64_t> progress) {
  const std::array findings = {IncompleteFinding{IncompleteKind::kIndexBuilding, "builds", progress}};
  return reasons.update(Instant() + std::chrono::seconds(second), findings).at(0);
}

TEST(IncompleteReasons, WorkStallsAfterAMinuteWithoutNewProgress) {
  IncompleteReasons reasons;
  EXPECT_TRUE(reason_at(reasons, 0, 5).is_advancing);
  EXPECT_TRUE(reason_at(reasons, 50, 6).is_advancing);
  EXPECT_TRUE(reason_at(reasons, 100, 2).is_advancing);
  EXPECT_FALSE(reason_at(reasons, 111, 6).is_advancing) << "work that begins again and again does not advance";
  EXPECT_TRUE(reason_at(reasons, 112, 7).is_advancing);
  EXPECT_EQ(reason_at(reasons, 113, 7).age, Millis(113'000));
}

TEST(IncompleteReasons, AReasonWithoutWorkIsStalledAndOneThatReturnsIsNew) {
  IncompleteReasons reasons;
  EXPECT_FALSE(reason_at(reasons, 0, std::nullopt).is_advancing);
  EXPECT_TRUE(reasons.update(Instant() + std::chrono::seconds(5), {}).empty());
  EXPECT_EQ(reason_at(reasons, 9, 0).age, Millis(0));
}

}  // namespace
}  // namespace guccho::metrics::incomplete_test
