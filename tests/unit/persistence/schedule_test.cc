// When a node saves and rewrites by itself.
#include "node/persistence/schedule.h"

#include <gtest/gtest.h>

namespace guccho::persistence {
namespace {

Instant second(int count) {
  return Instant(config::Seconds(count));
}

TEST(Schedule, ASavePointNeedsBothItsTimeAndItsWrites) {
  config::Config config;
  EXPECT_FALSE(is_save_due(config, {}, 1000, second(1000)));
  config.save = {{config::Seconds(900), 1}, {config::Seconds(60), 100}};
  EXPECT_FALSE(is_save_due(config, {}, 100, second(59)));
  EXPECT_FALSE(is_save_due(config, {}, 99, second(899)));
  EXPECT_TRUE(is_save_due(config, {}, 100, second(60)));
  EXPECT_TRUE(is_save_due(config, {}, 1, second(900)));
}

TEST(Schedule, AFailedSaveIsTriedAgainWithoutNewWrites) {
  config::Config config;
  config.save = {{config::Seconds(900), 1}};
  const JobHistory failed{.last_took = config::Seconds(3), .last_end = second(10), .failures = 1};
  EXPECT_FALSE(is_save_due(config, failed, 0, second(12)));
  EXPECT_TRUE(is_save_due(config, failed, 0, second(13)));
}

TEST(Schedule, ARewriteNeedsSizeAndGrowth) {
  constexpr uint64_t kMB = 1 << 20;
  config::Config config;
  config.appendonly = true;
  EXPECT_FALSE(is_rewrite_due(config, {}, {.all = 64 * kMB, .base = kMB}, second(1)));
  EXPECT_TRUE(is_rewrite_due(config, {}, {.all = 64 * kMB, .base = kMB, .disk_is_short = true}, second(1)));
  EXPECT_FALSE(is_rewrite_due(config, {}, {.all = 199 * kMB, .base = 100 * kMB}, second(1)));
  EXPECT_TRUE(is_rewrite_due(config, {}, {.all = 200 * kMB, .base = 100 * kMB}, second(1)));
  EXPECT_FALSE(is_rewrite_due(config, {.failures = 3}, {.parts = 65}, second(7)));
  EXPECT_TRUE(is_rewrite_due(config, {.failures = 3}, {}, second(8)));
  EXPECT_TRUE(is_rewrite_due(config, {}, {.parts = 65}, second(1)));
  config.auto_aof_rewrite_percentage = 0;
  EXPECT_FALSE(is_rewrite_due(config, {}, {.all = 200 * kMB}, second(1)));
}

}  // namespace
}  // namespace guccho::persistence
