// A pass looks only at clusters that use these features, so the others cost nothing.
#include "operator/backend/kubernetes/transfers/transfers.h"

#include "node/base/clock.h"
#include "node/base/encoding.h"
#include "node/base/log.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/transfers/passes.h"
#include "operator/model/releases.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr Millis kPassPeriod{2000};
constexpr Millis kBetweenPasses{100};
constexpr Millis kTransferCall{10'000};

bool uses_jobs(const RedisCluster& cluster) {
  const TransfersStatus& status = cluster.status.transfers;
  return !cluster.spec.transfers.any_field().empty() || status.backup || status.restore || status.follow ||
         !status.proven_jobs.empty();
}

}  // namespace

Transfers::Transfers(kube::Client& client, kube::KubernetesStore& store, Options options)
    : store_(store),
      options_(std::move(options)),
      began_(wall_now()),
      shop_(client, options_.namespaces, options_.jobs, [this] { wake(std::nullopt); }),
      subscription_(store.watch([this](const ObjectKey& key) { wake(key); })),
      thread_(std::bind_front(&Transfers::run, this)) {}

TransferNews Transfers::news_of(const RedisCluster& cluster) const {
  const std::lock_guard lock(mutex_);
  const auto found = news_.find(cluster.key);
  return found != news_.end() && found->second.first == cluster.uid ? found->second.second : TransferNews();
}

void Transfers::admit(const RedisCluster& cluster) {
  std::unique_lock lock(mutex_);
  const bool is_new = std::exchange(admitted_[cluster.key], cluster.uid) != cluster.uid;
  lock.unlock();
  if (is_new) wake(cluster.key);
}

// The RedisBackups of a cluster that is gone need no admission.
bool Transfers::is_admitted(const ObjectKey& key, const RedisCluster* cluster) {
  const std::lock_guard lock(mutex_);
  if (cluster == nullptr) {
    admitted_.erase(key);
    return true;
  }
  const auto found = admitted_.find(key);
  return found != admitted_.end() && found->second == cluster->uid && !is_left_untouched(cluster->status);
}

void Transfers::wake(const std::optional<ObjectKey>& cluster) {
  const std::lock_guard lock(mutex_);
  if (cluster) clusters_.insert(*cluster);
  is_woken_ = true;
  woken_.notify_one();
}

void Transfers::run(const std::stop_token& stop) {
  std::unique_lock lock(mutex_);
  while (!stop.stop_requested()) {
    is_woken_ = false;
    lock.unlock();
    const bool leads = options_.leads();
    if (leads) pass(stop);
    lock.lock();
    if (!leads) {
      news_.clear();
      admitted_.clear();
    }
    woken_.wait_for(lock, stop, kBetweenPasses, [] { return false; });
    woken_.wait_for(lock, stop, kPassPeriod, [this] { return is_woken_; });
  }
}

void Transfers::pass(const std::stop_token& stop) {
  shop_.begin_pass({kTransferCall, stop}, wall_now());
  std::map<ObjectKey, std::vector<kube::Object>> work;
  {
    const std::lock_guard lock(mutex_);
    for (const ObjectKey& key : std::exchange(clusters_, {})) work.try_emplace(key);
  }
  // Judged before the backups are read, so that a list which arrives in between is not taken for an empty one.
  std::map<std::string, Status> namespaces;
  for (const auto& [key, backups] : work) namespaces.emplace(key.namespace_name, shop_.fresh(key.namespace_name));
  for (const kube::Object& backup : shop_.backups()) {
    work[{kube::key_of(*backup).namespace_name, string_at(*backup, {"spec", "clusterName"})}].push_back(backup);
  }
  for (const auto& [key, backups] : work) {
    const auto judged = namespaces.find(key.namespace_name);
    const Status fresh = !options_.leads()            ? fail("this operator no longer leads")
                         : judged != namespaces.end() ? judged->second
                                                      : shop_.fresh(key.namespace_name);
    try {
      keep_cluster(key, backups, fresh);
    } catch (const std::exception& thrown) {
      log::warning("{}: its backups cannot be kept: {}", key.str(), printable(thrown.what()));
    }
  }
}

void Transfers::keep_cluster(const ObjectKey& key, const std::vector<kube::Object>& backups, const Status& fresh) {
  const bool is_fresh = fresh.has_value();
  const Result<std::optional<RedisCluster>> found = store_.get(key, shop_.call);
  const RedisCluster* asked = found && *found && !(*found)->deleting ? &**found : nullptr;
  if (found && !is_admitted(key, asked)) return;
  const RedisCluster proven = asked != nullptr ? with_proven_jobs(*asked) : RedisCluster();
  const RedisCluster* cluster = asked != nullptr ? &proven : nullptr;
  const bool has_work = cluster != nullptr && (uses_jobs(*cluster) || shop_.job(archiver_key(*cluster)));
  TransferNews news;
  if (found && is_fresh) keep_backups(shop_, backups, cluster);
  if (cluster != nullptr && has_forbidden_job_template(*asked, options_.jobs)) {
    news.troubles.push_back({"PodTemplateInvalid", "NotAllowed",
                             "spec.jobs.podTemplate.spec is left out: this operator allows only labels and "
                             "annotations. Remove the field, or "
                             "have the operator installed with the chart value allowPodTemplate=true"});
  }
  if (cluster != nullptr && is_fresh) {
    keep_job_canary(shop_, *asked, news);
    keep_schedules(shop_, *cluster, backups, news);
    keep_archiver(shop_, *cluster, news);
    if (!cluster->spec.paused) keep_intake(shop_, *cluster, news);
  } else if (has_work && !is_fresh && wall_now() - began_ > kTransferCall) {
    const TransfersSpec& spec = cluster->spec.transfers;
    const char* type = cluster->status.transfers.is_restoring() ? "RestoreFailing"
                       : spec.follow                            ? "FollowFailing"
                                                                : "BackupFailing";
    news.troubles.push_back(
        {type, "NotWatched", printable(fresh.error().text + ". Apply the CRDs and the rights of this release")});
  }
  std::unique_lock lock(mutex_);
  if (!found || has_work || !backups.empty()) clusters_.insert(key);
  const auto known = news_.find(key);
  const bool is_new = news != (known != news_.end() ? known->second.second : TransferNews());
  news_.erase(key);
  if (cluster != nullptr && news != TransferNews()) news_[key] = {cluster->uid, std::move(news)};
  lock.unlock();
  if (is_new) store_.touch(key);
}

}  // namespace guccho::ops::kubernetes
