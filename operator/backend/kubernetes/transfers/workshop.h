// The means of a pass over backups, restores and imports: copies of the objects, and the calls that run Jobs.
#pragma once

#include <map>

#include "operator/backend/kubernetes/api/reflector.h"
#include "operator/backend/kubernetes/platform.h"
#include "operator/backend/kubernetes/transfers/jobs.h"

namespace guccho::ops::kubernetes {

// One thread at a time.
class Workshop {
 public:
  // `changed` comes from the watches' threads. The client must outlive it.
  Workshop(kube::Client& client, const std::vector<std::string>& namespaces, JobOptions job_options,
           const std::function<void()>& changed);

  void begin_pass(const CallContext& pass_call, UnixMillis pass_time);
  // After an error, an absent object of this namespace means nothing.
  Status fresh(const std::string& namespace_name) const;

  std::vector<kube::Object> backups() const { return backups_.list(); }
  kube::Object store(const ObjectKey& key) const { return stores_.get(key); }
  kube::Object store_of(const json& backup) const;
  kube::Object job(const ObjectKey& key) const { return jobs_.get(key); }

  // Makes the Job if it is missing. With `replaces`, it makes it anew when `wanted` has changed.
  JobOutcome run(const json& wanted, bool replaces);
  JobOutcome outcome(const json& job) const;
  // Only a Job of this owner, or an orphan.
  void remove_job(const ObjectKey& key, const std::string& owner_uid);
  // From the pod's log, which is read every few seconds.
  JobNews news_of(const std::string& namespace_name, const JobOutcome& outcome);

  kube::Client& client;
  CallContext call;
  UnixMillis now{};
  JobOptions options;

 private:
  JobOutcome create(json job);
  // Why the namespace refuses the pod of this Job; empty: it does not. Asks every few seconds.
  const std::string& refusal_of(const json& job);

  Platform platform_{client};
  Status platform_known_;
  std::map<ObjectKey, std::pair<UnixMillis, JobNews>> logs_;
  std::map<std::string, std::pair<UnixMillis, std::string>> refusals_;  // by the uid of a Job
  kube::Reflector backups_;
  kube::Reflector stores_;
  kube::Reflector jobs_;
  kube::Reflector pods_;
};

}  // namespace guccho::ops::kubernetes
