// The sampled lists against loads whose true rates are known.
#include <gtest/gtest.h>

#include <string>

#include "node/hotkeys/big_keys.h"
#include "node/hotkeys/tracker.h"

namespace guccho::hotkeys {
namespace {

constexpr Cost kUsual{.nanos = 300, .bytes = 100};

class Load : public testing::Test {
 protected:
  // `hot_cost` is that of each `period`th command, whose key is "hot". The others take one of a million keys.
  Rankings play(int seconds, uint64_t rate, uint64_t period, Cost hot_cost = kUsual) {
    Rankings last;
    for (int tick = 1; tick <= 10 * seconds; ++tick) {
      for (uint64_t i = 0; i < rate / 10; ++i) {
        const bool is_hot = ++commands_ % period == 0;
        const Cost cost = is_hot ? hot_cost : kUsual;
        if (!tracker_.count(cost)) continue;
        ++samples_;
        const std::string name = is_hot ? "hot" : std::to_string(rng_.below(1'000'000));
        const std::string_view keys[] = {name};
        tracker_.add(keys, 0, cost);
      }
      tracker_.tick();
      if (tick % 10 == 0) last = tracker_.take_rates(Millis(1000));
    }
    return last;
  }

  static double amount_of_hot(const Ranking& keys) {
    return !keys.empty() && keys.front().name == "hot" ? static_cast<double>(keys.front().amount) : 0;
  }

  Tracker tracker_{1};
  Rng rng_{2};
  uint64_t commands_ = 0;
  uint64_t samples_ = 0;
};

TEST_F(Load, AKeyWithOnePercentOfTheCallsLeadsWithinTenSecondsAtAnyRate) {
  for (const uint64_t rate : {500U, 20'000U, 500'000U}) {
    play(10, rate, UINT64_MAX);
    const double real = static_cast<double>(rate) / 100;
    EXPECT_NEAR(amount_of_hot(play(10, rate, 100)[kCalls]), real, real / 2) << rate;
  }
}

TEST_F(Load, AnEvenLoadListsNoKeyAndTakesFewSamples) {
  EXPECT_TRUE(play(10, 500'000, UINT64_MAX)[kCalls].empty());
  EXPECT_LT(samples_, commands_ / 100);
}

TEST_F(Load, ARareAndCostlyCommandIsAlwaysSampled) {
  const Rankings lists = play(30, 100'000, 100'000, {.nanos = 50'000'000, .bytes = 4'000'000});
  EXPECT_NEAR(amount_of_hot(lists[kCpuMicros]), 50'000, 1000);
  EXPECT_NEAR(amount_of_hot(lists[kNetBytes]), 4'000'000, 80'000);
}

TEST_F(Load, AKeyLeavesTheListsAfterItsLoadHasEnded) {
  play(5, 10'000, 2);
  for (const Ranking& keys : play(90, 0, 1)) EXPECT_TRUE(keys.empty());
}

TEST(BigKeySearch, FindsAnIdleKeyLongBeforeItHasWalkedThroughAllKeys) {
  store::Keyspace keyspace(0, 1);
  const auto set = [&](const std::string& key, size_t bytes) {
    keyspace.set_string({key_slot(key), key}, std::string(bytes, 'x'));
  };
  for (int key = 0; key < 50'000; ++key) set("{" + std::to_string(key % 200) + "}" + std::to_string(key), 20);
  set("a", 100'000);
  BigKeys big_keys;
  for (int step = 0; step < 40; ++step) big_keys.search(keyspace, 1);
  Ranking found;
  big_keys.list(keyspace, 0, found);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found.front().name, "a");
}

}  // namespace
}  // namespace guccho::hotkeys
