// The condition ClockSkew.
#include <gtest/gtest.h>

#include "node/base/clock_skew.h"
#include "tests/unit/operator_plan/scene.h"

namespace guccho::ops::clocks_test {
namespace {

std::string message_for(std::initializer_list<Millis> skews) {
  Scene scene(1, 2);
  scene.formed();
  int ordinal = 0;
  for (const Millis& skew : skews) scene.node({0, ordinal++}).clock_skew = skew;
  const Plan plan = scene.run();
  const Condition* condition = plan.status.condition("ClockSkew");
  return condition != nullptr ? condition->message : "";
}

TEST(ClockSkew, NamesTheNodeThatDiffersFromTheOthers) {
  EXPECT_TRUE(message_for({Millis(0), Millis(120'000), Millis(3)}).contains("0-1 is ahead of"));
  EXPECT_TRUE(message_for({Millis(0), Millis(0), Millis(-1001)}).contains("0-2 is behind"));
}

TEST(ClockSkew, IgnoresTheClockOfTheOperator) {
  EXPECT_EQ(message_for({Millis(120'000), Millis(120'900), Millis(120'400)}), "");
}

TEST(ClockSkew, ASlowAnswerProvesNone) {
  const auto at = [](int64_t millis) { return UnixMillis(Millis(millis)); };
  EXPECT_EQ(proven_skew(at(10'000), at(10'000), at(15'000)), Millis(0));
  EXPECT_EQ(proven_skew(at(17'000), at(10'000), at(15'000)), Millis(2000));
  EXPECT_EQ(proven_skew(at(7000), at(10'000), at(15'000)), Millis(-3000));
}

}  // namespace
}  // namespace guccho::ops::clocks_test
