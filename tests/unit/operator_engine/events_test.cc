// The events that a person sees on a good day, and the age of the status.
#include <gmock/gmock.h>

#include "tests/unit/operator_engine/driver.h"

namespace guccho::ops::events_test {
namespace {

using testing::ElementsAre;
using testing::UnorderedElementsAre;

class GoodDay : public testing::Test {
 protected:
  GoodDay() { d_.world.pods = FakeWorld::Pods{.claims = false, .machines = {"a", "b", "c"}}; }

  RedisClusterSpec& next_spec() {
    ++d_.world.resource().generation;
    return d_.world.resource().spec;
  }
  // Returns the reasons of the new events, once the cluster has settled.
  std::vector<std::string> settle() {
    d_.rounds(3);
    EXPECT_TRUE(d_.settle(1500)) << d_.story();
    std::vector<std::string> reasons;
    for (; seen_ < d_.world.events().size(); ++seen_) {
      const Event& event = d_.world.events()[seen_];
      EXPECT_EQ(event.severity, Event::Severity::kNormal) << event.reason << ": " << event.message;
      if (!event.is_detail) reasons.push_back(event.reason);
    }
    return reasons;
  }

  Driver d_{cluster_of(3, 1)};
  size_t seen_ = 0;
};

TEST_F(GoodDay, EachChangeHasAFewEventsAndNoWarning) {
  EXPECT_THAT(settle(), ElementsAre("AssignSlots", "Settled"));
  next_spec().config["databases"] = "4";
  EXPECT_THAT(settle(), UnorderedElementsAre("Restart", "NodeRestarted", "Failover", "PrimaryChanged", "Settled"));
  next_spec().primaries = 4;
  EXPECT_THAT(settle(), testing::AllOf(testing::Contains("MoveSlots").Times(1), testing::SizeIs(testing::Le(5U))));
  d_.world.delete_pod({0, 0});
  EXPECT_THAT(settle(), testing::SizeIs(testing::Le(5U)));
}

TEST(EventChoice, AWaitThatLastsBecomesAWarning) {
  Plan plan;
  plan.holds = {{"MayStillRun", "nothing proves that it ended"}};
  EventChoice choice;
  EXPECT_TRUE(choice.end_round(plan, Instant()).at(0).is_detail);
  const Event later = choice.end_round(plan, Instant() + std::chrono::minutes(2)).at(0);
  EXPECT_FALSE(later.is_detail);
  EXPECT_EQ(later.severity, Event::Severity::kWarning);
}

TEST_F(GoodDay, AnIdleClustersStatusIsRenewedEachMinute) {
  settle();
  d_.rounds(700);
  const UnixMillis checked = d_.world.resource().status.checked.value_or(UnixMillis());
  EXPECT_LE(d_.clock.wall() - checked, std::chrono::minutes(1));
}

}  // namespace
}  // namespace guccho::ops::events_test
