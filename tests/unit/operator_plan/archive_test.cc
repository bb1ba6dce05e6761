// The archive's status, by the reports of the nodes.
#include "operator/plan/archive.h"

#include <gtest/gtest.h>

#include "operator/model/archive_flags.h"

namespace guccho::ops {
namespace {

class ArchivePhases : public testing::Test {
 protected:
  ArchivePhases() { cluster_.spec.transfers.backup.emplace().archive.emplace(); }

  ArchiveStatus after(int seconds) {
    now_ += std::chrono::seconds(seconds);
    cluster_.status.transfers.archive = archive_of(cluster_, observed_, now_);
    return cluster_.status.transfers.archive.value_or(ArchiveStatus());
  }
  void report(int shard, int seconds) {
    observed_.nodes[{shard, 0}].archivers = {
        {.series = archive_series(cluster_), .checkpoint_age = std::chrono::seconds(seconds)}};
  }

  RedisCluster cluster_;
  Observed observed_;
  UnixMillis now_{std::chrono::hours(1)};
};

TEST_F(ArchivePhases, ItHasNoneBeforeTheRestoreEndsOrWithoutTheField) {
  cluster_.spec.transfers.restore.emplace();
  EXPECT_FALSE(archive_of(cluster_, observed_, now_));
  RestoreStatus& restore = cluster_.status.transfers.restore.emplace();
  EXPECT_FALSE(archive_of(cluster_, observed_, now_));
  restore.phase = RestoreStatus::Phase::kRestored;
  EXPECT_TRUE(after(0).since);
  cluster_.spec.transfers.backup.emplace();
  EXPECT_FALSE(archive_of(cluster_, observed_, now_));
}

TEST_F(ArchivePhases, TheAgeGrowsWithoutAnyCheckpoint) {
  const ArchiveStatus first = after(0);
  EXPECT_EQ(after(100), first);
  EXPECT_EQ(checkpoint_age(cluster_, first, observed_, now_), std::chrono::seconds(100));
}

TEST_F(ArchivePhases, TheNewestReportCountsAndSilenceIsUnknown) {
  report(0, 500);
  report(1, 2);
  EXPECT_EQ(after(0), (ArchiveStatus{.phase = ArchiveStatus::Phase::kCurrent,
                                     .last_checkpoint = now_ - std::chrono::seconds(2)}));
  observed_.nodes.clear();
  EXPECT_EQ(after(5).phase, ArchiveStatus::Phase::kUnknown);
}

TEST_F(ArchivePhases, AnOldCheckpointIsWrittenOnceAndOutlivesTheNodes) {
  report(0, 70);
  const ArchiveStatus behind = after(0);
  EXPECT_EQ(behind.phase, ArchiveStatus::Phase::kBehind);
  report(0, 99);
  EXPECT_EQ(after(30), behind);
  observed_.nodes.clear();
  EXPECT_EQ(after(30), behind);
  EXPECT_EQ(checkpoint_age(cluster_, behind, observed_, now_), std::chrono::seconds(130));
}

TEST_F(ArchivePhases, AGrowingWindowChangesNothingAndAGapIsToldOnce) {
  std::vector<ArchiverStatus>& reports = observed_.nodes[{0, 0}].archivers;
  reports = {{.series = archive_series(cluster_), .windows = "1000-5000", .checkpoint_age = Millis(0)}};
  const ArchiveStatus first = after(0);
  reports[0].windows = "1000-6000";
  EXPECT_EQ(after(1), first);
  reports[0].windows = "1000-6000 90000-91000";
  const ArchiveStatus broken = after(1);
  EXPECT_EQ(broken.last_gap(), (ArchiveWindow{UnixMillis(Millis(6000)), UnixMillis(Millis(90'000))}));
  EXPECT_NE(describe_new_gap(first, broken), "");
  EXPECT_EQ(describe_new_gap(broken, after(1)), "");
  observed_.nodes.clear();
  EXPECT_EQ(after(1).last_gap(), broken.last_gap()) << "the nodes have restarted";
}

TEST_F(ArchivePhases, AnotherArchiveOfTheClusterDoesNotCount) {
  observed_.nodes[{0, 0}].archivers = {{.series = "by-hand", .checkpoint_age = Millis(1000)},
                                       {.series = archive_series(cluster_),
                                        .store_error = "full",
                                        .is_buffering = true,
                                        .checkpoint_age = Millis(90'000)}};
  const ArchiveStatus status = after(0);
  EXPECT_EQ(status.phase, ArchiveStatus::Phase::kBehind);
  EXPECT_EQ(status.store_error, "full");
  EXPECT_TRUE(status.is_buffering);
}

}  // namespace
}  // namespace guccho::ops
