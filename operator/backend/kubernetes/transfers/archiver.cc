// The Job of spec.backup.archive. Each restart risks a gap, so only a change of the Job itself replaces it.
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/transfers/archive_rules.h"
#include "operator/backend/kubernetes/transfers/passes.h"
#include "operator/model/print.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr Millis kLastCheckpointTime{15'000};

// A pod on a lost machine never ends, and would keep the name of its Job taken. Two archivers do no harm.
void free_archivers_name(Workshop& shop, const RedisCluster& cluster, const json& job) {
  const Result<UnixMillis> deleted = parse_time(string_at(job, {"metadata", "deletionTimestamp"}));
  if (!deleted || shop.now - *deleted < kLastCheckpointTime) return;
  (void)shop.client.remove(kube::kJobs, archiver_key(cluster), {.uid = object_uid(job), .propagation = "Background"},
                           shop.call);
}

ObjectKey pruning_key(const RedisCluster& cluster) {
  return {cluster.key.namespace_name, transfer_job_name(cluster, "archive-prune")};
}

// Its pod has the only copy of the writes that wait for the store. A new way to the store may be the cure, though.
bool must_outlast_change(Workshop& shop, const RedisCluster& cluster, const json& present, const json& wanted) {
  if (is_being_deleted(present) || !is_outdated_job(present, wanted, false) || !have_same_store(present, wanted))
    return false;
  const JobOutcome outcome = shop.outcome(present);
  return !outcome.running_pod.empty() && is_buffering(cluster.status.transfers.archive.value_or(ArchiveStatus()),
                                                      shop.news_of(cluster.key.namespace_name, outcome));
}

JobOutcome run_archiver(Workshop& shop, const RedisCluster& cluster, const ArchiveSpec& archive, const json& store) {
  const kube::Object present = shop.job(archiver_key(cluster));
  if (present) free_archivers_name(shop, cluster, *present);
  // Without status.live, a new Job may be wrong about TLS.
  if (!may_start_archiver(cluster) || !cluster.status.live) return present ? shop.outcome(*present) : JobOutcome();
  const json wanted = archive_job(cluster, archive, store, shop.options);
  if (present && must_outlast_change(shop, cluster, *present, wanted)) {
    // The store may be full, and the change a shorter retention.
    const json pruning = archive_pruning_job(cluster, archive, store, shop.options);
    const kube::Object earlier = shop.job(pruning_key(cluster));
    if (earlier && is_outdated_job(*earlier, pruning, true)) shop.remove_job(pruning_key(cluster), cluster.uid);
    (void)shop.run(pruning, false);
    return shop.outcome(*present);
  }
  shop.remove_job(pruning_key(cluster), cluster.uid);
  JobOutcome outcome = shop.run(wanted, true);
  // The program exits with 0 when its pod is evicted, which may complete the Job.
  if (outcome.phase == JobOutcome::Phase::kSucceeded) shop.remove_job(archiver_key(cluster), cluster.uid);
  return outcome;
}

}  // namespace

ObjectKey archiver_key(const RedisCluster& cluster) {
  return {cluster.key.namespace_name, transfer_job_name(cluster, "archive")};
}

void keep_archiver(Workshop& shop, const RedisCluster& cluster, TransferNews& news) {
  const std::optional<BackupSpec>& spec = cluster.spec.transfers.backup;
  const std::optional<Hibernation>& hibernation = cluster.status.hibernation;
  // It follows the nodes until they have ended.
  if (!spec || !spec->archive || (hibernation && hibernation->state == Hibernation::State::kStopped)) {
    shop.remove_job(pruning_key(cluster), cluster.uid);
    return shop.remove_job(archiver_key(cluster), cluster.uid);
  }
  const kube::Object store = shop.store({cluster.key.namespace_name, spec->store_name});
  if (!store)
    return news.troubles.push_back(
        {"ArchiveFailing", "StoreMissing", "there is no RedisBackupStore " + spec->store_name});
  const JobOutcome outcome = run_archiver(shop, cluster, *spec->archive, *store);
  const ArchiveStatus status = cluster.status.transfers.archive.value_or(ArchiveStatus());
  // A healthy archive must cost no API calls.
  const JobNews told = is_stale(status, shop.now) ? shop.news_of(cluster.key.namespace_name, outcome) : JobNews();
  if (const auto trouble = archive_trouble(status, outcome, told, shop.now)) news.troubles.push_back(*trouble);
}

}  // namespace guccho::ops::kubernetes
