// From the objects of Kubernetes to the planner's World: who runs where, and which earlier runs certainly ended. Pure.
//
// What counts as the end of a run, since everything else may still serve clients:
//   its container is seen terminated, or its pod runs another container, or its machine was booted since
//   its pod is gone, and the container was last seen terminated
//   its pod is gone, and its machine was booted since, or has no Node object, or the taint "out-of-service"
//   its pod is gone, and its machine is Ready and has renewed its Lease for the pod's grace period and a minute since
// A node's files end with its pod. With a claim they end only when that very claim is gone too.
#pragma once

#include <map>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "node/base/time.h"
#include "operator/model/redis_cluster.h"

namespace guccho::ops::kubernetes {

using nlohmann::json;

// What was seen of pods and of machines' Leases, by the operator's own clock. Only politeness is lost with it: after a
// restart of the operator the last proof takes its time again.
struct Objects;

class History {
 public:
  // A pod as it is, or as it last was when it was deleted.
  void saw_pod(const json& pod);
  // All pods that there are now: who is missing from them is missing since then.
  void saw_all(const std::vector<json>& pods, UnixMillis now);
  // Pods that the status names and that were gone before anybody looked, as when no operator ran: missing from now on.
  void miss_pods_of(const RedisCluster& cluster, const Objects& objects, UnixMillis now);
  void saw_machine_lease(const std::string& machine, const std::string& version, UnixMillis now);

  bool terminated(const std::string& uid) const;
  // Machines whose Lease could prove something.
  std::vector<std::string> machines_in_question() const;
  // True when the machine renewed its Lease for so long after this pod went missing that its container cannot run any
  // more.
  bool outlived(const std::string& uid, const std::string& machine) const;

 private:
  struct Pod {
    std::string machine;
    bool terminated = false;  // its container was seen to have ended
    Millis grace{};
    std::optional<UnixMillis> missing_since;
  };
  struct MachineLease {
    std::string version;
    UnixMillis changed{};
  };
  std::map<std::string, Pod> pods_;  // by uid; those that are missing are kept for a day
  std::map<std::string, MachineLease> leases_;
};

struct Objects {
  bool complete = false;  // every list below is whole
  std::vector<json> stateful_sets;
  std::vector<json> pods;
  std::shared_ptr<const std::map<std::string, json>> machines;  // trimmed Nodes by name; null: no right to read them
  std::optional<std::vector<json>> claims;                      // nothing: not known

  bool have_volumes() const;
};

World world_of(const RedisCluster& cluster, const Objects& objects, const History& history, UnixMillis now);

// The size that this StatefulSet had before it hibernated; nullopt: it is awake.
std::optional<int> awake_size_of(const json& set);

// What in the pods keeps the cluster from being as asked for, for the status: images that cannot be had, no machine
// with room. And what keeps a machine from being drained: a shard's only copy on it.
std::vector<Trouble> troubles_of(const RedisCluster& cluster, const Objects& objects);

// The pod's uid, and how often its container was started before.
struct RunName {
  std::string uid;
  int restarts = 0;
};
Incarnation incarnation_of(const json& pod);
RunName run_name(const Incarnation& incarnation);
// By pod and count of restarts, whatever the boot.
bool is_same_container(const Incarnation& one, const Incarnation& other);

}  // namespace guccho::ops::kubernetes
