// When a replica counts as stalled.
#include "node/replication/stall_watch.h"

#include <gtest/gtest.h>

namespace guccho::replication {
namespace {

using namespace std::chrono_literals;

TEST(StallWatch, CountsOnlyTheTimeInWhichWritesWaitWithoutProgress) {
  StallWatch watch;
  Instant now{1h};
  EXPECT_EQ(watch.measure(now += 100ms, 5, false), 0ms);
  EXPECT_EQ(watch.measure(now += 100ms, 5, true), 0ms) << "the write has just arrived";
  EXPECT_EQ(watch.measure(now += 100ms, 5, true), 100ms);
  EXPECT_EQ(watch.measure(now += 1min, 5, true), 350ms) << "the process was suspended";
  EXPECT_EQ(watch.measure(now += 100ms, 6, true), 0ms);
}

}  // namespace
}  // namespace guccho::replication
