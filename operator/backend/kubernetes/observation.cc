// Reading pods.
#include "operator/backend/kubernetes/observation.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <set>

#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/resizing.h"
#include "operator/backend/kubernetes/successors.h"
#include "operator/backend/kubernetes/volumes.h"
#include "operator/model/print.h"
#include "operator/model/render.h"

namespace guccho::ops::kubernetes {
namespace {

const json kNothing = json::object();

// The part at this path, or an empty object.
const json& part(const json& object, std::initializer_list<const char*> path) {
  const json* at = &object;
  for (const char* key : path) {
    if (!at->is_object()) return kNothing;
    const auto found = at->find(key);
    if (found == at->end()) return kNothing;
    at = &*found;
  }
  return *at;
}

std::string text(const json& object, std::initializer_list<const char*> path) {
  const json& found = part(object, path);
  return found.is_string() ? found.get<std::string>() : std::string();
}

// The status of the node's own container, not of a sidecar.
const json& node_container(const json& pod) {
  const json& statuses = part(pod, {"status", "containerStatuses"});
  if (!statuses.is_array()) return kNothing;
  const auto found =
      std::ranges::find_if(statuses, [](const json& status) { return text(status, {"name"}) == "node"; });
  return found == statuses.end() ? kNothing : *found;
}

const json& condition(const json& object, std::string_view type) {
  const json& conditions = part(object, {"status", "conditions"});
  if (!conditions.is_array()) return kNothing;
  const auto found = std::ranges::find_if(conditions, [&](const json& c) { return text(c, {"type"}) == type; });
  return found == conditions.end() ? kNothing : *found;
}

int restarts_of(const json& pod) {
  const json& count = part(node_container(pod), {"restartCount"});
  return count.is_number() ? count.get<int>() : 0;
}

bool has(const json& container, const char* state) {
  return part(container, {"state"}).contains(state);
}

// How its last process ended; nothing while one runs or none ever did.
const json* termination(const json& container) {
  if (has(container, "terminated")) return &part(container, {"state", "terminated"});
  if (has(container, "waiting") && part(container, {"lastState"}).contains("terminated")) {
    return &part(container, {"lastState", "terminated"});
  }
  return nullptr;
}

std::string words_of(const json& terminated) {
  const json& code = part(terminated, {"exitCode"});
  std::string reason = text(terminated, {"reason"});
  if (reason.empty()) reason = "ended";
  return code.is_number() ? fmt::format("{}, exit status {}", reason, code.get<int>()) : reason;
}

UnixMillis time_at(const json& object, std::initializer_list<const char*> path, UnixMillis otherwise) {
  const auto time = parse_time(text(object, path));
  return time ? *time : otherwise;
}

// Kubernetes says CrashLoopBackOff only for a part of each pause.
bool is_in_crash_loop(const json& container, UnixMillis now) {
  constexpr Millis kRecent = std::chrono::minutes(10);
  if (text(container, {"state", "waiting", "reason"}) == "CrashLoopBackOff") return true;
  return has(container, "terminated") &&
         now - time_at(container, {"lastState", "terminated", "finishedAt"}, now - kRecent) < kRecent;
}

std::set<std::string> taints_of(const json& machine) {
  std::set<std::string> keys;
  const json& taints = part(machine, {"spec", "taints"});
  if (!taints.is_array()) return keys;
  for (const json& taint : taints) {
    if (text(taint, {"effect"}) != "PreferNoSchedule") keys.insert(text(taint, {"key"}));
  }
  return keys;
}

std::string zone_of(const json& machine) {
  return text(machine, {"metadata", "labels", "topology.kubernetes.io/zone"});
}

// Why a pod whose container never ran does not run it.
std::string waiting_for(const json& pod) {
  std::string reason = text(node_container(pod), {"state", "waiting", "reason"});
  if (!reason.empty()) return reason;
  const json& scheduled = condition(pod, "PodScheduled");
  if (text(scheduled, {"status"}) == "False") return text(scheduled, {"reason"});
  return "its container is being made";
}

Life life_of(const json& pod, const json* machine, UnixMillis now) {
  const json& container = node_container(pod);
  // The last word of a machine that is silent by now may be out of date, but for an end.
  if (const json* ended = termination(container)) return Gone{Evidence::kContainerTerminated, words_of(*ended)};
  if (machine) {
    const json& ready = condition(*machine, "Ready");
    if (text(ready, {"status"}) != "True") return UnknownLife{time_at(ready, {"lastTransitionTime"}, now)};
  }
  if (!has(container, "running")) return Pending{waiting_for(pod)};
  if (part(pod, {"metadata"}).contains("deletionTimestamp")) return Terminating{};
  return Running{};
}

// `machine` and `claim` may be null.
std::optional<UnixMillis> stranded_since(const json& pod, const json* machine, const json* claim, UnixMillis now) {
  if (machine) {
    const json& ready = condition(*machine, "Ready");
    if (text(ready, {"status"}) != "True") return time_at(ready, {"lastTransitionTime"}, now);
  }
  const json& scheduled = condition(pod, "PodScheduled");
  if (text(scheduled, {"reason"}) != "Unschedulable" || !claim || was_never_bound(*claim)) return std::nullopt;
  return time_at(scheduled, {"lastTransitionTime"}, now);
}

Endpoints endpoints_of(const json& pod) {
  Endpoints out;
  out.host = text(pod, {"status", "podIP"});
  if (out.host.empty()) return out;
  out.port = kPort;
  out.bus_port = kBusPort;
  out.router_port = kRouterPort;
  const bool v6 = out.host.find(':') != std::string::npos;
  out.admin = fmt::format("{}{}{}:{}", v6 ? "ipv6:[" : "ipv4:", out.host, v6 ? "]" : "", kAdminPort);
  return out;
}

bool has_empty_dir(const json& pod) {
  const json& volumes = part(pod, {"spec", "volumes"});
  return volumes.is_array() && std::ranges::any_of(volumes, [](const json& volume) {
           return text(volume, {"name"}) == "data" && !volume.contains("persistentVolumeClaim");
         });
}

// The deletion of such a StatefulSet leaves its pods.
bool is_being_orphaned(const json& set) {
  const json& finalizers = part(set, {"metadata", "finalizers"});
  return std::find(finalizers.begin(), finalizers.end(), "orphan") != finalizers.end();
}

class Reader {
 public:
  Reader(const RedisCluster& cluster, const Objects& objects, const History& history, UnixMillis now)
      : cluster_(cluster), objects_(objects), history_(history), now_(now) {
    for (const json& pod : objects.pods) by_uid_[text(pod, {"metadata", "uid"})] = &pod;
  }

  World read() {
    World world;
    world.complete = objects_.complete;
    world.at = now_;
    world.has_pods = true;
    std::map<InstanceId, const json*> places;
    for (const json& set : objects_.stateful_sets) {
      const auto shard = number_after(cluster_.key.name, text(set, {"metadata", "name"}));
      if (!shard) continue;
      const json& replicas = part(set, {"spec", "replicas"});
      for (int i = 0; replicas.is_number() && i < replicas.get<int>(); ++i) places[{*shard, i}] = nullptr;
      world.revisions[*shard] = text(set, {"spec", "template", "metadata", "annotations", kRevisionAnnotation});
      if (has_outdated_claim_template(cluster_, set)) world.outdated_claim_templates.insert(*shard);
      if (awake_size_of(set)) world.hibernated_shards.insert(*shard);
      const json& annotations = part(set, {"spec", "template", "metadata", "annotations"});
      restarted_at_[*shard] = text(annotations, {kRestartedAtAnnotation});
    }
    for (const json& pod : objects_.pods) {
      if (const auto place = place_of(text(pod, {"metadata", "name"}))) places[*place] = &pod;
    }
    for (const auto& [place, pod] : places)
      world.instances.push_back(pod ? running(place, *pod) : missing(place, world.revisions[place.shard]));
    for (const Instance& instance : world.instances) {
      if (instance.volume.empty() || instance.has_outdated_volume || !world.growing_volume.empty()) continue;
      world.growing_volume = missing_growth(cluster_, *claim_at(instance.id));
    }
    for (const NodeSummary& node : cluster_.status.nodes) {
      if (const auto evidence = end_of(node)) world.ended.push_back({node.id, node.run, *evidence, is_presumed(node)});
      const json* claim = claim_at(node.instance);
      if (!places.contains(node.instance) && claim && text(*claim, {"metadata", "uid"}) == node.volume)
        world.left_storage.push_back(left_storage_of(*claim, node.instance));
    }
    add_claims(world);
    if (may_move_pod(world)) world.open_machines = open_machines(world);
    world.unready_machines = unready_machines(world);
    return world;
  }

 private:
  static StorageInfo left_storage_of(const json& claim, InstanceId place) {
    const bool goes = part(claim, {"metadata"}).contains("deletionTimestamp");
    return {text(claim, {"metadata", "uid"}), place, goes ? StorageState::kReleasing : StorageState::kPresent};
  }

  void add_claims(World& world) const {
    if (!objects_.claims || (!has_volumes_ && cluster_.spec.persistence.storage.size.empty())) return;
    for (const json& claim : *objects_.claims) {
      const std::string name = text(claim, {"metadata", "name"});
      const auto place = name.starts_with(kClaimPrefix) ? place_of(name.substr(kClaimPrefix.size())) : std::nullopt;
      if (!place) continue;
      const bool is_foreign = is_foreign_claim(cluster_, claim);
      if (is_foreign) world.foreign_claims.insert(*place);
      if (world.find(*place)) continue;
      const bool goes = part(claim, {"metadata"}).contains("deletionTimestamp");
      if (has_volumes_ && !goes && text(claim, {"status", "phase"}) == "Bound") world.unused_claims.push_back(*place);
      // The status lacks a successor that has never answered.
      if (!is_foreign && part(claim, {"metadata", "annotations"}).contains(kSuccessorAnnotation) &&
          !std::ranges::contains(world.left_storage, *place, &StorageInfo::place))
        world.left_storage.push_back(left_storage_of(claim, *place));
    }
  }

  // The list of machines takes long to make in a large Kubernetes.
  bool may_move_pod(const World& world) const {
    const Condition* limited = cluster_.status.condition("PlacementLimited");
    if (limited && limited->status == ConditionStatus::kTrue) return true;
    std::set<std::pair<int, std::string_view>> taken;
    return std::ranges::any_of(world.instances, [&](const Instance& instance) {
      return instance.stranded_since || !taken.emplace(instance.id.shard, instance.host_name).second;
    });
  }

  std::set<std::string> unready_machines(const World& world) const {
    std::set<std::string> names;
    for (const Instance& instance : world.instances) names.insert(instance.host_name);
    for (const NodeSummary& node : cluster_.status.nodes) names.insert(node.machine);
    std::erase_if(names, [&](const std::string& name) {
      const json* host = machine(name);
      return !host || text(condition(*host, "Ready"), {"status"}) == "True" || is_out_of_service(*host);
    });
    return names;
  }

  // Our pods tolerate the taints of the machines that they run on. The scheduler has the last word.
  std::map<std::string, std::string> open_machines(const World& world) const {
    std::map<std::string, std::string> out;
    if (!objects_.machines) return out;
    std::set<std::string> tolerated;
    for (const Instance& instance : world.instances) {
      if (const json* host = machine(instance.host_name)) tolerated.merge(taints_of(*host));
    }
    for (const auto& [name, host] : *objects_.machines) {
      const bool open =
          text(condition(host, "Ready"), {"status"}) == "True" && part(host, {"spec", "unschedulable"}) != true;
      if (open && std::ranges::includes(tolerated, taints_of(host))) out[name] = zone_of(host);
    }
    return out;
  }

  // A reboot can set a pod's count of restarts back. A run that would get an earlier one's name is named by its boot
  // too.
  Incarnation run_in(InstanceId place, const json& pod, const std::string& boot) const {
    Incarnation plain = incarnation_of(pod);
    Incarnation by_boot{fmt::format("{}@{}", plain.value, boot)};
    for (const NodeSummary& node : cluster_.status.nodes) {
      if (node.instance != place || !is_same_container(node.run, plain)) continue;
      return boot.empty() || node.boot.empty() || node.boot == boot ? node.run : by_boot;
    }
    return plain;
  }

  bool is_presumed(const NodeSummary& node) const {
    const std::string uid = run_name(node.run).uid;
    return !by_uid_.contains(uid) && !history_.terminated(uid) && !machine(node.machine);
  }

  std::optional<InstanceId> place_of(const std::string& name) const {
    const size_t dash = name.rfind('-');
    if (dash == name.npos) return std::nullopt;
    const auto shard = number_after(cluster_.key.name, name.substr(0, dash));
    const auto ordinal = number_after(name.substr(0, dash), name);
    if (!shard || !ordinal) return std::nullopt;
    return InstanceId{*shard, *ordinal};
  }

  const json* claim_at(InstanceId place) const {
    if (!objects_.claims) return nullptr;
    const std::string name = fmt::format("{}{}", kClaimPrefix, pod_name(cluster_.key.name, place));
    const auto found =
        std::ranges::find(*objects_.claims, name, [](const json& c) { return text(c, {"metadata", "name"}); });
    return found == objects_.claims->end() ? nullptr : &*found;
  }

  const json* machine(const std::string& name) const {
    if (!objects_.machines) return nullptr;
    const auto found = objects_.machines->find(name);
    return found == objects_.machines->end() ? nullptr : &found->second;
  }

  // Kubernetes deletes a pod a moment after its StatefulSet was deleted or scaled in.
  bool is_disowned(InstanceId place, const json& pod) const {
    const json& owners = part(pod, {"metadata", "ownerReferences"});
    const auto owner = std::find_if(owners.begin(), owners.end(),
                                    [](const json& each) { return text(each, {"kind"}) == "StatefulSet"; });
    if (owner == owners.end()) return false;
    return std::ranges::none_of(objects_.stateful_sets, [&](const json& set) {
      const json& replicas = part(set, {"spec", "replicas"});
      return text(set, {"metadata", "uid"}) == text(*owner, {"uid"}) && replicas.is_number() &&
             place.ordinal < replicas.get<int>() &&
             (!part(set, {"metadata"}).contains("deletionTimestamp") || is_being_orphaned(set));
    });
  }

  bool machine_may_return(InstanceId place) const {
    const json* host = nullptr;
    for (const NodeSummary& node : cluster_.status.nodes) {
      if (node.instance == place) host = machine(node.machine);
    }
    return host != nullptr && !is_out_of_service(*host);
  }

  Instance running(InstanceId place, const json& pod) const {
    Instance out;
    out.id = place;
    out.host_name = text(pod, {"spec", "nodeName"});
    const json* host = machine(out.host_name);
    out.life = life_of(pod, host, now_);
    out.revision = running_revision(pod);
    out.storage = {.id = text(pod, {"metadata", "uid"}), .place = place, .state = StorageState::kPresent, .size = 0};
    out.keeps_files = has_volumes_ && !has_empty_dir(pod);
    out.has_outdated_volume = !out.keeps_files && !cluster_.spec.persistence.storage.size.empty();
    const json* claim = out.keeps_files ? claim_at(place) : nullptr;
    if (claim) {
      out.volume = text(*claim, {"metadata", "uid"});
      out.storage.size = quantity_bytes(storage_asked_by(*claim).size);
      out.has_outdated_volume = is_outdated_claim(cluster_, *claim);
      out.has_deleted_volume = part(*claim, {"metadata"}).contains("deletionTimestamp");
    }
    // The planner must neither ask nor replace a node with another cluster's keys.
    if (claim && !is_starting(cluster_.status) && is_foreign_claim(cluster_, *claim)) {
      out.life = Pending{"its PVC is not this cluster's"};
      out.has_outdated_volume = false;
    } else {
      out.endpoints = endpoints_of(pod);
      out.replacement_asked = text(pod, {"metadata", "annotations", kReplaceAnnotation}) == "true";
      out.stranded_since = stranded_since(pod, host, claim, now_);
    }
    out.is_successor = is_successor(pod);
    out.machine_may_return = out.stranded_since && machine_may_return(place);
    out.ready = text(condition(pod, "Ready"), {"status"}) == "True";
    if (host) {
      out.zone = zone_of(*host);
      out.boot = text(*host, {"status", "nodeInfo", "bootID"});
      out.evicting = part(*host, {"spec", "unschedulable"}) == true;
    }
    const bool is_deleted = part(pod, {"metadata"}).contains("deletionTimestamp");
    out.end_is_ordered = is_deleted || is_disowned(place, pod);
    // Its node gets no signal, so it does not hand its role over by itself.
    out.evicting |= is_deleted && std::holds_alternative<UnknownLife>(out.life);
    out.incarnation = run_in(place, pod, out.boot);
    out.crash_loop = is_in_crash_loop(node_container(pod), now_);
    out.last_end = text(node_container(pod), {"lastState", "terminated", "reason"});
    if (out.last_end == "Unknown" || out.incarnation != incarnation_of(pod)) out.last_end = "MachineRestarted";
    const auto asked = restarted_at_.find(place.shard);
    out.restart_asked = asked != restarted_at_.end() && !asked->second.empty() &&
                        asked->second != text(pod, {"metadata", "annotations", kRestartedAtAnnotation});
    return out;
  }

  // A place of a StatefulSet without its pod: it is being made, or somebody deleted it, whatever its machine does.
  Instance missing(InstanceId place, const std::string& revision) const {
    Instance out;
    out.id = place;
    out.life = Pending{"its pod is not there yet"};
    out.ready = false;
    out.absent = true;
    out.revision = revision;
    for (const NodeSummary& node : cluster_.status.nodes) {
      if (node.instance != place || node.run.value.empty()) continue;
      const auto evidence = end_of(node);
      out.incarnation = node.run;
      out.host_name = node.machine;
      out.life = evidence ? Life(Gone{*evidence, "its pod is gone"}) : Life(UnknownLife{now_});
    }
    return out;
  }

  std::optional<Evidence> end_of(const NodeSummary& node) const {
    const std::optional<Evidence> evidence = end_of_run(node);
    const bool had_no_claim = node.volume.empty() && (!has_volumes_ || replaces_volumes(cluster_.status));
    if (!evidence || evidence == Evidence::kContainerTerminated || had_no_claim) return evidence;
    const json* claim = claim_at(node.instance);
    const bool lost =
        objects_.claims && !node.volume.empty() && (!claim || text(*claim, {"metadata", "uid"}) != node.volume);
    return lost ? Evidence::kStorageDeleted : Evidence::kContainerTerminated;
  }

  // As if it had no claim.
  std::optional<Evidence> end_of_run(const NodeSummary& node) const {
    if (node.run.value.empty()) return std::nullopt;
    // A container's end says nothing about the next one in its pod.
    if (node.ended && *node.ended != Evidence::kContainerTerminated) return node.ended;
    const RunName run = run_name(node.run);
    if (const auto found = by_uid_.find(run.uid); found != by_uid_.end()) {
      const json& pod = *found->second;
      const bool over =
          restarts_of(pod) != run.restarts || termination(node_container(pod)) != nullptr || was_booted_since(node);
      return over ? std::optional(Evidence::kContainerTerminated) : std::nullopt;
    }
    if (!objects_.complete) return std::nullopt;
    // The pod's directories go with it, so that from here on an end is also the end of what it had on disk.
    if (history_.terminated(run.uid)) return Evidence::kStorageDeleted;
    if (!objects_.machines || node.machine.empty()) return std::nullopt;
    const json* host = machine(node.machine);
    if (!host || is_out_of_service(*host)) return Evidence::kMachineDeleted;
    const bool ready = text(condition(*host, "Ready"), {"status"}) == "True";
    if (was_booted_since(node) || (ready && history_.outlived(run.uid, node.machine))) return Evidence::kStorageDeleted;
    return std::nullopt;
  }

  bool was_booted_since(const NodeSummary& node) const {
    const json* host = machine(node.machine);
    const std::string boot = host ? text(*host, {"status", "nodeInfo", "bootID"}) : "";
    return !node.boot.empty() && !boot.empty() && boot != node.boot;
  }

  static bool is_out_of_service(const json& host) {
    const json& taints = part(host, {"spec", "taints"});
    return taints.is_array() && std::ranges::any_of(taints, [](const json& taint) {
             return text(taint, {"key"}) == "node.kubernetes.io/out-of-service";
           });
  }

  const RedisCluster& cluster_;
  const Objects& objects_;
  const History& history_;
  const UnixMillis now_;
  const bool has_volumes_ = objects_.have_volumes();
  std::map<std::string, const json*> by_uid_;
  std::map<int, std::string> restarted_at_;  // by shard: its last `kubectl rollout restart`
};

}  // namespace

bool Objects::have_volumes() const {
  // The pods count too, since a StatefulSet is gone for a moment when its claim template changes.
  return std::ranges::any_of(stateful_sets, [](const json& set) { return !storage_of(set).size.empty(); }) ||
         std::ranges::any_of(pods, mounts_its_claim);
}

std::optional<int> awake_size_of(const json& set) {
  const std::string digits = text(set, {"metadata", "annotations", kAwakeSizeAnnotation});
  if (digits.empty() || part(set, {"spec", "replicas"}) != 0) return std::nullopt;
  int size = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), size);
  return std::clamp(size, 0, int{kSlotCount});
}

Incarnation incarnation_of(const json& pod) {
  return {fmt::format("{}/{}", text(pod, {"metadata", "uid"}), restarts_of(pod))};
}

RunName run_name(const Incarnation& incarnation) {
  const size_t slash = incarnation.value.rfind('/');
  RunName out{incarnation.value.substr(0, slash), 0};
  if (slash == std::string::npos) return out;
  const char* const end = incarnation.value.data() + incarnation.value.size();
  std::from_chars(incarnation.value.data() + slash + 1, end, out.restarts);
  return out;
}

bool is_same_container(const Incarnation& one, const Incarnation& other) {
  const RunName a = run_name(one);
  const RunName b = run_name(other);
  return a.uid == b.uid && a.restarts == b.restarts;
}

World world_of(const RedisCluster& cluster, const Objects& objects, const History& history, UnixMillis now) {
  return Reader(cluster, objects, history, now).read();
}

namespace {

bool is_cordoned(const Objects& objects, const std::string& machine) {
  if (!objects.machines) return false;
  const auto found = objects.machines->find(machine);
  return found != objects.machines->end() && part(found->second, {"spec", "unschedulable"}) == true;
}

// A primary on a machine that is cordoned, while no other machine has its data. Its budget refuses the eviction, and
// whoever drains the machine sees only that.
std::optional<Trouble> blocked_drain(const RedisCluster& cluster, const Objects& objects) {
  for (const NodeSummary& primary : cluster.status.nodes) {
    if (primary.slots.empty() || primary.ended || !is_cordoned(objects, primary.machine)) continue;
    const bool copied = std::ranges::any_of(cluster.status.nodes, [&](const NodeSummary& node) {
      return node.instance.shard == primary.instance.shard && node.role == Role::kReplica && node.in_sync &&
             !node.ended && !is_cordoned(objects, node.machine);
    });
    if (copied) continue;
    return Trouble{
        "DrainBlocked", "OnlyCopy",
        fmt::format("machine {} is cordoned, and pod {} on it has the only copy of shard {}: {}. The pod can "
                    "go once a {} on another machine is in sync: see that one has room",
                    primary.machine, pod_name(cluster.key.name, primary.instance), primary.instance.shard,
                    cluster.spec.disruption_budget ? "its eviction is refused" : "its eviction loses the keys",
                    cluster.spec.replicas_per_primary == 0 ? "successor" : "replica")};
  }
  return std::nullopt;
}

}  // namespace

std::vector<Trouble> troubles_of(const RedisCluster& cluster, const Objects& objects) {
  std::vector<Trouble> out;
  const auto add = [&](const char* type, std::string reason, const json& pod, const std::string& message) {
    if (std::ranges::find(out, type, &Trouble::type) != out.end()) return;  // the first says it
    out.push_back({type, std::move(reason), fmt::format("pod {}: {}", text(pod, {"metadata", "name"}), message)});
  };
  for (const json& pod : objects.pods) {
    const json& waiting = part(node_container(pod), {"state", "waiting"});
    const std::string reason = text(waiting, {"reason"});
    static const std::set<std::string> kImage = {"ErrImagePull", "ImagePullBackOff", "InvalidImageName",
                                                 "ErrImageNeverPull"};
    if (kImage.contains(reason)) add("ImageUnavailable", reason, pod, text(waiting, {"message"}));
    if (reason == "CreateContainerConfigError" || reason == "RunContainerError" || reason == "CreateContainerError") {
      add("PodNotStarted", reason, pod, text(waiting, {"message"}));
    }
    if (const json* ended = termination(node_container(pod)); ended && reason == "CrashLoopBackOff") {
      const bool memory = text(*ended, {"reason"}) == "OOMKilled";
      add("PodCrashing", memory ? "OOMKilled" : "CrashLoopBackOff", pod,
          fmt::format("its node ends again and again ({}). {}", words_of(*ended),
                      memory ? "Raise spec.resources.limits.memory"
                             : fmt::format("Read why: kubectl logs --previous -n {} {}", cluster.key.namespace_name,
                                           text(pod, {"metadata", "name"}))));
    }
    const json& scheduled = condition(pod, "PodScheduled");
    if (text(scheduled, {"status"}) == "False") {
      add("PodUnschedulable", text(scheduled, {"reason"}), pod, text(scheduled, {"message"}));
    }
  }
  if (auto drain = blocked_drain(cluster, objects)) out.push_back(std::move(*drain));
  return out;
}

// ---- History ----

namespace {

constexpr Millis kKept = std::chrono::hours(24);
constexpr Millis kBeyondGrace = std::chrono::minutes(1);

// How long the container of such a pod may take to end.
Millis grace_in(const json& pod_spec) {
  const json& grace = part(pod_spec, {"terminationGracePeriodSeconds"});
  // Kubernetes takes any 64-bit number. One that overflowed would make a running pod look ended.
  constexpr double kLongest = INT32_MAX;
  return std::chrono::seconds(grace.is_number() ? static_cast<int64_t>(std::clamp(grace.get<double>(), 0.0, kLongest))
                                                : 30);
}

}  // namespace

void History::saw_pod(const json& pod) {
  Pod& entry = pods_[text(pod, {"metadata", "uid"})];
  entry.machine = text(pod, {"spec", "nodeName"});
  // A container that only crashed is started again by a machine that does not hear of the pod's deletion. The machine's
  // last word about a pod that it ended is a terminated container and a final phase.
  const std::string phase = text(pod, {"status", "phase"});
  entry.terminated = has(node_container(pod), "terminated") && (phase == "Succeeded" || phase == "Failed");
  entry.grace = grace_in(part(pod, {"spec"}));
}

void History::saw_all(const std::vector<json>& pods, UnixMillis now) {
  std::set<std::string> present;
  for (const json& pod : pods) {
    saw_pod(pod);
    present.insert(text(pod, {"metadata", "uid"}));
  }
  for (auto& [uid, pod] : pods_) {
    if (present.contains(uid)) {
      pod.missing_since.reset();
    } else if (!pod.missing_since) {
      pod.missing_since = now;
    }
  }
  std::erase_if(pods_, [&](const auto& entry) {
    return entry.second.missing_since && now - *entry.second.missing_since > kKept;
  });
}

void History::miss_pods_of(const RedisCluster& cluster, const Objects& objects, UnixMillis now) {
  if (!objects.complete) return;
  // Nobody knows theirs any more: the longest of the cluster's.
  Millis grace{};
  for (const json& pod : objects.pods) grace = std::max(grace, grace_in(part(pod, {"spec"})));
  for (const json& set : objects.stateful_sets) {
    grace = std::max(grace, grace_in(part(set, {"spec", "template", "spec"})));
  }
  for (const NodeSummary& node : cluster.status.nodes) {
    if (node.run.value.empty() || node.machine.empty()) continue;
    const std::string uid = run_name(node.run).uid;
    const bool present =
        std::ranges::any_of(objects.pods, [&](const json& pod) { return text(pod, {"metadata", "uid"}) == uid; });
    if (!present) pods_.try_emplace(uid, Pod{node.machine, /*terminated=*/false, grace, now});
  }
}

void History::saw_machine_lease(const std::string& machine, const std::string& version, UnixMillis now) {
  MachineLease& lease = leases_[machine];
  if (lease.version == version) return;
  lease = {version, now};
}

bool History::terminated(const std::string& uid) const {
  const auto found = pods_.find(uid);
  return found != pods_.end() && found->second.terminated;
}

std::vector<std::string> History::machines_in_question() const {
  std::set<std::string> out;
  for (const auto& [uid, pod] : pods_) {
    if (pod.missing_since && !pod.terminated && !pod.machine.empty() && !outlived(uid, pod.machine)) {
      out.insert(pod.machine);
    }
  }
  return {out.begin(), out.end()};
}

bool History::outlived(const std::string& uid, const std::string& machine) const {
  const auto pod = pods_.find(uid);
  const auto lease = leases_.find(machine);
  if (pod == pods_.end() || !pod->second.missing_since || lease == leases_.end()) return false;
  return lease->second.changed - *pod->second.missing_since > pod->second.grace + kBeyondGrace;
}

}  // namespace guccho::ops::kubernetes
