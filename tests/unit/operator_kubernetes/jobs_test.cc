// The image, the flags and the pod of a Job.
#include "operator/backend/kubernetes/transfers/jobs.h"

#include <gmock/gmock.h>

#include "operator/model/print.h"

namespace guccho::ops::kubernetes {
namespace {

using testing::Contains;
using testing::IsSupersetOf;

class Jobs : public testing::Test {
 protected:
  Jobs() {
    cluster_.status.version = "0.5.0";
    cluster_.status.image = "host:5000/guccho:0.5.0";
  }
  json backup() const { return backup_job(cluster_, store_, backup_, options_); }
  json pod() const { return backup()["spec"]["template"]; }
  static std::vector<std::string> flags_of(json job) {
    return job["spec"]["template"]["spec"]["containers"][0]["args"];
  }

  RedisCluster cluster_{.key = {"web", "shop"}, .uid = "u"};
  JobOptions options_{.image = "host:5000/guccho@sha256:12"};
  json store_ = json::parse(R"({"spec": {"s3": {"bucket": "b"}}})");
  json backup_ = json::parse(R"({"metadata": {"name": "a", "uid": "1"}, "spec": {"series": "daily", "keep": 2}})");
};

TEST_F(Jobs, ABackupRunsTheNodesImageAndNamesTheLastLoss) {
  const json before = backup();
  cluster_.status.transfers.last_loss = UnixMillis();
  EXPECT_EQ(pod()["spec"]["containers"][0]["image"], cluster_.status.image);
  EXPECT_THAT(flags_of(backup()),
              IsSupersetOf({"--cluster-id=u", "--loss=1970-01-01T000000.000Z", "--wait-for-connection"}));
  EXPECT_TRUE(misses_last_loss(before, backup()));
}

TEST_F(Jobs, AReasonToWaitIsAProblemOnlyWhenItHasLasted) {
  const UnixMillis made = parse_time("2026-01-01T00:00:00Z").value();
  const json job = {{"metadata", {{"uid", "j"}, {"creationTimestamp", time_text(made)}}}};
  const json waiting =
      json::parse(R"({"metadata": {"ownerReferences": [{"uid": "j"}]}, "status": {"containerStatuses": [
      {"name": "guccho", "state": {"waiting": {"reason": "CreateContainerConfigError", "message": "no cache"}}}]}})");
  EXPECT_EQ(outcome_of_job(job, {&waiting}, made + std::chrono::seconds(20)).problem, "");
  EXPECT_EQ(outcome_of_job(job, {&waiting}, made + std::chrono::seconds(61)).problem, "no cache");
}

TEST_F(Jobs, TheProvenSettingsGiveTheSameJobAsBeforeAChange) {
  cluster_.status.proven_image = "guccho:0.5.1";
  cluster_.spec.image_pull_secrets = {"old"};
  cluster_.spec.pod_template = R"({"spec": {"nodeSelector": {"pool": "a"}, "priorityClassName": "nodes"}})";
  const json before = backup();
  cluster_.status.transfers.proven_jobs = job_settings_of(cluster_);
  cluster_.status.proven_image = "guccho:next";
  cluster_.spec.image_pull_secrets = {"new"};
  cluster_.spec.image_pull_policy = PullPolicy::kNever;
  cluster_.spec.pod_template = R"({"spec": {"nodeSelector": {"pool": "none"}}})";
  cluster_.spec.transfers.jobs = R"({"image": "misspelt"})";
  EXPECT_EQ(canary_job(cluster_, options_)["spec"]["template"]["spec"]["containers"][0]["image"], "misspelt");
  cluster_ = with_proven_jobs(cluster_);
  EXPECT_EQ(backup(), before);
}

TEST_F(Jobs, AnImageThatNoNodeHasServedWithIsNotUsed) {
  cluster_.spec.image = "mirror/guccho:misspelt";
  cluster_.status.proven_image = "mirror/guccho:0.5.1";
  EXPECT_EQ(job_image(cluster_, options_), "mirror/guccho:0.5.1");
  EXPECT_EQ(job_image({}, options_), options_.image) << "the cluster is gone";
}

TEST_F(Jobs, FieldsBecomeFlags) {
  store_["spec"]["s3"].update({{"addressing", "VirtualHost"}, {"serverSideEncryption", "aws:kms"}, {"kmsKeyID", "k"}});
  backup_["spec"]["keepFor"] = "30d";
  EXPECT_THAT(flags_of(backup()), IsSupersetOf({"--s3-addressing=virtual-host", "--s3-sse=aws:kms",
                                                "--s3-sse-kms-key=k", "--keep-for=30d"}));
  EXPECT_THAT(flags_of(restore_job(cluster_, {.skips_modules = true}, store_, options_)), Contains("--skip-modules"));
  EXPECT_THAT(flags_of(follow_job(cluster_, {.skips_modules = true, .accepted_rewind = "r"}, options_)),
              IsSupersetOf({"--skip-modules", "--accept-rewind=r"}));
}

TEST_F(Jobs, APodWithoutServiceLinksUsesDns) {
  EXPECT_THAT(flags_of(backup()), Contains("--from=redis://[$(SHOP_SERVICE_HOST)]:6379"));
  cluster_.spec.transfers.jobs = R"({"podTemplate": {"spec": {"enableServiceLinks": false}}})";
  EXPECT_THAT(flags_of(backup()), Contains("--from=redis://shop.web.svc:6379"));
}

TEST_F(Jobs, ThePodInheritsButNeverPassesForANode) {
  cluster_.labels = {{"team", "web"}};
  cluster_.spec.pod_template = R"({"metadata": {"labels": {"guccho.io/cluster": "shop"},
      "annotations": {"mesh": "no", "prometheus.io/port": "1"}}, "spec": {"imagePullSecrets": [{"name": "pull"}]}})";
  cluster_.spec.transfers.jobs = R"({"podTemplate": {"metadata": {"labels": {"guccho.io/transfer-for": "other"}},
      "spec": {"priorityClassName": "batch"}}})";
  EXPECT_EQ(pod()["metadata"], json::parse(R"({"annotations": {"mesh": "no"}, "labels": {"team": "web",
      "app.kubernetes.io/name": "guccho", "app.kubernetes.io/component": "transfer", "guccho.io/transfer-for": "shop"}})"));
  EXPECT_EQ(pod()["spec"]["imagePullSecrets"][0]["name"], "pull");
  EXPECT_EQ(pod()["spec"]["priorityClassName"], "batch");
  options_.allow_pod_template = false;
  EXPECT_FALSE(pod()["spec"].contains("priorityClassName"));
  EXPECT_TRUE(has_forbidden_job_template(cluster_, options_));
}

TEST_F(Jobs, ANewLabelDoesNotInterruptAJobThatWorks) {
  const json before = backup();
  cluster_.labels = {{"release", "2"}};
  EXPECT_FALSE(is_outdated_job(before, backup(), true));
  EXPECT_TRUE(is_outdated_job(before, backup(), false));
  cluster_.spec.transfers.jobs = R"({"resources": {}})";
  EXPECT_TRUE(is_outdated_job(before, backup(), true));
}

TEST_F(Jobs, TheArchiverIsReplacedAfterALossButNotForScaling) {
  const auto archiver = [&] { return archive_job(cluster_, {"7d", "6h", 2, 20}, store_, options_); };
  const json before = archiver();
  EXPECT_THAT(flags_of(before), IsSupersetOf({"--follow", "--series=archive.u", "--cluster-id=u", "--keep-for=7d",
                                              "--base-every=6h", "--keep=2", "--hold=20"}));
  cluster_.spec.primaries = 9;
  EXPECT_FALSE(is_outdated_job(before, archiver(), true));
  cluster_.status.transfers.last_loss = UnixMillis();
  EXPECT_TRUE(is_outdated_job(before, archiver(), true));
}

TEST_F(Jobs, WritersEncryptAndOnlyRestoresGetThePrivateKey) {
  store_["spec"].update(json::parse(R"({"compression": "Zstd",
      "encryption": {"recipients": ["age1a", "age1b"], "identitySecretName": "private"}})"));
  const json archiver = archive_job(cluster_, {}, store_, options_);
  for (const json& job : {backup(), archiver})
    EXPECT_THAT(flags_of(job), IsSupersetOf({"--compress", "--encrypt-to=age1a", "--encrypt-to=age1b"}));
  for (const json& job : {backup(), archiver, store_job(cluster_, store_, cluster_.key, "list", {}, options_),
                          removal_job(cluster_, store_, backup_, options_)})
    EXPECT_FALSE(job.dump().contains("private"));
  for (const json& job :
       {restore_job(cluster_, {}, store_, options_), key_restore_job(cluster_, store_, cluster_.key, {}, options_)})
    EXPECT_THAT(flags_of(job), Contains("--identity=/etc/guccho/age/identity"));
}

TEST_F(Jobs, OnlyAnotherWayToTheStoreEndsABufferingArchiver) {
  const json running = archive_job(cluster_, {.keep_for = "7d", .base_every = "24h"}, store_, options_);
  const json longer = archive_job(cluster_, {.keep_for = "14d", .base_every = "24h"}, store_, options_);
  EXPECT_TRUE(is_outdated_job(running, longer, true));
  EXPECT_TRUE(have_same_store(running, longer));
  for (const char* spec : {R"({"volume": {"claimName": "bigger"}})", R"({"s3": {"bucket": "other"}})"})
    EXPECT_FALSE(have_same_store(running, archive_job(cluster_, {}, {{"spec", json::parse(spec)}}, options_))) << spec;
}

TEST_F(Jobs, ARestoreToATimeGetsTheMemoryOfANode) {
  const auto job = [&] { return restore_job(cluster_, {.at = "latest"}, store_, options_); };
  const json::json_pointer limit("/spec/template/spec/containers/0/resources/limits/memory");
  EXPECT_THAT(flags_of(job()), Contains("--at=latest"));
  EXPECT_FALSE(job().contains(limit));
  cluster_.spec.resources.limits.memory = "4Gi";
  EXPECT_EQ(job().value(limit, ""), "4352Mi");
  EXPECT_TRUE(without_default_resources(job()));
  cluster_.spec.transfers.jobs = R"({"resources": {"limits": {"memory": "9Gi"}}})";
  EXPECT_FALSE(without_default_resources(job()));
}

TEST_F(Jobs, ARestoreOfSomeKeysRunsOnceWithItsPatternsAsTyped) {
  json job = key_restore_job(cluster_, store_, {"old", "cart"}, {"--match=$(HOME)*"}, options_);
  EXPECT_THAT(flags_of(job), IsSupersetOf({"--match=$$(HOME)*", "--from=s3://b//old/cart"}));
  EXPECT_EQ(job["spec"]["backoffLimit"], 0);
  EXPECT_EQ(job["spec"]["template"]["spec"]["restartPolicy"], "Never");
  EXPECT_EQ(job["spec"]["template"]["metadata"]["labels"]["velero.io/exclude-from-backup"], "true");
}

}  // namespace
}  // namespace guccho::ops::kubernetes
