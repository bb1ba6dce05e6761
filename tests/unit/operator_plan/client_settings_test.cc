// The condition SettingsDiffer.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstring>

#include "tests/unit/operator_plan/scene.h"

namespace guccho::ops::client_settings_test {
namespace {

// Gives these places other settings than the rest. Each node that answers reports what it sees.
void set_apart(Scene& scene, const std::vector<InstanceId>& places) {
  const auto is_apart = [&](InstanceId place) { return std::ranges::count(places, place) != 0; };
  for (auto& [place, node] : scene.observed.nodes) {
    for (const Instance& other : scene.observed.world.instances) {
      if (is_apart(place) != is_apart(other.id)) node.settings_differ_from.push_back(scene.id(other.id));
    }
  }
}

std::string named_in(const Scene& scene) {
  const Plan plan = scene.run();
  const Condition* differ = plan.status.condition("SettingsDiffer");
  if (differ == nullptr) return "";
  const std::string rest = differ->message.substr(differ->message.find("between ") + std::strlen("between "));
  return rest.substr(0, rest.find(" and other nodes"));
}

TEST(SettingsDiffer, NamesTheNodesThatDifferFromMostOthers) {
  const std::vector<std::pair<std::vector<InstanceId>, std::string>> cases = {
      {{}, ""},
      {{{1, 1}}, "1-1"},
      {{{0, 0}, {2, 1}}, "0-0, 2-1"},
      {{{0, 0}, {1, 0}, {2, 0}}, "0-0, 0-1, 1-0, 1-1, 2-0 and 1 more"},
  };
  for (const auto& [places, names] : cases) {
    Scene scene(3, 1);
    set_apart(scene.formed(), places);
    EXPECT_EQ(named_in(scene), names);
  }
}

TEST(SettingsDiffer, NamesASilentNodeAndNotItsOnlyPeer) {
  Scene scene(1, 1);
  set_apart(scene.formed(), {{0, 1}});
  EXPECT_EQ(named_in(scene), "0-0, 0-1");
  scene.silence({0, 1});
  EXPECT_EQ(named_in(scene), "0-1");
}

TEST(SettingsDiffer, TheReportOfOneSideIsEnough) {
  Scene scene(3, 1);
  scene.formed().node({1, 0}).settings_differ_from = {scene.id({0, 0}), scene.id({2, 0})};
  EXPECT_EQ(named_in(scene), "1-0");
}

TEST(SettingsDiffer, NeitherStallsNorEndsReady) {
  Scene scene(3, 1);
  set_apart(scene.formed(), {{1, 1}});
  scene.remember();
  scene.now += std::chrono::hours(1);
  const Plan plan = scene.run();
  EXPECT_EQ(condition(plan, "SettingsDiffer").status, ConditionStatus::kTrue);
  EXPECT_EQ(condition(plan, "Ready").status, ConditionStatus::kTrue);
  EXPECT_EQ(condition(plan, "Stalled").status, ConditionStatus::kFalse);
  EXPECT_EQ(plan.status.phase, Phase::kReady);
  EXPECT_THAT(plan.steps, testing::IsEmpty());
}

}  // namespace
}  // namespace guccho::ops::client_settings_test
