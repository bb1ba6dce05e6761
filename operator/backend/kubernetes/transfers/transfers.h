// Runs the Jobs of all backups, restores and imports, on a thread of its own. A slow one so delays no failover.
//
// A RedisCluster's status has one writer, the engine. This class reads that status, and leaves its own news for the
// engine's next round.
#pragma once

#include <condition_variable>
#include <set>

#include "operator/backend/kubernetes/api/store.h"
#include "operator/backend/kubernetes/transfers/workshop.h"

namespace guccho::ops::kubernetes {

class Transfers {
 public:
  struct Options {
    std::vector<std::string> namespaces;
    JobOptions jobs;
    std::function<bool()> leads;
  };
  // The client and the store must outlive it.
  Transfers(kube::Client& client, kube::KubernetesStore& store, Options options);

  // Any thread.
  TransferNews news_of(const RedisCluster& cluster) const;
  // Any thread. A cluster's Jobs and RedisBackups stay untouched until the engine has seen that its release is not too
  // old.
  void admit(const RedisCluster& cluster);

 private:
  bool is_admitted(const ObjectKey& key, const RedisCluster* cluster);
  void wake(const std::optional<ObjectKey>& cluster);
  void run(const std::stop_token& stop);
  void pass(const std::stop_token& stop);
  void keep_cluster(const ObjectKey& key, const std::vector<kube::Object>& backups, const Status& fresh);

  kube::KubernetesStore& store_;
  const Options options_;
  const UnixMillis began_;    // the first lists take a moment
  mutable std::mutex mutex_;  // guards the next four
  bool is_woken_ = false;
  std::set<ObjectKey> clusters_;                                    // that may have something to do
  std::map<ObjectKey, std::pair<std::string, TransferNews>> news_;  // with the cluster's uid
  std::map<ObjectKey, std::string> admitted_;                       // the uid of each cluster
  std::condition_variable_any woken_;
  Workshop shop_;
  const std::unique_ptr<Subscription> subscription_;
  std::jthread thread_;  // last: it ends first
};

}  // namespace guccho::ops::kubernetes
