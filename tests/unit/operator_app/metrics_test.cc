// The page that Prometheus reads from the operator.
#include <gmock/gmock.h>

#include "operator/app/metrics_table.h"
#include "operator/app/operator_metrics.h"

namespace guccho::ops::app {
namespace {

using testing::HasSubstr;
using testing::Not;

class OperatorPage : public testing::Test {
 protected:
  OperatorPage() {
    spec_.primaries = 1;
    spec_.replicas_per_primary = 1;
    plan_.status.conditions = {{"Ready", ConditionStatus::kTrue, "AllSlotsServed", "", {}}};
    plan_.steps = {EnsureShard{0, 2, "r"}};
    metrics_.set_leading(true);
  }

  void round(const std::string& name = "shop") {
    metrics_.add_round({"web", name}, {.again = Millis(1), .plan = plan_}, &spec_);
  }
  // The labels follow those of the cluster web/shop.
  static auto has(const std::string& name, const std::string& labels, const std::string& value) {
    return HasSubstr("\n" + name + R"({namespace="web",cluster="shop")" + labels + "} " + value + "\n");
  }

  RedisClusterSpec spec_;
  Plan plan_;
  OperatorMetrics metrics_;
};

TEST_F(OperatorPage, HasEveryRowOfTheTableAfterOneRound) {
  BackupStatus& backup = plan_.status.transfers.backup.emplace();
  backup.last_time = UnixMillis(Millis(1'714'558'830'000));
  backup.due = UnixMillis(Millis(1'714'558'890'000));
  plan_.checkpoint_age = Millis(1500);
  plan_.status.transfers.archive.emplace().windows = {{UnixMillis(Millis(1000)), UnixMillis(Millis(2000))},
                                                      {UnixMillis(Millis(9000))}};
  round();
  EXPECT_THAT(metrics_.text(), has("guccho_cluster_archive_gap_end_timestamp_seconds", "", "9"));
  for (const MetricRow& row : metrics_table()) EXPECT_THAT(metrics_.text(), HasSubstr("\n" + std::string(row.name)));
  EXPECT_THAT(metrics_.text(), HasSubstr("\nguccho_operator_leader 1\n"));
  EXPECT_THAT(metrics_.text(), HasSubstr("\nguccho_operator_round_seconds_count 1\n"));
  EXPECT_THAT(metrics_.text(), has("guccho_cluster_instances_wanted", "", "2"));
  EXPECT_THAT(metrics_.text(), has("guccho_backup_due_timestamp_seconds", "", "1714558890"));
  EXPECT_THAT(metrics_.text(), has("guccho_operator_steps_total", R"(,step="EnsureShard")", "1"));
  EXPECT_THAT(metrics_.text(), has("guccho_operator_steps_total", R"(,step="Forget")", "0"));
}

TEST_F(OperatorPage, NamesAFailingBackupAndAPodThatDoesNotExist) {
  plan_.status.conditions.push_back({"BackupFailing", ConditionStatus::kTrue, "JobFails", "", {}});
  plan_.failing_backup = "nightly";
  round();
  EXPECT_THAT(metrics_.text(), has("guccho_backup_failing", R"(,backup="RedisBackup/nightly",reason="JobFails")", "1"));
  EXPECT_THAT(metrics_.text(), has("guccho_pod_out_of_sync_seconds", R"(,pod="shop-0-1",shard="0")", "0"));
}

TEST_F(OperatorPage, HasEachConditionWithItsPresentReasonOnly) {
  plan_.status.conditions.push_back({"NotKnownYet", ConditionStatus::kTrue, "First", "", {}});
  round();
  EXPECT_THAT(metrics_.text(), has("guccho_cluster_condition", R"(,condition="NotKnownYet")", "1"));
  plan_.status.conditions = {{"Ready", ConditionStatus::kUnknown, "Odd\"\n\xff", "", {}}};
  round();
  EXPECT_THAT(metrics_.text(), has("guccho_cluster_condition", R"(,condition="Ready")", "0"));
  EXPECT_THAT(metrics_.text(), has("guccho_cluster_condition_reason",
                                   R"(,condition="Ready",status="Unknown",reason="Odd\"\n\\xff")", "1"));
  EXPECT_THAT(metrics_.text(), Not(HasSubstr("AllSlotsServed")));
  EXPECT_THAT(metrics_.text(), Not(HasSubstr("NotKnownYet")));
}

TEST_F(OperatorPage, DropsTheCheckpointWithTheArchive) {
  plan_.checkpoint_age = Millis(1500);
  round();
  EXPECT_THAT(metrics_.text(), has("guccho_cluster_checkpoint_age_seconds", "", "1.5"));
  plan_.checkpoint_age.reset();
  round();
  EXPECT_THAT(metrics_.text(), Not(HasSubstr("checkpoint_age")));
}

TEST_F(OperatorPage, TellsWhyEachPodEnded) {
  plan_.last_ends[{0, 1}] = {.reason = "OOMKilled", .at = UnixMillis(Millis(1'714'558'830'123)), .restarts = 3};
  round();
  const std::string last_end = "guccho_pod_last_end_timestamp_seconds";
  EXPECT_THAT(metrics_.text(), has(last_end, R"(,pod="shop-0-1",reason="OOMKilled")", "1714558830"));
  EXPECT_THAT(metrics_.text(), has(last_end, R"(,pod="shop-0-0",reason="")", "0"));
  EXPECT_THAT(metrics_.text(), has("guccho_pod_restarts_total", R"(,pod="shop-0-1")", "3"));
  EXPECT_THAT(metrics_.text(), has("guccho_pod_restarts_total", R"(,pod="shop-0-0")", "0"));
}

TEST_F(OperatorPage, KeepsTheLastStatusAfterAFailedRound) {
  round();
  metrics_.add_round({"web", "shop"}, {.failed = true}, nullptr);
  EXPECT_THAT(metrics_.text(), has("guccho_operator_last_round_failed", "", "1"));
  EXPECT_THAT(metrics_.text(), has("guccho_operator_rounds_total", R"(,result="failed")", "1"));
  EXPECT_THAT(metrics_.text(), has("guccho_cluster_condition", R"(,condition="Ready")", "1"));
  round();
  EXPECT_THAT(metrics_.text(), has("guccho_operator_last_round_failed", "", "0"));
}

TEST_F(OperatorPage, DropsADeletedCluster) {
  round();
  round("other");
  metrics_.add_round({"web", "shop"}, {}, nullptr);
  EXPECT_THAT(metrics_.text(), Not(HasSubstr("shop")));
  EXPECT_THAT(metrics_.text(), HasSubstr("other"));
}

TEST_F(OperatorPage, OfAStandbyHasNoCluster) {
  round();
  metrics_.set_leading(false);
  metrics_.add_round({"web", "shop"}, {.failed = true, .error = "not leading"}, &spec_);
  EXPECT_THAT(metrics_.text(), HasSubstr("\nguccho_operator_leader 0\n"));
  EXPECT_THAT(metrics_.text(), Not(HasSubstr("shop")));
}

}  // namespace
}  // namespace guccho::ops::app
