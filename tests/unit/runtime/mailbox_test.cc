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
  void reply(uint64_t client, std::string_view bytes) {
    a_.replies_to(1).bytes.append(bytes);
    a_.replies_to(1).headers.push_back({.client_id = client, .sequence = 0, .bytes = bytes.size()});
  }
  std::string received() {
    std::string bytes;
    for (WorkerMessage message; b_.receive(0, message);) bytes += message.replies->bytes.view();
    return bytes;
  }

  static constexpr Millis kLong{600'000};
  metrics::WorkerStats stats_{1};
  Mailbox a_{0, 2, stats_};
  Mailbox b_{1, 2, stats_};
  net::Poller poller_;
};

TEST_F(MailboxTest, MessagesArriveInOrderAndOnlyAfterAFlush) {
  reply(1, "one");
  EXPECT_FALSE(b_.has_input());
  a_.flush();
  reply(1, "two");
  a_.flush();
  a_.flush();
  EXPECT_EQ(received(), "onetwo");
  EXPECT_EQ(stats_.handover_batches.value(), 2U);
}

TEST_F(MailboxTest, ABatchThatWasReadIsFilledAgain) {
  const TaskBatch* batch = &a_.tasks_to(1, 7);
  a_.flush();
  WorkerMessage message;
  ASSERT_TRUE(b_.receive(0, message));
  b_.give_back(0, std::move(message.tasks));
  b_.replies_to(0);
  b_.flush();
  ASSERT_TRUE(a_.receive(1, message));
  EXPECT_EQ(&a_.tasks_to(1, 8), batch);
  EXPECT_EQ(batch->routes_version, 8U);
}

TEST_F(MailboxTest, ANestedTurnSendsCompleteRepliesAndKeepsTheUnfinishedOne) {
  reply(1, "done");
  resp::Buffer& in_use = a_.replies_to(1).bytes;
  in_use.append("half");
  std::vector<WorkerMessage> aside = a_.put_aside();
  a_.flush();
  EXPECT_EQ(received(), "done");
  a_.put_back(std::move(aside));
  EXPECT_EQ(&a_.replies_to(1).bytes, &in_use);
  EXPECT_EQ(a_.replies_to(1).headers[0].client_id, 0U);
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
