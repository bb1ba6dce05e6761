// Looking at pods, and acts on StatefulSets.
#include "operator/backend/kubernetes/kubernetes_backend.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "operator/backend/kubernetes/belongings.h"
#include "operator/backend/kubernetes/encoding.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/rendering.h"
#include "operator/backend/kubernetes/template_check.h"
#include "operator/backend/kubernetes/volumes.h"
#include "operator/model/render.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr Millis kEventTimeout{1000};

int size_of(const json& set) {
  return set.at("spec").value("replicas", 1);
}

std::string revision_in(const json& set) {
  const json metadata = set.at("spec").at("template").value("metadata", json::object());
  return metadata.value("annotations", json::object()).value(kRevisionAnnotation, "");
}

uint64_t term_in(const json& set) {
  const std::string text = set.at("metadata").value("annotations", json::object()).value(kTermAnnotation, "");
  uint64_t term = 0;
  std::from_chars(text.data(), text.data() + text.size(), term);
  return term;
}

std::vector<Trouble> troubles_of_spec(const RedisClusterSpec& spec) {
  std::vector<Trouble> out;
  if (spec.resources.limits.memory.empty() && !spec.config.contains("maxmemory")) {
    out.push_back({"NoMemoryLimit", "NoLimit",
                   "spec.resources.limits.memory is not set: nothing bounds the keys, and a machine that runs out of memory "
                   "ends these pods first"});
  }
  // A request that is not set is the limit.
  if (spec.resources.requests.cpu.empty() && spec.resources.limits.cpu.empty()) {
    out.push_back({"NoCpuRequest", "NoRequest",
                   "spec.resources.requests.cpu is not set: on a busy machine other pods run first, and clients of these "
                   "wait"});
  }
  return out;
}

}  // namespace

KubernetesBackend::KubernetesBackend(kube::Client& client, kube::KubernetesStore& store,
                                     const std::vector<std::string>& namespaces)
    : client_(client), store_(store), copies_(client, namespaces, [&store](const ObjectKey& key) { store.touch(key); }) {}

KubernetesBackend::Basis KubernetesBackend::basis_of(const ObjectKey& cluster) {
  const std::lock_guard lock(mutex_);
  return bases_[cluster];
}

void KubernetesBackend::change_basis(const ObjectKey& cluster, const std::function<void(Basis&)>& change) {
  const std::lock_guard lock(mutex_);
  change(bases_[cluster]);
}

Result<World> KubernetesBackend::observe(const RedisCluster& cluster, const CallContext&) {
  if (auto ok = copies_.fresh(); !ok) return std::unexpected(ok.error());
  const Objects objects = copies_.objects(cluster);
  if (objects.have_volumes() && !objects.claims) {
    const Status fresh = copies_.claims_are_fresh();
    return fail(fresh ? "the claims were not listed yet" : fresh.error().text);
  }
  const History history = copies_.history(cluster, objects);
  World world = world_of(cluster, objects, history, wall_clock());
  world.credentials = Belongings::credentials(copies_, cluster);
  change_basis(cluster.key, [&](Basis& basis) {
    basis.shards.clear();
    for (const kube::Object& set : copies_.stateful_sets(cluster)) {
      if (const auto shard = number_after(cluster.key.name, kube::key_of(*set).name)) basis.shards[*shard] = set;
    }
    basis.places.clear();
    for (const Instance& instance : world.instances) basis.places[instance.id] = instance.incarnation;
    world.troubles = basis.troubles;
    if (!basis.refusal.empty() && basis.refused_revision == revision_of(cluster)) {
      world.troubles.push_back({"PodTemplateInvalid", "PodsRefused", basis.refusal});
    }
  });
  for (const auto& more :
       {troubles_of_spec(cluster.spec), troubles_of_storage(cluster.spec.persistence, objects.stateful_sets),
        troubles_of(cluster, objects)}) {
    world.troubles.insert(world.troubles.end(), more.begin(), more.end());
  }
  return world;
}

// Each StatefulSet then has a version that no earlier operator has seen, so that its acts are conflicts.
Answer KubernetesBackend::accept_term(const RedisCluster& cluster, FencingTerm term, const CallContext& call) {
  change_basis(cluster.key, [&](Basis& basis) { basis.term = term; });
  for (const kube::Object& set : copies_.stateful_sets(cluster)) {
    const uint64_t seen = term_in(*set);
    if (seen > term.value) return Answer::fenced(fmt::format("StatefulSet {} was led by term {}", kube::key_of(*set).name, seen));
    if (seen == term.value) continue;
    const json change = {{"metadata",
                          {{"resourceVersion", kube::version_of(*set)},
                           {"annotations", {{kTermAnnotation, std::to_string(term.value)}}}}}};
    if (auto done = client_.patch(kube::kStatefulSets, kube::key_of(*set), change, call); !done) {
      return kube::answer_of(done.error());
    }
  }
  return Answer::accepted();
}

Answer KubernetesBackend::maintain(const RedisCluster& cluster, const CallContext& call) {
  if (auto ok = copies_.fresh(); !ok) return Answer::unanswered(ok.error().text);
  Belongings belongings(client_, copies_, cluster, call);
  const Answer answer = belongings.maintain();
  change_basis(cluster.key, [&](Basis& basis) {
    basis.troubles = belongings.troubles();
    basis.kept = belongings.kept();
  });
  return answer;
}

Answer KubernetesBackend::ensure_shard(const RedisCluster& cluster, int shard, int size, const std::string& revision,
                                       const CallContext& call) {
  const Basis basis = basis_of(cluster.key);
  if (const std::string missing = Belongings::missing(copies_, basis.kept, cluster); !missing.empty()) {
    return Answer::conflict(missing);
  }
  const auto found = basis.shards.find(shard);
  if (found != basis.shards.end()) {
    const json& present = *found->second;
    if (size < size_of(present)) {
      return Answer::refused(fmt::format("shard {} has {} places", shard, size_of(present)));
    }
    if (revision_in(present) == revision) {
      if (size == size_of(present)) return Answer::accepted();
      json changed = present;
      changed["spec"]["replicas"] = size;
      return replace(cluster.key, shard, std::move(changed), call);
    }
  }
  // The configuration first: a pod that does not find it does not start.
  const json config = as_stored(config_secret(cluster, revision));
  auto stored = client_.create_or_get(kube::kSecrets, config, call);
  if (!stored) return kube::answer_of(stored.error());
  if (!owned_by(stored->object, cluster)) {
    return Answer::refused(fmt::format("Secret {} does not belong to this RedisCluster", kube::key_of(config).name));
  }
  RedisCluster as_made = cluster;
  if (!basis.shards.empty()) {
    const json& model = *(found != basis.shards.end() ? found : basis.shards.begin())->second;
    as_made.spec.persistence.storage = storage_in_force(cluster.spec.persistence.storage, model);
  }
  json wanted = stateful_set(as_made, shard, size, revision);
  wanted["metadata"]["annotations"][kTermAnnotation] = std::to_string(basis.term.value);
  if (const Answer checked = check_pods(cluster.key, wanted, revision, call); !checked.ok()) return checked;
  if (found != basis.shards.end()) {
    json changed = *found->second;
    changed["spec"]["replicas"] = size;
    changed["spec"]["template"] = wanted["spec"]["template"];
    return replace(cluster.key, shard, std::move(changed), call);
  }
  auto made = client_.create(kube::kStatefulSets, std::move(wanted), call);
  if (!made) return kube::answer_of(made.error());
  change_basis(cluster.key, [&](Basis& now) { now.shards[shard] = kube::object_of(std::move(*made)); });
  return Answer::accepted();
}

Answer KubernetesBackend::check_pods(const ObjectKey& cluster, const json& wanted, const std::string& revision,
                                     const CallContext& call) {
  const auto refusal = refusal_of_pods(client_, wanted, call);
  change_basis(cluster, [&](Basis& basis) {
    basis.refused_revision = revision;
    basis.refusal = refusal.value_or("");
  });
  return refusal ? Answer::refused(*refusal) : Answer::accepted();
}

Answer KubernetesBackend::replace(const ObjectKey& cluster, int shard, json changed, const CallContext& call) {
  auto done = client_.replace(kube::kStatefulSets, std::move(changed), call);
  if (!done) return kube::answer_of(done.error());
  change_basis(cluster, [&](Basis& basis) { basis.shards[shard] = kube::object_of(std::move(*done)); });
  return Answer::accepted();
}

Answer KubernetesBackend::restart(const ObjectKey& cluster, InstanceId id, const Incarnation& incarnation,
                                  const CallContext& call) {
  const ObjectKey key{cluster.namespace_name, pod_name(cluster.name, id)};
  const kube::Object pod = copies_.pods().get(key);
  if (!pod || incarnation_of(*pod) != incarnation) {
    return Answer::conflict(fmt::format("another run is in {}", id.str()));
  }
  const auto removed = client_.remove(kube::kPods, key, {.uid = run_name(incarnation).uid}, call);
  return removed ? Answer::accepted() : kube::answer_of(removed.error());
}

Answer KubernetesBackend::remove_highest(const ObjectKey& cluster, InstanceId highest, const Incarnation& incarnation,
                                         const CallContext& call) {
  const Basis basis = basis_of(cluster);
  const auto found = basis.shards.find(highest.shard);
  if (found == basis.shards.end() || highest.ordinal >= size_of(*found->second)) return Answer::accepted();
  if (highest.ordinal != size_of(*found->second) - 1) return Answer::refused("not the highest of its shard");
  const auto place = basis.places.find(highest);
  if (place == basis.places.end() || place->second != incarnation) {
    return Answer::conflict(fmt::format("another run is in {}", highest.str()));
  }
  json changed = *found->second;
  changed["spec"]["replicas"] = highest.ordinal;
  return replace(cluster, highest.shard, std::move(changed), call);
}

Answer KubernetesBackend::remove_shard(const ObjectKey& cluster, int shard, const CallContext& call) {
  const Basis basis = basis_of(cluster);
  if (!basis.shards.empty() && basis.shards.rbegin()->first > shard) return Answer::refused("not the highest shard");
  const auto found = basis.shards.find(shard);
  if (found == basis.shards.end()) return Answer::accepted();
  const json& set = *found->second;
  const auto removed = client_.remove(
      kube::kStatefulSets, kube::key_of(set),
      {.uid = set.at("metadata").value("uid", ""), .version = kube::version_of(set), .propagation = "Background"}, call);
  if (!removed && removed.error().kind != kube::Failure::kNotFound) return kube::answer_of(removed.error());
  change_basis(cluster, [&](Basis& now) { now.shards.erase(shard); });
  return Answer::accepted();
}

Answer KubernetesBackend::release_storage(const ObjectKey& cluster, const std::string& storage_id, const std::string&,
                                          const CallContext& call) {
  for (const json& claim : copies_.claims(cluster)) {
    if (claim.at("metadata").at("uid") != storage_id) continue;
    // Not by our copy: the place may be wanted again, and Kubernetes would delete the claim at its pod's next end.
    const ObjectKey key = kube::key_of(claim);
    const auto pod = client_.get(kube::kPods, {key.namespace_name, key.name.substr(kClaimPrefix.size())}, call);
    if (pod) return Answer::conflict("a pod uses it");
    if (pod.error().kind != kube::Failure::kNotFound) return kube::answer_of(pod.error());
    const auto removed = client_.remove(kube::kClaims, key, {.uid = storage_id}, call);
    if (!removed && removed.error().kind != kube::Failure::kNotFound) return kube::answer_of(removed.error());
  }
  for (const kube::Object& pod : copies_.pods().list()) {
    if (run_name(incarnation_of(*pod)).uid == storage_id) return Answer::refused("a pod uses it");
  }
  return Answer::accepted();
}

Answer KubernetesBackend::grow_storage(const ObjectKey&, int, uint64_t, const CallContext&) {
  return Answer::refused("volumes grow with spec.persistence.storage.size");
}

Answer KubernetesBackend::set_roles(const ObjectKey& cluster, const std::map<InstanceId, Role>& roles,
                                    const CallContext& call) {
  for (const auto& [place, role] : roles) {
    const ObjectKey key{cluster.namespace_name, pod_name(cluster.name, place)};
    const kube::Object pod = copies_.pods().get(key);
    if (!pod) continue;
    const json labels = pod->at("metadata").value("labels", json::object());
    if (labels.value(kRoleLabel, "") == to_string(role)) continue;
    const json change = {{"metadata", {{"uid", pod->at("metadata").at("uid")}, {"labels", {{kRoleLabel, to_string(role)}}}}}};
    const auto done = client_.patch(kube::kPods, key, change, call);
    if (!done && done.error().kind != kube::Failure::kNotFound) return kube::answer_of(done.error());
  }
  return Answer::accepted();
}

void KubernetesBackend::emit(const ObjectKey& cluster, const Event& event) {
  const kube::Object about = store_.object(cluster);
  // An event that cannot be stored is lost: the operator's log has it, and the conditions say the same.
  if (about) (void)client_.create_event(*about, event, {kEventTimeout, {}});
}

}  // namespace guccho::ops::kubernetes
