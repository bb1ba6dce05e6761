// When the archiver starts, and when the archive counts as failing.
#include "operator/backend/kubernetes/transfers/archive_rules.h"

#include <gmock/gmock.h>

namespace guccho::ops::kubernetes {
namespace {

TEST(Archiver, WaitsForTheFirstKeysButNotForReady) {
  RedisCluster cluster;
  cluster.status.conditions = {{.type = "ClusterFormed", .status = ConditionStatus::kTrue}};
  EXPECT_FALSE(may_start_archiver(cluster));
  cluster.status.transfers.archive.emplace();
  EXPECT_TRUE(may_start_archiver(cluster));
  cluster.status.transfers.follow = {FollowStatus::Phase::kCopying};
  EXPECT_FALSE(may_start_archiver(cluster));
}

TEST(Archiver, AnErrorCountsUntilItRunsAndIsCurrent) {
  const ArchiveStatus current{ArchiveStatus::Phase::kCurrent};
  EXPECT_TRUE(archive_trouble(current, {.problem = "WRONGPASS"}, {}, {}));
  EXPECT_TRUE(archive_trouble({}, {.problem = "WRONGPASS", .running_pod = "p"}, {}, {}));
  EXPECT_FALSE(archive_trouble(current, {.problem = "WRONGPASS", .running_pod = "p"}, {}, {}));
}

TEST(Archiver, TheFirstBaseGetsMoreTime) {
  const auto message = [](ArchiveStatus::Phase phase, int minutes) {
    const UnixMillis now{std::chrono::minutes(minutes)};
    JobNews news;
    news.note = "no store";
    return archive_trouble({phase, UnixMillis()}, {}, news, now).value_or(Trouble()).message;
  };
  EXPECT_EQ(message(ArchiveStatus::Phase::kStarting, 2), "");
  EXPECT_NE(message(ArchiveStatus::Phase::kStarting, 11), "");
  EXPECT_THAT(message(ArchiveStatus::Phase::kBehind, 2), testing::EndsWith("no store"));
}

TEST(Archiver, TheStoresOwnErrorIsTheCause) {
  const ArchiveStatus behind{
      .phase = ArchiveStatus::Phase::kBehind, .since = UnixMillis(), .store_error = "AccessDenied"};
  EXPECT_THAT(archive_trouble(behind, {}, {}, UnixMillis(std::chrono::hours(1))).value_or(Trouble()).message,
              testing::EndsWith("AccessDenied"));
  JobNews news;
  EXPECT_FALSE(is_buffering({}, news));
  read_job_line(R"({"phase":"archiving","problem":"waiting for the store: full"})", news);
  EXPECT_TRUE(is_buffering({}, news));
  read_job_line(R"({"phase":"archiving"})", news);
  EXPECT_FALSE(is_buffering({}, news));
}

}  // namespace
}  // namespace guccho::ops::kubernetes
