// Looking at pods, and acts on StatefulSets.
#include "operator/backend/kubernetes/kubernetes_backend.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/clock.h"
#include "node/base/crc.h"
#include "operator/backend/kubernetes/foreign_selectors.h"
#include "operator/backend/kubernetes/hibernation.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/persistence_record.h"
#include "operator/backend/kubernetes/pods.h"
#include "operator/backend/kubernetes/rendering.h"
#include "operator/backend/kubernetes/resizer.h"
#include "operator/backend/kubernetes/resizing.h"
#include "operator/backend/kubernetes/role_labels.h"
#include "operator/backend/kubernetes/settings_sources.h"
#include "operator/backend/kubernetes/successors.h"
#include "operator/backend/kubernetes/template_check.h"
#include "operator/backend/kubernetes/upkeep/access.h"
#include "operator/backend/kubernetes/upkeep/credentials.h"
#include "operator/backend/kubernetes/upkeep/protection.h"
#include "operator/backend/kubernetes/upkeep/revisions.h"
#include "operator/backend/kubernetes/upkeep/shard_pods.h"
#include "operator/backend/kubernetes/upkeep/stateful_sets.h"
#include "operator/backend/kubernetes/upkeep/successor_pods.h"
#include "operator/backend/kubernetes/volumes.h"
#include "operator/model/refused_field.h"
#include "operator/model/render.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr Millis kEventTimeout{1000};
// Certificates and old configurations are due by the clock.
constexpr Millis kLongestWithoutPass = std::chrono::minutes(10);
// The engine repeats a refused step sooner. After this time it no longer wants the step.
constexpr Millis kRefusalShown = std::chrono::minutes(2);
constexpr Millis kDeletedClusterKept = std::chrono::minutes(10);

// All that the result of a pass depends on, apart from the time and from objects that are in no copy.
struct PassInputs {
  RedisClusterSpec spec;
  std::map<std::string, std::string> labels;
  std::map<std::string, std::string> annotations;
  std::optional<VolumeChange> volumes;
  std::optional<PersistenceInForce> persistence;
  std::vector<Replacement> replacements;
  std::string revision;
  uint64_t nodes = 0;
  uint64_t objects = 0;
  uint64_t user_secret = 0;
  uint64_t settings = 0;
  friend bool operator==(const PassInputs&, const PassInputs&) = default;
};

uint64_t checksum_of_nodes(const RedisClusterStatus& status) {
  uint64_t sum = 0;
  for (const NodeSummary& node : status.nodes) sum = crc64(crc64(sum, node.id.view()), node.volume);
  return sum;
}

// For a pass that gave up on its way.
Answer failure_of(const Upkeep& upkeep) {
  if (!upkeep.answer().ok()) return upkeep.answer();
  if (!upkeep.troubles().empty()) return Answer::refused(upkeep.troubles().front().message);
  return Answer::conflict("an object changed meanwhile");
}

Answer another_run_in(const ObjectKey& cluster, InstanceId place) {
  return Answer::conflict(fmt::format("another run is in pod {}", pod_name(cluster.name, place)));
}

std::unexpected<Error> unlisted_claims(const Copies& copies, const ObjectKey& cluster) {
  const Status fresh = copies.claims_are_fresh(cluster);
  return fail(fresh ? "the claims were not listed yet" : fresh.error().text);
}

Answer no_set_for(int shard) {
  return Answer::conflict(fmt::format("shard {} has no StatefulSet", shard));
}

// A LimitRange, a podTemplate or a webhook may give the nodes what spec.resources lacks.
bool all_nodes_have(const std::vector<json>& pods, const char* part, const char* resource) {
  const auto has_it = [&](const json& container) {
    return string_at(container, {"name"}) == "node" && member_at(container, {"resources", part}).contains(resource);
  };
  return !pods.empty() && std::ranges::all_of(pods, [&](const json& pod) {
    const json& containers = member_at(pod, {"spec", "containers"});
    return std::any_of(containers.begin(), containers.end(), has_it);
  });
}

std::vector<Trouble> troubles_of_spec(const RedisCluster& cluster, const std::vector<json>& pods) {
  const RedisClusterSpec& spec = cluster.spec;
  std::vector<Trouble> out;
  if (auto invalid = invalid_metadata(spec)) out.push_back(std::move(*invalid));
  if (const auto names = overridden_directives(cluster); !names.empty()) {
    out.push_back({"ConfigIgnored", "Overridden",
                   fmt::format("spec.config: the operator sets {} itself", fmt::join(names, ", "))});
  }
  if (spec.resources.limits.memory.empty() && !spec.config.contains("maxmemory") &&
      !all_nodes_have(pods, "limits", "memory")) {
    out.push_back(
        {"NoMemoryLimit", "NoLimit",
         "spec.resources.limits.memory is not set: nothing bounds the keys, and a machine that runs out of memory "
         "ends these pods first"});
  }
  // A request that is not set is the limit.
  if (spec.resources.requests.cpu.empty() && spec.resources.limits.cpu.empty() &&
      !all_nodes_have(pods, "requests", "cpu")) {
    out.push_back(
        {"NoCpuRequest", "NoRequest",
         "spec.resources.requests.cpu is not set: on a busy machine other pods run first, and clients of these "
         "wait"});
  }
  return out;
}

}  // namespace

struct KubernetesBackend::Basis {
  struct Refusal {
    Trouble trouble;
    Instant at;
  };

  std::string uid;
  Instant used{};  // guarded by the backend's mutex

  // Of the last look: a change since then makes an act a Conflict.
  std::map<int, kube::Object> shards;
  std::map<InstanceId, Incarnation> places;

  // For this revision of the spec.
  std::string revision;
  std::string field_refusal;
  std::optional<ConfigProblem> config_problem;
  std::map<int, Refusal> refusals;  // by shard
  Resizer resizer;

  std::map<int, Trouble> refused_successors;  // by shard

  kube::Object authority;  // the Secret that the credentials were read from
  std::shared_ptr<const AdminCredentials> credentials;

  // Of the last pass.
  UpkeepMemory memory;
  PassInputs inputs;
  Instant next_pass{};
  Answer answer;
  std::vector<Trouble> troubles;
  std::vector<Trouble> unstored;  // why the last record could not be stored

  void judge(const RedisCluster& cluster) {
    std::string present = revision_of(cluster);
    std::string field = refused_field(cluster);
    if (present == revision && field == field_refusal) return;
    revision = std::move(present);
    field_refusal = std::move(field);
    config_problem = kubernetes::config_problem(cluster);
    refusals.clear();
    resizer = {};
  }

  kube::Object set_of(int shard) const { return shards.contains(shard) ? shards.at(shard) : nullptr; }

  Answer refuse(int shard, Trouble trouble) {
    refusals[shard] = {std::move(trouble), monotonic_now()};
    return Answer::refused(refusals[shard].trouble.message);
  }

  // The last ones stay while their Secret is made again.
  void read_credentials(const RedisCluster& cluster, const ClusterObjects& objects) {
    const kube::Object found = find_named(objects.secrets, authority_secret(cluster));
    if (!found || found == authority || ownership_of(*found, cluster) != Ownership::kOurs) return;
    authority = found;
    credentials = credentials_in(*found);
  }

  std::vector<Trouble> all_troubles(const RedisCluster& cluster, const ClusterObjects& objects,
                                    const KubernetesOptions& options) {
    std::vector<Trouble> out = troubles;
    out.insert(out.end(), unstored.begin(), unstored.end());
    if (auto refusal = refusal_of_source(cluster, config_problem, objects, options)) out.push_back(*refusal);
    if (auto suspected = suspected_config(cluster, config_problem, objects)) out.push_back(*suspected);
    std::erase_if(refusals, [](const auto& refusal) { return monotonic_now() - refusal.second.at > kRefusalShown; });
    for (const auto& [shard, refusal] : refusals) out.push_back(refusal.trouble);
    std::erase_if(refused_successors, [&](const auto& refused) {
      return replacement_in(cluster.status.replacements, refused.first) == nullptr;
    });
    for (const auto& [shard, trouble] : refused_successors) out.push_back(trouble);
    return out;
  }
};

KubernetesBackend::KubernetesBackend(kube::Client& client, kube::KubernetesStore& store,
                                     const std::vector<std::string>& namespaces, const KubernetesOptions& options)
    : client_(client),
      store_(store),
      options_(options),
      copies_(client, namespaces, [&store](const ObjectKey& key) { store.touch(key); }),
      user_secrets_(client, namespaces, [&store](const std::string& namespace_name) {
        for (const ObjectKey& key : store.list({}).value_or(std::vector<ObjectKey>())) {
          if (key.namespace_name == namespace_name) store.touch(key);
        }
      }) {}

std::shared_ptr<KubernetesBackend::Basis> KubernetesBackend::basis_of(const ObjectKey& cluster) {
  const Instant now = monotonic_now();
  const std::lock_guard lock(mutex_);
  if (!bases_.contains(cluster)) {
    std::erase_if(bases_, [&](const auto& entry) {
      return now - entry.second->used > kDeletedClusterKept && !store_.object(entry.first);
    });
    bases_[cluster] = std::make_shared<Basis>();
  }
  bases_[cluster]->used = now;
  return bases_[cluster];
}

std::shared_ptr<KubernetesBackend::Basis> KubernetesBackend::basis_of(const RedisCluster& cluster) {
  std::shared_ptr<Basis> basis = basis_of(cluster.key);
  if (basis->uid != cluster.uid) {
    const std::lock_guard lock(mutex_);
    *basis = {.uid = cluster.uid, .used = basis->used, .memory = {.term = basis->memory.term}};
  }
  basis->judge(cluster);
  return basis;
}

Status KubernetesBackend::choose_persistence(RedisCluster& cluster) {
  PersistenceFacts facts{.before = cluster.status.persistence, .memory_limit = memory_limit_of(cluster.spec)};
  if (!facts.before) {
    if (Status fresh = copies_.fresh(cluster.key); !fresh) return fresh;
    const ClusterObjects objects = objects_of(copies_, cluster);
    facts.before = earlier_persistence(cluster, objects);
    if (!facts.before) facts.retained_volume = largest_bound_claim(objects);
    const PersistenceSpec& spec = cluster.spec.persistence;
    if (!facts.before && !objects.claims_known && (spec.lacks_mode || spec.mode != PersistenceMode::kNone))
      return unlisted_claims(copies_, cluster.key);
  }
  ops::choose_persistence(cluster, facts);
  return {};
}

Result<World> KubernetesBackend::observe(const RedisCluster& cluster, const CallContext& call) {
  if (auto ok = copies_.fresh(cluster.key); !ok) return std::unexpected(ok.error());
  // The labelled objects first: a pod that is adopted in between is then in both.
  const ClusterObjects labelled = objects_of(copies_, cluster);
  Objects objects = copies_.objects(cluster);
  if (has_unadopted_pod(labelled, cluster)) objects.complete = false;
  if (!objects.claims && (objects.have_volumes() || !cluster.spec.persistence.storage.size.empty()))
    return unlisted_claims(copies_, cluster.key);
  const History history = copies_.history(cluster, objects);
  World world = world_of(cluster, objects, history, wall_clock());
  world.memory_limit = memory_limit_of(cluster.spec);
  const std::shared_ptr<Basis> basis = basis_of(cluster);
  basis->read_credentials(cluster, labelled);
  world.credentials = basis->credentials;
  world.lacks_owners = cluster.status.ownerless && lacks_owners(labelled, cluster);
  for (const auto& [place, pod] : labelled.pods) {
    if (is_for_old_release(*pod)) world.old_pods.insert(place);
  }
  for (const auto& [shard, set] : labelled.sets) world.has_old_template |= is_for_old_release(template_of(*set));
  if (options_.transfer_news) world.transfers = options_.transfer_news(cluster);
  Upkeep upkeep({client_, store_, user_secrets_, platform_, options_}, cluster, labelled, basis->memory, call);
  basis->resizer.observe(upkeep, world);
  basis->shards = labelled.sets;
  basis->places.clear();
  for (const Instance& instance : world.instances) basis->places[instance.id] = instance.incarnation;
  world.troubles = basis->all_troubles(cluster, labelled, options_);
  for (const auto& more : {troubles_of_spec(cluster, objects.pods), troubles_of_storage(cluster, objects.stateful_sets),
                           troubles_of(cluster, objects)}) {
    world.troubles.insert(world.troubles.end(), more.begin(), more.end());
  }
  if (!objects.pods.empty()) {
    const std::string& name = cluster.key.namespace_name;
    const auto selected = selected_by_others(cluster, objects.pods.front(), copies_.foreign_services().list(name),
                                             copies_.foreign_budgets().list(name));
    if (selected) world.troubles.push_back(*selected);
  }
  return world;
}

void KubernetesBackend::take_charge(const RedisCluster& cluster, const CallContext&) {
  if (options_.admit_to_transfers) options_.admit_to_transfers(cluster);
}

Answer KubernetesBackend::restore_owners(const RedisCluster& cluster, const CallContext& call) {
  // The claims of a paused cluster get their owner from keep_protection() too.
  RedisCluster paused = cluster;
  paused.spec.paused = true;
  const ClusterObjects objects = objects_of(copies_, cluster);
  UpkeepMemory memory;
  Upkeep upkeep({client_, store_, user_secrets_, platform_, options_}, paused, objects, memory, call);
  keep_protection(upkeep);
  return upkeep.answer().ok() && upkeep.troubles().empty() ? Answer::accepted() : failure_of(upkeep);
}

// Each StatefulSet then has a version that no earlier operator has seen, so that its acts are conflicts.
Answer KubernetesBackend::accept_term(const RedisCluster& cluster, FencingTerm term, const CallContext& call) {
  // Another operator may have led since the last pass.
  if (const std::shared_ptr<Basis> basis = basis_of(cluster); basis->memory.term != term) {
    basis->memory = {.term = term, .settings = std::move(basis->memory.settings)};
    basis->next_pass = {};
  }
  for (const kube::Object& set : copies_.stateful_sets(cluster)) {
    const uint64_t seen = term_in(*set);
    if (seen > term.value)
      return Answer::fenced(fmt::format("StatefulSet {} was led by term {}", kube::key_of(*set).name, seen));
    if (seen == term.value) continue;
    const json change = {
        {"metadata",
         {{"resourceVersion", kube::version_of(*set)},
          {"annotations", {{kTermAnnotation, std::to_string(term.value)}, {kLeaseAnnotation, options_.lease}}}}}};
    if (auto done = client_.patch(kube::kStatefulSets, kube::key_of(*set), change, call); !done) {
      return kube::answer_of(done.error());
    }
  }
  return Answer::accepted();
}

Answer KubernetesBackend::maintain(const RedisCluster& cluster, const CallContext& call) {
  if (auto ok = copies_.fresh(cluster.key); !ok) return Answer::unanswered(ok.error().text);
  const std::shared_ptr<Basis> basis = basis_of(cluster);
  if (basis->memory.settings.unread) return Answer::unanswered("the live settings are not read yet");
  const ClusterObjects objects = objects_of(copies_, cluster);
  // Two Leases count their terms apart, so the same term may be another operator's.
  for (const auto& [shard, set] : objects.sets) {
    const std::string& lease = string_at(*set, {"metadata", "annotations", kLeaseAnnotation});
    const uint64_t term = basis->memory.term.value;
    if (lease.empty() || lease == options_.lease || term == 0 || term_in(*set) != term) continue;
    basis->memory.term = {};
    return Answer::fenced(fmt::format("StatefulSet {} is led by the Lease {}", kube::key_of(*set).name, lease));
  }
  const std::string& users_secret = cluster.spec.auth.secret_name;
  PassInputs inputs{
      .spec = cluster.spec,
      .labels = cluster.labels,
      .annotations = cluster.annotations,
      .volumes = cluster.status.volumes,
      .persistence = cluster.status.persistence,
      .replacements = cluster.status.replacements,
      .revision = basis->revision,
      .nodes = checksum_of_nodes(cluster.status),
      .objects = objects.fingerprint(),
      .user_secret = users_secret.empty() ? 0 : user_secrets_.stamp({cluster.key.namespace_name, users_secret}),
      .settings = basis->memory.settings.changes};
  if (inputs == basis->inputs && monotonic_now() < basis->next_pass) {
    // After a pass without an answer, the engine must get on to the nodes.
    return basis->answer.kind == Answer::Kind::kRefused ? basis->answer : Answer::accepted();
  }
  Upkeep upkeep({client_, store_, user_secrets_, platform_, options_}, cluster, objects, basis->memory, call);
  upkeep.run();
  basis->inputs = std::move(inputs);
  basis->answer = upkeep.answer();
  basis->troubles = upkeep.troubles();
  basis->next_pass = monotonic_now() + (upkeep.due() == Upkeep::Due::kNever   ? kLongestWithoutPass
                                        : upkeep.due() == Upkeep::Due::kLater ? options_.recheck
                                                                              : Millis(0));
  return basis->answer;
}

Result<std::optional<SettingsRecord>> KubernetesBackend::stored_settings(const RedisCluster& cluster, FencingTerm term,
                                                                         const CallContext& call) {
  const std::shared_ptr<Basis> basis = basis_of(cluster);
  if (basis->memory.settings.read_in == term) return basis->memory.settings.record;
  const ClusterObjects objects = objects_of(copies_, cluster);
  Upkeep upkeep({client_, store_, user_secrets_, platform_, options_}, cluster, objects, basis->memory, call);
  const Status read = read_record(upkeep, term);
  basis->memory.settings.unread = !read;
  if (!read) return std::unexpected(read.error());
  return basis->memory.settings.record;
}

SettingsSources KubernetesBackend::settings_sources(const RedisCluster& cluster, const CallContext& call) {
  const std::shared_ptr<Basis> basis = basis_of(cluster);
  const std::optional<SettingsRecord>& record = basis->memory.settings.record;
  SettingsSources out =
      read_sources(cluster, objects_of(copies_, cluster), record ? &*record : nullptr, user_secrets_, call);
  out.first_password = basis->memory.password;
  return out;
}

Answer KubernetesBackend::store_settings(const RedisCluster& cluster, const SettingsRecord& record,
                                         const CallContext& call) {
  const std::shared_ptr<Basis> basis = basis_of(cluster);
  const ClusterObjects objects = objects_of(copies_, cluster);
  Upkeep upkeep({client_, store_, user_secrets_, platform_, options_}, cluster, objects, basis->memory, call);
  const bool stored = store_record(upkeep, record);
  basis->unstored = upkeep.troubles();
  return stored ? Answer::accepted() : failure_of(upkeep);
}

void KubernetesBackend::report_users(const ObjectKey& cluster, const UserVerdicts& verdicts) {
  const std::shared_ptr<Basis> basis = basis_of(cluster);
  SettingsMemory& memory = basis->memory.settings;
  if (std::exchange(memory.verdicts, verdicts) != verdicts) ++memory.changes;
}

Answer KubernetesBackend::report_absent(const ObjectKey& cluster, const CallContext& call) {
  for (const kube::Object& user : copies_.users(cluster).value_or(std::vector<kube::Object>())) {
    const std::optional<json> changed = user_without_cluster(*user);
    if (!changed) continue;
    const auto stored = client_.replace(kube::kRedisUsers, *changed, call, "status");
    if (!stored && stored.error().kind != kube::Failure::kNotFound) return kube::answer_of(stored.error());
  }
  return Answer::accepted();
}

Answer KubernetesBackend::ensure_shard(const RedisCluster& cluster, int shard, int size, const std::string& revision,
                                       const CallContext& call) {
  const std::shared_ptr<Basis> basis = basis_of(cluster);
  const ClusterObjects objects = objects_of(copies_, cluster);
  Upkeep upkeep({client_, store_, user_secrets_, platform_, options_}, cluster, objects, basis->memory, call);
  if (basis->memory.settings.unread) return Answer::conflict("the live settings are not read yet");
  if (const std::string missing = missing_secret(upkeep); !missing.empty()) return Answer::conflict(missing);
  if (const auto found = basis->shards.find(shard); found != basis->shards.end()) {
    const json& present = *found->second;
    if (size < replicas_of(present)) {
      return Answer::refused(fmt::format("shard {} has {} places", shard, replicas_of(present)));
    }
    if (revision_in(template_of(present)) != revision) return give_revision(upkeep, *basis, shard, size, revision);
    if (size == replicas_of(present)) return Answer::accepted();
    json changed = present;
    changed["spec"]["replicas"] = size;
    return replace(*basis, shard, std::move(changed), call);
  }
  const auto other = upkeep.find(kube::kStatefulSets, {}, shard_name(cluster.key.name, shard));
  if (!other) return failure_of(upkeep);
  if (*other) {
    // The next pass adopts it, or names it in a condition.
    if (basis->memory.taken_shards.insert(shard).second) basis->next_pass = {};
    if (upkeep.may_use(kube::kStatefulSets, **other)) {
      return Answer::conflict(fmt::format("StatefulSet {} exists already", object_name(**other)));
    }
    return failure_of(upkeep);
  }
  Answer given = give_revision(upkeep, *basis, shard, size, revision);
  if (given.kind != Answer::Kind::kRefused) return given;
  // A wrong spec must not keep a shard down, so the shard gets a revision that the cluster has run.
  const std::string earlier = earlier_revision(upkeep, revision);
  return !earlier.empty() && give_revision(upkeep, *basis, shard, size, earlier).ok() ? Answer::accepted() : given;
}

Answer KubernetesBackend::give_revision(Upkeep& upkeep, Basis& basis, int shard, int size,
                                        const std::string& revision) {
  const std::optional<RedisCluster> found = source_of(upkeep, revision);
  if (!found) return Answer::refused(fmt::format("the spec of revision {} is not stored", revision));
  const RedisCluster& source = *found;
  if (const auto refusal = refusal_of_source(upkeep, source)) return Answer::refused(refusal->message);
  const SettingsMemory& settings = basis.memory.settings;
  if (settings.read_in && !settings.record) {
    // A shard of a running cluster gets an earlier revision meanwhile.
    const std::string why = "the first live settings are not stored yet";
    return upkeep.objects.sets.empty() && upkeep.cluster.status.nodes.empty() ? Answer::conflict(why)
                                                                              : Answer::refused(why);
  }
  const json* present = basis.shards.contains(shard) ? basis.shards[shard].get() : nullptr;
  auto wanted = render_set(upkeep, source, shard, size, revision, present);
  if (!wanted) return failure_of(upkeep);
  // While a pod is missing, any other revision is worth a try.
  const std::vector<kube::Object> pods = upkeep.objects.pods_of(shard);
  const bool whole = present && !pods.empty() && std::cmp_greater_equal(pods.size(), replicas_of(*present));
  const auto behind = std::ranges::find_if(pods, [&](const auto& pod) { return running_revision(*pod) != revision; });
  const auto refused_before = basis.refusals.extract(shard);
  Answer checked = check_pods(basis, shard, *wanted, whole && behind != pods.end() ? *behind : nullptr, upkeep.call);
  // The status goes on to say why the spec's own revision was refused.
  if (revision != basis.revision && refused_before) basis.refusals[shard] = refused_before.mapped();
  if (!checked.ok()) return checked;
  // The configuration first: a pod that does not find it does not start.
  if (!keep_configuration(upkeep, revision, source)) return failure_of(upkeep);
  if (present) return replace(basis, shard, std::move(*wanted), upkeep.call);
  auto made = client_.create(kube::kStatefulSets, std::move(*wanted), upkeep.call);
  if (made) {
    basis.shards[shard] = kube::object_of(std::move(*made));
    return Answer::accepted();
  }
  upkeep.failed(made.error());
  return upkeep.troubles().empty() ? kube::answer_of(made.error()) : basis.refuse(shard, upkeep.troubles().back());
}

Answer KubernetesBackend::check_pods(Basis& basis, int shard, const json& set, const kube::Object& predecessor,
                                     const CallContext& call) {
  basis.refusals.erase(shard);
  const auto refusal = refusal_of_pod(client_, set, object_name(set) + "-dry-run", call);
  if (!refusal) return Answer::accepted();
  if (!is_quota_refusal(*refusal)) return basis.refuse(shard, {"PodTemplateInvalid", "PodsRefused", *refusal});
  if (!predecessor) return Answer::accepted();
  // The copy of a pod need not have its whole spec.
  const auto pod = client_.get(kube::kPods, kube::key_of(*predecessor), call);
  if (!pod) return kube::answer_of(pod.error());
  if (fits_in_place_of(*refusal, *pod)) return Answer::accepted();
  return basis.refuse(shard, {"QuotaExceeded", "ChangeRefused",
                              fmt::format("a successor of pod {} would not fit the quota, so no pod is restarted. "
                                          "Raise the quota, or lower spec.resources: {}",
                                          object_name(*pod), *refusal)});
}

Answer KubernetesBackend::replace(Basis& basis, int shard, json changed, const CallContext& call) {
  auto done = client_.replace(kube::kStatefulSets, std::move(changed), call);
  if (!done) return kube::answer_of(done.error());
  basis.shards[shard] = kube::object_of(std::move(*done));
  return Answer::accepted();
}

Answer KubernetesBackend::start_successor(const RedisCluster& cluster, InstanceId place, InstanceId replaced,
                                          const CallContext& call) {
  const std::shared_ptr<Basis> basis = basis_of(cluster);
  const kube::Object set = basis->set_of(place.shard);
  if (!set) return no_set_for(place.shard);
  if (replicas_of(*set) != place.ordinal) return Answer::conflict("the shard has another size");
  const ClusterObjects objects = objects_of(copies_, cluster);
  if (objects.pods.contains(place)) return Answer::accepted();
  Upkeep upkeep({client_, store_, user_secrets_, platform_, options_}, cluster, objects, basis->memory, call);
  basis->refused_successors.erase(place.shard);
  if (make_successor(upkeep, *set, place, replaced)) return Answer::accepted();
  if (!upkeep.troubles().empty()) basis->refused_successors[place.shard] = upkeep.troubles().back();
  return failure_of(upkeep);
}

Answer KubernetesBackend::delete_pod(const json& pod, const CallContext& call) {
  const auto removed = client_.remove(kube::kPods, kube::key_of(pod), {.uid = object_uid(pod)}, call);
  return removed ? Answer::accepted() : kube::answer_of(removed.error());
}

kube::Object KubernetesBackend::pod_of_run(const ObjectKey& cluster, InstanceId id,
                                           const Incarnation& incarnation) const {
  kube::Object pod = copies_.pods().get({cluster.namespace_name, pod_name(cluster.name, id)});
  return pod && is_same_container(incarnation_of(*pod), incarnation) ? pod : nullptr;
}

Answer KubernetesBackend::resize(const RedisCluster& cluster, InstanceId id, const Incarnation& incarnation,
                                 const CallContext& call) {
  const kube::Object pod = pod_of_run(cluster.key, id, incarnation);
  return pod ? basis_of(cluster)->resizer.resize(client_, cluster, *pod, call) : another_run_in(cluster.key, id);
}

Answer KubernetesBackend::confirm_resize(const ObjectKey& cluster, InstanceId id, const Incarnation& incarnation,
                                         const std::string& revision, const CallContext& call) {
  const kube::Object pod = pod_of_run(cluster, id, incarnation);
  if (!pod) return another_run_in(cluster, id);
  if (last_asked_revision(*pod) != revision) return Answer::conflict("the pod is resized to another revision");
  const auto noted = client_.patch(kube::kPods, kube::key_of(*pod), resized_note(*pod, revision), call);
  return noted ? Answer::accepted() : kube::answer_of(noted.error());
}

Answer KubernetesBackend::restart(const ObjectKey& cluster, InstanceId id, const Incarnation& incarnation,
                                  const CallContext& call) {
  const kube::Object pod = pod_of_run(cluster, id, incarnation);
  if (!pod) return another_run_in(cluster, id);
  if (Answer checked = check_restart(cluster, id, call); !checked.ok()) return checked;
  return delete_pod(*pod, call);
}

Answer KubernetesBackend::check_restart(const ObjectKey& cluster, InstanceId id, const CallContext& call) {
  const std::string name = pod_name(cluster.name, id);
  const std::shared_ptr<Basis> basis = basis_of(cluster);
  const auto set = basis->shards.find(id.shard);
  if (set == basis->shards.end()) return Answer::conflict(fmt::format("pod {} has no StatefulSet", name));
  const kube::Object pod = copies_.pods().get({cluster.namespace_name, name});
  const bool runs = pod && member_at(node_status_in(*pod), {"state"}).contains("running");
  return runs ? check_pods(*basis, id.shard, *set->second, pod, call) : Answer::accepted();
}

Answer KubernetesBackend::remove_highest(const ObjectKey& cluster, InstanceId highest, const Incarnation& incarnation,
                                         const CallContext& call) {
  if (const kube::Object pod = pod_of_run(cluster, highest, incarnation); pod && is_successor(*pod))
    return delete_pod(*pod, call);
  const std::shared_ptr<Basis> basis = basis_of(cluster);
  const auto found = basis->shards.find(highest.shard);
  if (found == basis->shards.end() || highest.ordinal >= replicas_of(*found->second)) return Answer::accepted();
  if (highest.ordinal != replicas_of(*found->second) - 1) return Answer::refused("not the highest of its shard");
  const auto place = basis->places.find(highest);
  if (place == basis->places.end() || place->second != incarnation) return another_run_in(cluster, highest);
  json changed = *found->second;
  changed["spec"]["replicas"] = highest.ordinal;
  return replace(*basis, highest.shard, std::move(changed), call);
}

Answer KubernetesBackend::remove_shard(const ObjectKey& cluster, int shard, const CallContext& call) {
  const std::shared_ptr<Basis> basis = basis_of(cluster);
  if (!basis->shards.empty() && basis->shards.rbegin()->first > shard) return Answer::refused("not the highest shard");
  for (const auto& [place, incarnation] : basis->places) {
    const kube::Object pod = place.shard == shard ? pod_of_run(cluster, place, incarnation) : nullptr;
    if (!pod || !is_successor(*pod)) continue;
    if (Answer deleted = delete_pod(*pod, call); !deleted.ok()) return deleted;
  }
  const auto found = basis->shards.find(shard);
  if (found == basis->shards.end()) return Answer::accepted();
  const json& set = *found->second;
  const auto removed = client_.remove(
      kube::kStatefulSets, kube::key_of(set),
      {.uid = set.at("metadata").value("uid", ""), .version = kube::version_of(set), .propagation = "Background"},
      call);
  if (!removed && removed.error().kind != kube::Failure::kNotFound) return kube::answer_of(removed.error());
  basis->shards.erase(shard);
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

// Kubernetes keeps the claim until its pod has ended. After the pod, the next one could take the old claim.
Answer KubernetesBackend::replace_volume(const RedisCluster& cluster, InstanceId id, const Incarnation& incarnation,
                                         const std::string& volume, const CallContext& call) {
  const kube::Object pod = pod_of_run(cluster.key, id, incarnation);
  if (!pod) return another_run_in(cluster.key, id);
  if (Answer checked = check_restart(cluster.key, id, call); !checked.ok()) return checked;
  if (!volume.empty()) {
    const auto removed =
        client_.remove(kube::kClaims, {cluster.key.namespace_name, claim_name_of(*pod)}, {.uid = volume}, call);
    if (!removed) return kube::answer_of(removed.error());
  }
  return delete_pod(*pod, call);
}

Answer KubernetesBackend::hibernate(const ObjectKey& cluster, int shard, const CallContext& call) {
  const kube::Object set = basis_of(cluster)->set_of(shard);
  if (!set) return no_set_for(shard);
  std::vector<kube::Object> pods = copies_.pods().with_label(cluster.namespace_name, cluster.name);
  std::erase_if(pods, [&](const kube::Object& pod) { return !number_after(object_name(*set), object_name(*pod)); });
  return hibernate_set(client_, *set, pods, call);
}

Answer KubernetesBackend::wake(const ObjectKey& cluster, int shard, const CallContext& call) {
  const kube::Object set = basis_of(cluster)->set_of(shard);
  return set ? wake_set(client_, *set, call) : no_set_for(shard);
}

Answer KubernetesBackend::set_roles(const ObjectKey& cluster, const std::map<InstanceId, Role>& roles,
                                    const CallContext& call) {
  return label_roles(client_, cluster, copies_.pods().with_label(cluster.namespace_name, cluster.name), roles, call);
}

void KubernetesBackend::emit(const ObjectKey& cluster, const Event& event) {
  if (event.is_detail) return;
  const kube::Object about = store_.object(cluster);
  // An event that cannot be stored is lost: the operator's log has it, and the conditions say the same.
  if (about) (void)client_.create_event(*about, event, {kEventTimeout, {}});
}

}  // namespace guccho::ops::kubernetes
