// The pure parts of the continuous archive.
#include "operator/transfer/restore/decisions.h"

#include <gtest/gtest.h>

#include "node/resp/writer.h"
#include "operator/transfer/archive/label_clock.h"
#include "operator/transfer/archive/leadership.h"
#include "operator/transfer/archive/log_scanner.h"
#include "operator/transfer/archive/succession.h"
#include "operator/transfer/restore/log_survey.h"

namespace guccho::transfer {
namespace {

UnixMillis second(int number) {
  return UnixMillis(std::chrono::seconds(number));
}

std::string logged(Words command) {
  resp::Buffer out;
  resp::append_request(out, command);
  return std::string(out.view());
}

TEST(LogScanner, FindsWritesAndFlushesInPiecesOfAnySize) {
  const std::string first = logged({"SET", "", logged({"FLUSHALL"})});
  const std::string writes = first + logged({"SELECT", "12"}) + logged({"flushdb", "ASYNC"}) +
                             logged({"UNLINK", "a", "b"}) + logged({"SELECT", "0"}) + logged({"DEL", "c"});
  const std::string log = writes + logged({"PING", "x"}) + logged({"REPLCONF", "GETACK", "*"});
  for (size_t piece = 1; piece <= log.size(); ++piece) {
    LogScanner scanner;
    for (size_t at = 0; at < log.size(); at += piece) ASSERT_TRUE(scanner.feed(log.substr(at, piece)));
    EXPECT_TRUE(scanner.has_write_from(std::ssize(first)));
    EXPECT_FALSE(scanner.has_write_from(std::ssize(writes)));
    EXPECT_TRUE(scanner.take_flushes_before(std::ssize(first)).empty());
    const std::vector<LoggedFlush> flushes = scanner.take_flushes_before(std::ssize(writes));
    ASSERT_EQ(flushes.size(), 1U);
    EXPECT_EQ(flushes[0].database, 12U);
    std::map<uint64_t, uint64_t> deleted;
    for (const LoggedDeletions& run : scanner.take_deletions_before(std::ssize(log))) deleted[run.database] += run.keys;
    EXPECT_EQ(deleted, (std::map<uint64_t, uint64_t>{{0, 1}, {12, 2}}));
  }
}

TEST(LogScanner, ARewindForgetsHalfACommandAndUndoneFlushes) {
  LogScanner scanner(100);
  ASSERT_TRUE(scanner.feed(logged({"FLUSHALL"}) + "*3\r\n$3\r\nSE"));
  scanner.rewind(100);
  ASSERT_TRUE(scanner.feed(logged({"PING"})));
  EXPECT_FALSE(scanner.has_write_from(100));
  EXPECT_TRUE(scanner.take_flushes_before(1000).empty());
  EXPECT_FALSE(scanner.feed("+OK\r\n"));
}

TEST(Coverage, APauseIsAGap) {
  Coverage coverage;
  for (const int time : {1, 2, 30, 31, 33}) coverage.add_checkpoint(second(time), 10);
  for (const int time : {1, 2, 30, 32, 33}) EXPECT_TRUE(coverage.contains(second(time))) << time;
  for (const int time : {0, 3, 29, 34}) EXPECT_FALSE(coverage.contains(second(time))) << time;
}

TEST(Coverage, ASlowDeletionAddsUpAndOutlastsManySmallOnes) {
  Coverage coverage;
  int time = 0;
  for (uint64_t keys = 5000; keys >= 3000; keys -= 50) coverage.add_checkpoint(second(++time), keys, {{3, 50}});
  for (int i = 0; i < 200; ++i) {
    coverage.add_checkpoint(second(++time), 3000);
    coverage.add_checkpoint(second(++time), i % 2 == 0 ? 2850 : 2990, {{0, 10}});
  }
  ASSERT_LE(coverage.deletions.size(), Coverage::kMostDeletions + 1);
  EXPECT_EQ(coverage.deletions.front().before, second(1));
  EXPECT_EQ(coverage.deletions.front().keys(), 2000U);
  EXPECT_EQ(coverage.deletions.front().databases, std::set<uint64_t>{3});
  EXPECT_FALSE(coverage.deletions.back().is_mass());
}

TEST(Coverage, AFlushHidesNoDeletionAndIsNone) {
  Coverage coverage;
  coverage.add_checkpoint(second(1), 1000);
  coverage.add_flush(5, second(2));
  coverage.add_checkpoint(second(2), 600, {{0, 250}});
  coverage.add_flush(std::nullopt, second(3));
  coverage.add_checkpoint(second(3), 0);
  ASSERT_EQ(coverage.deletions.size(), 1U);
  EXPECT_EQ(coverage.deletions[0].keys(), 250U);
}

TEST(LabelClock, KeepsItsPaceAfterAStepBack) {
  const auto instant = [](int seconds) { return Instant(std::chrono::seconds(seconds)); };
  LabelClock clock(second(100), instant(0));
  EXPECT_EQ(clock.label(second(100), instant(1)), second(100) + Millis(1));
  EXPECT_EQ(clock.label(second(200), instant(2)), second(200));
  EXPECT_FALSE(clock.is_ahead());
  EXPECT_EQ(clock.label(second(189), instant(3)), second(201));
  EXPECT_TRUE(clock.is_ahead());
}

TEST(Leadership, OneOfTwoWritersYieldsButNotToADeadOne) {
  const auto instant = [](int seconds) { return Instant(std::chrono::seconds(seconds)); };
  Leadership first("a");
  Leadership second("b");
  for (int time = 0; time <= 4; ++time) {
    EXPECT_FALSE(first.should_yield({{.id = "b"}}, instant(time)));
    EXPECT_EQ(second.should_yield({{.id = "a"}}, instant(time)), time == 4);
  }
  Leadership successor("c");
  for (int time = 0; time <= 9; ++time) {
    EXPECT_FALSE(successor.should_yield({{.id = "a", .silence = std::chrono::seconds(time)}}, instant(time)));
  }
}

TEST(Kinship, NodesDecideBeforeData) {
  const ClusterIdentity known{{"a", "b", "c", "d"}, {"root"}};
  EXPECT_EQ(kinship_of(known, {{"a", "b", "c", "new"}, "other"}), Kinship::kMajority);
  EXPECT_EQ(kinship_of(known, {{"a"}, "root"}), Kinship::kMinority) << "a scale-in";
  EXPECT_EQ(kinship_of(known, {{"a"}, "root", true}), Kinship::kStranger) << "a node that was reset";
  EXPECT_EQ(kinship_of(known, {{"a", "x", "y"}, "other"}), Kinship::kStranger) << "it has joined another cluster";
  EXPECT_EQ(kinship_of(known, {{"x"}, "root"}), Kinship::kSameData);
  EXPECT_EQ(kinship_of(known, {{"x"}, ""}), Kinship::kStranger);
}

TEST(Coverage, ManyFlushesOfOneDatabaseHideNoFlushall) {
  Coverage coverage;
  coverage.add_checkpoint(second(1), 10);
  for (int time = 2; time < 500; ++time) {
    if (time <= 3 || time % 2 == 0) coverage.add_flush(time <= 3 ? std::nullopt : std::optional(0), second(time));
    coverage.add_checkpoint(second(time), 0);
  }
  EXPECT_EQ(coverage.flushes.size(), Coverage::kMostFlushes);
  EXPECT_EQ(coverage.flushes.front().before, second(1));
  EXPECT_EQ(coverage.flushes.front().after, second(3)) << "its shards ran it on both sides of a checkpoint";
  EXPECT_EQ(coverage.lost_keys, 10U);
}

TEST(Succession, AReplacedPrimaryGivesNoCheckpoint) {
  const std::map<std::string, std::string> held = {{"primary", "a"}};
  const auto confirms = [&](const std::optional<NodeReport>& replica, const std::optional<NodeReport>& other) {
    const NodeReport primary{.is_owner = true, .owners = "old", .history = "a"};
    return confirm_held(held, {{"primary", primary}, {"replica", replica}, {"other", other}}).has_value();
  };
  EXPECT_TRUE(confirms(NodeReport{.owners = "old"}, NodeReport{.owners = "stale"}));
  EXPECT_TRUE(confirms(std::nullopt, NodeReport{.owners = "old"}));
  EXPECT_FALSE(confirms(NodeReport{.is_owner = true, .history = "b"}, NodeReport{.owners = "old"}));
  EXPECT_FALSE(confirms(std::nullopt, NodeReport{.owners = "new"}));
  EXPECT_FALSE(confirms(std::nullopt, std::nullopt));
}

TEST(Succession, StreamsFollowFailoversAndScalingButNoLoss) {
  using Streams = std::vector<std::optional<StreamId>>;
  const NodeReport same{.history = "a"};
  const NodeReport promoted{.history = "c", .former_history = "a", .fork = 7};
  EXPECT_EQ(match_streams({{0, "a"}}, {promoted})->streams, Streams{0});
  EXPECT_EQ(match_streams({{0, "a"}}, {promoted, same})->streams, (Streams{std::nullopt, 0}));
  EXPECT_EQ(match_streams({{0, "a"}, {1, "b"}}, {same})->ended, std::vector<StreamId>{1});
  EXPECT_FALSE(match_streams({{0, "b"}}, {same}));
  EXPECT_FALSE(match_streams({{0, "a"}}, {{.history = "c", .former_history = "a", .fork = -2}})) << "it had diverged";
}

TEST(Growth, GoesOnlyWhereWritesCanExplainIt) {
  const SlotSet lower = *parse_slots("0-8191");
  std::vector<uint64_t> written(kSlotCount);
  written[7] = 1'000'000;
  EXPECT_EQ(share_of_growth(1000, all_slots(), lower, written), 1000U) << "all is under one hash tag";
  EXPECT_EQ(share_of_growth(1000, all_slots() -= lower, lower, written), 0U) << "another shard has grown";
  written[9000] = 600;
  EXPECT_EQ(share_of_growth(1000, all_slots(), lower, written), 500U) << "slot 7 may only have a hot key";
}

TEST(LogSurvey, OnlyCommandsThatMixKeysNeedOthers) {
  LogSurvey survey([](std::string_view key) { return key.starts_with('w'); }, false);
  ASSERT_TRUE(survey.add(Words{"RENAME", "a", "b"}));
  EXPECT_FALSE(survey.changes_wanted_keys());
  ASSERT_TRUE(survey.add(Words{"MSET", "w1", "1", "plain", "2"}));
  ASSERT_TRUE(survey.add(Words{"RENAME", "w1", "w2"}));
  EXPECT_FALSE(survey.needs_other_keys());
  ASSERT_TRUE(survey.add(Words{"SUNIONSTORE", "w3", "b"}));
  EXPECT_TRUE(survey.needs_other_keys());
  EXPECT_TRUE(survey.is_linked("a"));
  EXPECT_FALSE(survey.is_linked("plain"));
  ASSERT_TRUE(survey.add(Words{"SWAPDB", "0", "1"}));
  EXPECT_TRUE(survey.is_linked("plain"));
  EXPECT_FALSE(survey.add(Words{"NEWER", "w1"}));
}

}  // namespace
}  // namespace guccho::transfer
