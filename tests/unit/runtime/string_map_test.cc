// StringMap against std::map, while it grows and shrinks.
#include "node/runtime/worker/core/string_map.h"

#include <gtest/gtest.h>

#include <map>

namespace guccho::runtime {
namespace {

std::map<std::string, int> contents_of(const StringMap<int>& map) {
  std::map<std::string, int> contents;
  map.for_each([&](const std::string& name, int value) { EXPECT_TRUE(contents.emplace(name, value).second); });
  return contents;
}

TEST(StringMap, AgreesWithAnOrderedMap) {
  StringMap<int> map;
  std::map<std::string, int> model;
  Rng random(1);
  for (int step = 0; step < 60'000; ++step) {
    const std::string name = std::to_string(random.below(2000));
    ASSERT_EQ(map.contains(name), model.contains(name));
    if (step / 15'000 % 2 == 0) {
      ASSERT_EQ(++map[name], ++model[name]);
    } else if (model.erase(name) != 0) {
      map.erase(name);
    }
    ASSERT_EQ(map.size(), model.size());
    ASSERT_TRUE(map.empty() || model.contains(map.any_name(random)));
    ASSERT_TRUE(step % 1000 != 0 || contents_of(map) == model);
  }
}

TEST(StringMap, ErasesNoMoreAtOnceThanItIsAsked) {
  StringMap<int> map;
  for (int i = 0; i < 1000; ++i) map[std::to_string(i)] = i;
  map.erase_some(100);
  EXPECT_GE(map.size(), 900U);
  EXPECT_LT(map.size(), 1000U);
  for (const auto& [name, value] : contents_of(map)) EXPECT_EQ(*map.find(name), value);
  for (int i = 0; i < 20; ++i) map.erase_some(100);
  EXPECT_TRUE(map.empty());
}

}  // namespace
}  // namespace guccho::runtime
