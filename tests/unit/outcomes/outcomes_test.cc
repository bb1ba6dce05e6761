// A missing reply means "did not run" only where the replies are complete.
#include "node/outcomes/outcomes.h"

#include <gtest/gtest.h>

namespace guccho::outcomes {
namespace {

constexpr uint64_t kSlots = 5;

class Shard : public testing::Test {
 protected:
  Shard() {
    primary.lead(1, kSlots);
    session = primary.open_session();
  }
  void write(uint64_t number, const std::string& reply, bool replicated = true) {
    Entries entries;
    entries.add({session, number}, reply);
    primary.add(entries.bytes());
    if (replicated) replica.take_batch({.lineage = primary.lineage(), .entries = entries.bytes()});
  }
  void summarize() { replica.read_summary(primary.take_summary()); }
  Findings ask(const Outcomes& node, uint64_t first = 1) const {
    return node.find(primary.lineage(), {session, first});
  }

  Outcomes primary{100};
  Outcomes replica{200};
  uint64_t session = 0;
};

TEST_F(Shard, ASuccessorKnowsWhatRanAndWhatDidNot) {
  summarize();
  write(1, ":1\r\n");
  write(2, ":2\r\n");
  write(3, ":3\r\n", false);
  replica.lead(2, kSlots);
  const Findings findings = ask(replica, 2);
  EXPECT_EQ(findings.unknown_up_to, 0U);
  ASSERT_EQ(findings.found.size(), 1U);
  EXPECT_EQ(findings.found[0].number, 2U);
  EXPECT_EQ(findings.found[0].reply, ":2\r\n");
  EXPECT_GT(replica.open_session(), primary.open_session());
}

TEST_F(Shard, AReplicaKnowsNothingOfWritesBeforeItsFirstSummary) {
  write(1, ":1\r\n", false);
  write(2, ":2\r\n");
  EXPECT_EQ(ask(replica).unknown_up_to, Findings::kAll);
  summarize();
  EXPECT_EQ(ask(replica).unknown_up_to, 2U);
  replica.forget();
  EXPECT_EQ(ask(replica).unknown_up_to, Findings::kAll);
}

TEST_F(Shard, ARestartedPrimaryKnowsNothing) {
  Outcomes restarted(300);
  restarted.lead(1, kSlots);
  ASSERT_EQ(restarted.open_session(), session);
  EXPECT_EQ(ask(restarted).unknown_up_to, Findings::kAll);
}

TEST_F(Shard, ASuccessorWithOtherSlotsKnowsNothing) {
  summarize();
  replica.lead(2, kSlots + 1);
  EXPECT_EQ(ask(replica).unknown_up_to, Findings::kAll);
}

TEST_F(Shard, AReplacedPrimaryKnowsNothingOfItsSuccessorsSessions) {
  summarize();
  replica.lead(2, kSlots);
  ASSERT_EQ(replica.lineage(), primary.lineage());
  session = replica.open_session();
  EXPECT_EQ(ask(primary).unknown_up_to, Findings::kAll);
}

TEST_F(Shard, APrimaryThatHasLostSlotsVouchesForNoReply) {
  write(1, ":1\r\n", false);
  primary.drop_replies();
  EXPECT_TRUE(ask(primary).found.empty());
  EXPECT_EQ(ask(primary).unknown_up_to, 1U);
}

TEST_F(Shard, TheReplicasOfSuchAPrimaryDropItsRepliesToo) {
  summarize();
  write(1, ":1\r\n");
  primary.drop_replies();
  while (primary.is_summary_due()) summarize();
  write(2, ":2\r\n");
  replica.lead(2, kSlots);
  ASSERT_EQ(ask(replica).found.size(), 1U);
  EXPECT_EQ(ask(replica).found[0].number, 2U);
  EXPECT_EQ(ask(replica).unknown_up_to, 1U);
}

TEST_F(Shard, ASuccessorVouchesForNoReplyIfItsPrimaryHadLostSlotsUnawares) {
  summarize();
  write(1, ":1\r\n");
  replica.lead(2, kSlots - 1);
  EXPECT_TRUE(ask(replica).found.empty());
}

TEST_F(Shard, RepliesThatMadeRoomAreUnknown) {
  primary.set_capacity(2 * Outcomes::kChunkBytes);
  for (uint64_t number = 1; number <= 5; ++number) write(number, std::string(40'000, 'x'));
  EXPECT_LE(primary.memory(), 2 * Outcomes::kChunkBytes);
  EXPECT_EQ(ask(primary).unknown_up_to, 3U);
  EXPECT_EQ(ask(primary).found.size(), 2U);
}

TEST_F(Shard, RequestsThatMayStillRunAndForgottenSessionsAreUnknown) {
  primary.close_session(session, 4);
  EXPECT_EQ(ask(primary).unknown_up_to, 4U);
  for (size_t i = 0; i < 2 * Outcomes::kMostClosedSessions; ++i) primary.close_session(primary.open_session(), 0);
  EXPECT_EQ(ask(primary).unknown_up_to, Findings::kAll);
}

}  // namespace
}  // namespace guccho::outcomes
