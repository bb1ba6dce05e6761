// The Secrets that resources name, with passwords or certificates. They lack the operator's labels, so no copy has
// them.
//
// Each is read once, and again after it changed. One watch of all Secrets tells of changes: it keeps nothing, and
// begins when the first Secret is asked for. A watch for each Secret would cost a connection and a thread each.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "operator/backend/kubernetes/api/client.h"
#include "operator/backend/kubernetes/api/reflector.h"

namespace guccho::ops::kubernetes {

class UserSecrets {
 public:
  // No namespaces: all. The client must outlive it. `changed` gets the namespace of a Secret that was asked for, from
  // the thread of a watch.
  UserSecrets(kube::Client& client, std::vector<std::string> namespaces,
              std::function<void(const std::string&)> changed)
      : client_(client), namespaces_(std::move(namespaces)), changed_(std::move(changed)) {}
  ~UserSecrets();

  // Null: there is no such Secret.
  kube::ApiResult<kube::Object> get(const ObjectKey& key, const CallContext& call);
  // Another number when the Secret may have changed. Asks nobody.
  uint64_t stamp(const ObjectKey& key);

 private:
  struct Entry {
    uint64_t stamp = 0;
    std::optional<kube::Object> secret;  // nothing: not read since the stamp
    Instant asked{};
  };
  Entry& entry_of(const ObjectKey& key);  // with the mutex held
  void follow(const std::string& namespace_name, const std::stop_token& stop);
  kube::ApiResult<void> find_version(const std::string& namespace_name, std::string& version,
                                     const std::stop_token& stop);
  kube::ApiResult<void> watch(const std::string& namespace_name, std::string& version, const std::stop_token& stop);
  void outdate(const std::function<bool(const ObjectKey&)>& which);

  kube::Client& client_;
  const std::vector<std::string> namespaces_;
  const std::function<void(const std::string&)> changed_;
  std::mutex mutex_;  // guards what follows
  uint64_t last_stamp_ = 0;
  std::map<ObjectKey, Entry> entries_;           // an entry goes when no cluster asked for it for an hour
  std::map<std::string, std::jthread> watches_;  // by namespace; last, so that they end first
};

}  // namespace guccho::ops::kubernetes
