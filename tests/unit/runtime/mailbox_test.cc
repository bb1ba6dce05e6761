// Messages between workers, and when a wake-up costs a system call.
#include "node/runtime/worker/core/mailbox.h"

#include <gtest/gtest.h>

#include <thread>

#include "node/net/poller.h"

namespace guccho::runtime {
namespace {

class MailboxTest : public ::testing::Test {
 protected:
  MailboxTest() {
    for (Mailbox* each : {&a_, &b_}) each->connect({&a_, &b_});
    poller_.add(b_.fd(), EPOLLIN | EPOLLET, b_.handler());
  }
  void invalidate(std::string key) { a_.to(1).invalidations.push_back({.client = 1, .key = std::move(key)}); }
  std::string received() {
    std::string keys;
    PublishedMessages published;
    for (const WorkerMessage& message : b_.receive(published)) keys += message.invalidations.front().key;
    return keys;
  }

  static constexpr Millis kLong{600'000};
  metrics::WorkerStats stats_{1};
  Mailbox a_{0, 2, stats_};
  Mailbox b_{1, 2, stats_};
  net::Poller poller_;
};

TEST_F(MailboxTest, MessagesArriveInOrderAndOnlyAfterAFlush) {
  invalidate("one");
  EXPECT_FALSE(b_.has_input());
  a_.flush();
  invalidate("two");
  a_.flush();
  a_.flush();
  EXPECT_EQ(received(), "onetwo");
  EXPECT_EQ(stats_.handover_batches.value(), 2U);
}

TEST_F(MailboxTest, ASentMessageWakesItsReceiverOnlyAtTheFlush) {
  invalidate("one");
  a_.send();
  EXPECT_TRUE(b_.has_mail());
  EXPECT_FALSE(b_.end_sleep());
  a_.flush();
  EXPECT_TRUE(b_.end_sleep());
}

TEST_F(MailboxTest, OnlyMarkedWorkRunsBesideAScript) {
  std::string order;
  b_.post([&] { order += "after "; });
  b_.post([&] { order += "beside "; }, Mailbox::Order::kBesideScript);
  b_.run_posted(Mailbox::Order::kBesideScript);
  EXPECT_TRUE(b_.has_input());
  b_.run_posted();
  EXPECT_EQ(order, "beside after ");
}

TEST_F(MailboxTest, ARunningWorkerIsWokenWithoutAnEvent) {
  b_.wake();
  EXPECT_EQ(poller_.wait(Millis(0)), 0);
  EXPECT_EQ(b_.begin_sleep(kLong), Millis(0));
  EXPECT_TRUE(b_.end_sleep());
  EXPECT_EQ(b_.begin_sleep(kLong), kLong);
  b_.wake();
  EXPECT_EQ(poller_.wait(Millis(0)), 1);
}

TEST_F(MailboxTest, NoWakeUpIsLost) {
  constexpr int kRounds = 2000;
  std::atomic<int> done{0};
  const std::jthread other([&] {
    for (int i = 0; i < kRounds; ++i) {
      b_.post([&] { ++done; });
      if (i % 2 == 0) std::this_thread::yield();
    }
  });
  while (done < kRounds) {
    poller_.wait_then(b_.begin_sleep(kLong), [&] { b_.end_sleep(); });
    b_.run_posted();
  }
  EXPECT_EQ(done, kRounds);
}

}  // namespace
}  // namespace guccho::runtime
