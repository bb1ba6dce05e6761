// What a lock table does with requests for the slots of a transaction in doubt.
#include <gtest/gtest.h>

#include "node/locks/lock_table.h"

namespace guccho::locks {
namespace {

class LockInDoubt : public testing::Test {
 protected:
  LockInDoubt() { table_->add(7, {.coordinator = {}, .slots = {Slot(1)}, .prepared = Prepared{}}); }
  void set(Prepared::Doubt doubt) { table_->set_doubt(7, doubt, Instant()); }
  Verdict admit(const Request& request) { return table_->admit(request, Instant()); }

  const std::unique_ptr<LockTable> table_ = std::make_unique<LockTable>();
  const Request command_{.waiter = {1}, .slots = {Slot(1)}};
};

TEST_F(LockInDoubt, ACommandWaitsUntilTheAnswerIsOverdue) {
  EXPECT_EQ(table_->doubtful_holder(command_), nullptr);
  EXPECT_EQ(admit(command_), Verdict::kWait);
  set(Prepared::Doubt::kAsking);
  EXPECT_EQ(table_->doubtful_holder(command_), table_->find(7));
  EXPECT_TRUE(table_->take_woken().empty());
  EXPECT_EQ(admit(command_), Verdict::kWait);
  set(Prepared::Doubt::kOverdue);
  EXPECT_EQ(table_->take_woken(), std::vector{command_.waiter});
  EXPECT_EQ(admit(command_), Verdict::kRefuse);
  table_->release(7, Instant());
  EXPECT_TRUE(table_->is_idle());
}

TEST_F(LockInDoubt, OnlyRequestsThatMayTouchItsSlotsAreRefused) {
  set(Prepared::Doubt::kUnknown);
  EXPECT_EQ(admit({.kind = Request::Kind::kLock, .waiter = {1}, .slots = {Slot(0), Slot(1)}}), Verdict::kRefuse);
  EXPECT_EQ(admit({.waiter = {2}, .all = true}), Verdict::kRefuse);
  EXPECT_EQ(admit({.waiter = {3}, .slots = {Slot(2)}}), Verdict::kGo);
}

TEST_F(LockInDoubt, ABlockedCommandWaitsForTheDecision) {
  const Request blocked{.waiter = {1}, .slots = {Slot(1)}, .patient = true};
  set(Prepared::Doubt::kUnknown);
  EXPECT_EQ(admit(blocked), Verdict::kWait);
  set(Prepared::Doubt::kUnknown);
  EXPECT_TRUE(table_->take_woken().empty());
  table_->release(7, Instant());
  EXPECT_EQ(table_->take_woken(), std::vector{blocked.waiter});
}

TEST_F(LockInDoubt, TheGravestDoubtCounts) {
  table_->add(8, {.coordinator = {}, .slots = {Slot(2)}, .prepared = Prepared{.doubt = Prepared::Doubt::kUnknown}});
  set(Prepared::Doubt::kAsking);
  EXPECT_EQ(admit({.waiter = {1}, .slots = {Slot(1), Slot(2)}}), Verdict::kRefuse);
}

TEST_F(LockInDoubt, ItOutlastsTheLossOfThePrimaryRole) {
  table_->drop_locks(Instant());
  EXPECT_EQ(table_->holder_of(Slot(1)), 7U);
}

}  // namespace
}  // namespace guccho::locks
