// The order of a move's steps, and how it answers slow replicas and fast writers.
#include "node/cluster/move_protocol.h"

#include <gtest/gtest.h>

#include <vector>

namespace guccho::cluster {
namespace {

using StepKind = MoveStep::Kind;
using StepHold = MoveStep::Hold;

constexpr StepResult kStepDone{.scanned = true};
constexpr StepResult kStepMore{.kind = StepResult::Kind::kMore, .scanned = true};
constexpr StepResult kStepFailed{.kind = StepResult::Kind::kFailed};

class MoveCourse : public testing::Test {
 protected:
  const MoveStep& report(const StepResult& result, Micros took = Micros(100)) {
    now += took;
    protocol.advance(now, result);
    return protocol.step();
  }
  void go_to(StepKind kind) {
    for (int left = 100; protocol.step().kind != kind; --left) {
      ASSERT_GT(left, 0);
      report(kStepDone);
    }
  }
  Micros time_left() const { return std::chrono::duration_cast<Micros>(protocol.step().until - now); }

  Instant now{std::chrono::seconds(1)};
  MoveProtocol protocol{now};
};

TEST_F(MoveCourse, CommandsWaitOnlyFromTheLastChangesToTheDecision) {
  std::vector<std::pair<StepKind, StepHold>> steps;
  while (report(kStepDone).kind != StepKind::kEnd) steps.emplace_back(protocol.step().kind, protocol.step().hold);
  using enum StepKind;
  using enum StepHold;
  EXPECT_EQ(steps, (decltype(steps){{kSend, kNone},
                                    {kSave, kNone},
                                    {kSend, kNone},
                                    {kSync, kNone},
                                    {kSend, kAll},
                                    {kPrepare, kAll},
                                    {kHandOver, kAll},
                                    {kFinish, kNone}}));
}

TEST_F(MoveCourse, NobodyWaitsWhileAReplicaDoesNotConfirm) {
  go_to(StepKind::kSync);
  for (uint64_t round = 1; round < 100; ++round) {
    EXPECT_EQ(report(kStepMore).hold, StepHold::kNone);
    ASSERT_EQ(report({.kind = StepResult::Kind::kMore, .scanned = true, .backlog = round << 20}).kind, StepKind::kSync);
  }
}

TEST_F(MoveCourse, ASlowSwitchIsGivenUpAndGetsMoreTime) {
  go_to(StepKind::kPrepare);
  const Micros first = time_left();
  EXPECT_EQ(report(kStepMore).hold, StepHold::kNone);
  go_to(StepKind::kPrepare);
  EXPECT_GT(time_left(), first);
  EXPECT_EQ(report(kStepDone, std::chrono::seconds(5)).kind, StepKind::kRest) << "the offer is too old";
}

TEST_F(MoveCourse, WritersThatOutrunTheCopyWaitLongerAndLonger) {
  go_to(StepKind::kSave);
  report(kStepDone);
  std::vector<Micros> holds;
  for (int round = 0; round < 30; ++round) {
    if (report({.kind = StepResult::Kind::kMore, .scanned = true, .backlog = 1U << 20}).kind == StepKind::kRest) {
      report(kStepDone);
    }
    if (protocol.step().hold == StepHold::kWrites) holds.push_back(time_left());
  }
  ASSERT_GT(holds.size(), 10U);
  EXPECT_EQ(holds.front(), Millis(20));
  EXPECT_GT(holds.back(), Millis(500));
}

TEST_F(MoveCourse, WritersWaitWhenTheirChangesTakeMuchMemory) {
  report(kStepDone);
  EXPECT_EQ(report({.kind = StepResult::Kind::kMore, .memory = 9U << 20}).hold, StepHold::kWrites);
}

TEST_F(MoveCourse, ACancelCountsUntilTheVotersAreAsked) {
  go_to(StepKind::kPrepare);
  MoveProtocol earlier = protocol;
  earlier.cancel();
  earlier.advance(now, kStepDone);
  EXPECT_EQ(earlier.step().kind, StepKind::kAbort);

  report(kStepDone);
  protocol.cancel();
  EXPECT_EQ(report(kStepMore).kind, StepKind::kHandOver);
  EXPECT_EQ(report(kStepFailed).kind, StepKind::kLeave) << "the target must not be told that no claim was made";
}

}  // namespace
}  // namespace guccho::cluster
