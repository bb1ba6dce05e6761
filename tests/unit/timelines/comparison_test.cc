// Comparisons of written histories, and of random ones beside the logs that they describe.
#include "node/timelines/comparison.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "node/base/random.h"
#include "node/timelines/history_text.h"

namespace guccho::timelines {
namespace {

using Kind = Remainder::Kind;

// ROOT:EPOCH:LAST_WRITE:END:NAME@START,...
TimelineHistory history(std::string_view text) {
  const TimelineHistory parsed = parse_history(text);
  EXPECT_TRUE(parsed.is_known()) << text;
  return parsed;
}

TEST(Compare, NamesTheRelationAndTheFork) {
  struct Row {
    const char* first;
    const char* second;
    Comparison expected;
  };
  const Row rows[] = {
      {"a:1:90:100:a@0", "a:1:90:100:a@0", {Relation::kEqual, ReplOffset(100)}},
      {"a:1:100:100:a@0,b@100", "a:1:100:100:a@0,c@100", {Relation::kEqual, ReplOffset(100)}},
      {"a:2:300:300:a@0,b@100", "a:1:80:80:a@0", {Relation::kContains, ReplOffset(80)}},
      {"a:1:100:100:a@0,b@100", "a:1:150:150:a@0", {Relation::kContained, ReplOffset(100)}},
      {"a:2:120:120:a@0,b@100", "a:1:900:900:a@0", {Relation::kDiverged, ReplOffset(100)}},
      {"a:1:100:100:a@0", "b:1:100:100:b@0", {Relation::kUnrelated}},
      {"a:1:100:100:a@0", "0:0:100:100:b@0", {Relation::kUnknown}},
      {"a:1:100:100:a@0", "a:9:900:900:c@800", {Relation::kUnknown}},
      {"0:0:95:95:b@0", "a:2:200:200:a@0,b@100", {Relation::kContained, ReplOffset(95)}},
      {"b:1:100:100:a@0,b@100", "c:1:100:100:a@0,c@100", {Relation::kEqual, ReplOffset(100)}},
  };
  for (const Row& row : rows) EXPECT_EQ(compare(history(row.first), history(row.second)), row.expected) << row.first;
  EXPECT_EQ(compare({}, history("a:1:100:100:a@0")).relation, Relation::kUnknown);
}

TEST(Rank, ALaterEpochBeatsALongerLogButNotWithPingsAlone) {
  const TimelineHistory deposed = history("a:1:900:900:a@0");
  EXPECT_TRUE(rank(history("a:2:120:120:a@0,b@100"), deposed) > 0);
  EXPECT_TRUE(rank(history("a:2:100:170:a@0,b@100"), deposed) < 0);
  EXPECT_TRUE(rank(history("a:2:120:120:a@0,b@100"), history("a:3:110:110:a@0")) < 0) << "it was elected again";
  EXPECT_TRUE(rank(history("a:1:120:120:a@0,b@100"), deposed) > 0) << "the same primary wrote on after a restart";
  EXPECT_TRUE(rank(history("a:1:120:120:a@0,b@100"), history("a:1:900:900:a@0,c@100")) == 0);
  EXPECT_EQ(rank(history("b:9:5:5:b@0"), deposed), std::partial_ordering::unordered);
}

TEST(Remainder, IsWhatThePrimaryLacks) {
  const TimelineHistory primary = history("a:2:300:300:a@0,b@100");
  EXPECT_EQ(remainder_of(history("a:1:80:80:a@0"), primary, {}), Remainder());
  EXPECT_EQ(remainder_of(history("a:1:100:128:a@0"), primary, {}), Remainder()) << "a tail of PINGs";
  EXPECT_EQ(remainder_of(history("a:1:120:128:a@0"), primary, {}), (Remainder{Kind::kTail, ReplOffset(100)}));
  EXPECT_EQ(remainder_of(history("a:1:120:128:a@0"), primary, TimelineName(0xa)).kind, Kind::kTail);
  EXPECT_EQ(remainder_of(history("c:1:50:50:c@0"), primary, {}).kind, Kind::kWholeCopy);
  EXPECT_EQ(remainder_of(history("c:1:50:50:c@0"), primary, TimelineName(0xc)).kind, Kind::kReleased);
  EXPECT_EQ(remainder_of(history("0:0:50:50:c@0"), primary, {}).kind, Kind::kPossibleTail) << "a copy of Redis";
  EXPECT_EQ(remainder_of(TimelineHistory(), primary, {}).kind, Kind::kPossibleTail);
  EXPECT_EQ(remainder_of(history("a:1:50:50:c@0"), primary, {}).kind, Kind::kWholeCopy) << "no common timeline";
}

TEST(Remainder, AForgottenForkCostsNoWrite) {
  const TimelineHistory old = history("a:1:90:100:a@0");
  TimelineHistory recent = old;
  for (int64_t i = 0; i < 20; ++i) recent.branch(TimelineName(0x100 + static_cast<uint64_t>(i)), ReplOffset(200 + i));
  recent.last_write = recent.end;
  ASSERT_EQ(compare(recent, old).relation, Relation::kUnknown);
  EXPECT_TRUE(rank(recent, old) > 0);
  EXPECT_TRUE(rank(old, recent) < 0);
  EXPECT_EQ(remainder_of(old, recent, {}), Remainder{Kind::kPossibleTail});
  EXPECT_EQ(remainder_of(recent, old, {}), Remainder{Kind::kTail});
  EXPECT_EQ(remainder_of(history("a:1:900:900:a@0"), recent, {}), Remainder{Kind::kTail});
}

TEST(History, StaysBoundedAndKeepsItsRoot) {
  TimelineHistory long_one = TimelineHistory::of_new_data(TimelineName(1));
  for (int64_t i = 2; i < 100; ++i) long_one.branch(TimelineName(static_cast<uint64_t>(i)), ReplOffset(10 * i));
  EXPECT_EQ(long_one.timelines.size(), TimelineHistory::kMostTimelines);
  EXPECT_EQ(long_one.root, TimelineName(1));

  TimelineHistory restarted = history("a:1:100:100:a@0");
  for (uint64_t i = 100; i < 200; ++i) restarted.branch(TimelineName(i), ReplOffset(100));
  EXPECT_EQ(restarted.timelines.size(), 2U) << "a timeline without a byte is replaced";
}

// Each byte of a log is a number that no other write has.
struct LoggedCopy {
  TimelineHistory history;
  std::vector<uint64_t> log;
};

// A new copy, or a primary that continues any prefix of an existing one.
LoggedCopy next_copy(Rng& rng, const std::vector<LoggedCopy>& copies) {
  const TimelineName name(rng.next() | 1U);
  LoggedCopy copy{TimelineHistory::of_new_data(name), {}};
  if (!copies.empty() && rng.below(8) != 0) {
    copy = copies[rng.below(copies.size())];
    copy.log.resize(rng.below(copy.log.size() + 1));
    copy.history = copy.history.ending_at(ReplOffset(std::ssize(copy.log)));
    copy.history.branch(name, copy.history.end);
  }
  for (uint64_t left = rng.below(6); left > 0; --left) copy.log.push_back(rng.next());
  copy.history = copy.history.ending_at(ReplOffset(std::ssize(copy.log)));
  return copy;
}

TEST(Compare, FindsTheLongestCommonPrefixOfRandomLogs) {
  Rng rng(1);
  for (int round = 0; round < 100; ++round) {
    std::vector<LoggedCopy> copies;
    while (copies.size() < 14) copies.push_back(next_copy(rng, copies));
    for (const LoggedCopy& first : copies) {
      for (const LoggedCopy& second : copies) {
        const Comparison found = compare(first.history, second.history);
        ASSERT_EQ(found.has_common_past(), first.history.root == second.history.root);
        ASSERT_EQ(found.fork.value, std::ranges::mismatch(first.log, second.log).in1 - first.log.begin());
      }
    }
  }
}

}  // namespace
}  // namespace guccho::timelines
