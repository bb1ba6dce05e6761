// The queue between two workers: order, its memory, and its use from two threads.
#include "node/runtime/worker/core/chain_queue.h"

#include <gtest/gtest.h>

#include <memory>
#include <thread>

namespace guccho::runtime {
namespace {

TEST(ChainQueue, TakesMemoryByNeedAndReusesIt) {
  ChainQueue<std::unique_ptr<int>> queue;
  EXPECT_EQ(queue.bytes(), 0U);
  EXPECT_EQ(queue.front(), nullptr);
  std::unique_ptr<int> out;
  size_t most = 0;
  for (int round = 0; round < 5; ++round) {
    for (int i = 0; i < 100; ++i) queue.push(std::make_unique<int>(i));
    for (int i = 0; i < 100; ++i) {
      ASSERT_EQ(**queue.front(), i);
      ASSERT_TRUE(queue.pop(out));
      ASSERT_EQ(*out, i);
    }
    if (round == 1) most = queue.bytes();
  }
  EXPECT_FALSE(queue.pop(out));
  EXPECT_EQ(queue.bytes(), most);
  queue.push(std::make_unique<int>(7));
  queue.free_spares();
  EXPECT_LT(queue.bytes(), most / 40);
  EXPECT_EQ(**queue.front(), 7);
}

TEST(ChainQueue, DeliversEverythingInOrderBetweenThreads) {
  constexpr int kCount = 100'000;
  ChainQueue<int> queue;
  const std::jthread producer([&] {
    for (int i = 0; i < kCount; ++i) {
      queue.push(int{i});
      if (i % 1000 == 0) queue.free_spares();
    }
  });
  for (int expected = 0; expected < kCount;) {
    int value = -1;
    if (queue.pop(value)) {
      ASSERT_EQ(value, expected++);
    } else {
      std::this_thread::yield();
    }
  }
}

}  // namespace
}  // namespace guccho::runtime
