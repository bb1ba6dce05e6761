// Sources of revisions, and configuration Secrets.
#include "operator/backend/kubernetes/upkeep/revisions.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/clock.h"
#include "node/base/crc.h"
#include "operator/backend/kubernetes/encoding.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/pods.h"
#include "operator/backend/kubernetes/rendering.h"
#include "operator/backend/kubernetes/resizing.h"
#include "operator/model/parse.h"
#include "operator/model/print.h"

namespace guccho::ops::kubernetes {
namespace {

// A configuration that nothing uses yet may belong to a StatefulSet that is not in our copy yet.
constexpr Millis kConfigurationKept = std::chrono::minutes(10);
// All annotations of an object may have 256 KiB. A longer source is kept in memory only.
constexpr size_t kLongestSource = 128 << 10;
// Its configuration Secrets name no source.
constexpr const char* kFirstRelease = "0.1.0";

void take_release(RedisCluster& cluster, const RedisClusterStatus& from) {
  cluster.status.version = from.version;
  cluster.status.image = from.image;
  cluster.status.spread = from.spread;
}

// Only the parts that a revision depends on.
RedisCluster as_source(const RedisCluster& cluster) {
  RedisCluster out;
  out.key = cluster.key;
  out.spec = cluster.spec;
  // These fields follow the present resource, whatever the revision.
  out.spec.deletion_protection = out.spec.hibernate = false;
  out.spec.inherited_labels.reset();
  out.spec.inherited_annotations.clear();
  take_release(out, cluster.status);
  return out;
}

std::string checksum_of_configuration(const json& secret) {
  return fmt::format("{:016x}", crc64(0, string_at(secret, {"data", kConfigFile})));
}

// Releases may render one revision differently, so the Secret is not compared with today's rendering.
bool is_damaged(const json& secret) {
  const std::string& checksum = string_at(secret, {"metadata", "annotations", kChecksumAnnotation});
  return string_at(secret, {"data", kConfigFile}).empty() ||
         (!checksum.empty() && checksum != checksum_of_configuration(secret));
}

std::set<std::string> revisions_in_use(const ClusterObjects& objects) {
  std::set<std::string> out;
  for (const auto& [shard, set] : objects.sets) out.insert(revision_in(template_of(*set)));
  for (const auto& [place, pod] : objects.pods) {
    const std::string& revision = revision_in(*pod);
    out.insert(revision.substr(0, revision.rfind(kEditedSuffix)));
    out.insert(last_asked_revision(*pod));
  }
  // An edit may have left a text that names no Secret.
  std::erase_if(out, [](const std::string& revision) {
    return revision.size() != 16 || revision.find_first_not_of("0123456789abcdef") != std::string::npos;
  });
  return out;
}

// By revision, of those that are ours or orphans.
ClusterObjects::ByName configurations_of(const Upkeep& upkeep) {
  const std::string prefix = config_secret_name(upkeep.cluster.key.name, "");
  ClusterObjects::ByName out;
  for (const auto& [name, secret] : upkeep.objects.secrets) {
    const Ownership ownership = ownership_of(*secret, upkeep.cluster);
    if (!name.starts_with(prefix) || (ownership != Ownership::kOurs && ownership != Ownership::kOrphan)) continue;
    out[name.substr(prefix.size())] = secret;
  }
  return out;
}

void drop_unused(Upkeep& upkeep, const std::set<std::string>& used) {
  // A deleted StatefulSet is made again from an earlier revision while the spec is refused.
  if (upkeep.objects.sets.empty()) return;
  std::erase_if(upkeep.memory.sources, [&](const auto& source) { return !used.contains(source.first); });
  for (const auto& [revision, secret] : configurations_of(upkeep)) {
    const auto made = parse_time(string_at(*secret, {"metadata", "creationTimestamp"}));
    if (used.contains(revision)) continue;
    const bool old = made && wall_now() - *made >= kConfigurationKept;
    if (old && ownership_of(*secret, upkeep.cluster) == Ownership::kOurs) {
      upkeep.remove(kube::kSecrets, *secret);
    } else {
      keep_configuration(upkeep, revision, std::nullopt);
    }
  }
}

bool any_pod_of_revision(const ClusterObjects& objects, const std::string& revision, bool (*is)(const json&)) {
  return std::ranges::any_of(
      objects.pods, [&](const auto& pod) { return last_asked_revision(*pod.second) == revision && is(*pod.second); });
}

bool has_crashed(const json& pod) {
  return !is_ready(pod) && member_at(node_status_in(pod), {"lastState", "terminated", "exitCode"}) == 1;
}

// The releases that a pod may have been made with, for a status that names none.
std::vector<RedisClusterStatus> possible_releases(Upkeep& upkeep, const json& pod) {
  std::vector<RedisClusterStatus> out;
  if (const auto source = source_of(upkeep, last_asked_revision(pod))) out.push_back(source->status);
  for (const json& container : member_at(pod, {"spec", "containers"})) {
    if (string_at(container, {"name"}) != "node") continue;
    RedisClusterStatus release;
    release.image = upkeep.cluster.spec.image.empty() ? string_at(container, {"image"}) : upkeep.cluster.status.image;
    for (const std::string& version : {std::string(kFirstRelease), upkeep.cluster.status.version}) {
      release.version = version;
      for (const bool spread : {false, true}) {
        release.spread = spread;
        out.push_back(release);
      }
    }
  }
  return out;
}

}  // namespace

std::optional<RedisCluster> source_of(Upkeep& upkeep, const std::string& revision) {
  auto& sources = upkeep.memory.sources;
  if (revision == revision_of(upkeep.cluster)) sources.insert_or_assign(revision, as_source(upkeep.cluster));
  if (!sources.contains(revision)) {
    const kube::Object secret = find_named(configurations_of(upkeep), revision);
    if (!secret || !member_at(*secret, {"metadata", "annotations"}).contains(kSourceAnnotation)) return std::nullopt;
    auto stored = parse_resource(string_at(*secret, {"metadata", "annotations", kSourceAnnotation}));
    if (!stored || revision_of(*stored) != revision) return std::nullopt;
    sources.emplace(revision, std::move(*stored));
  }
  RedisCluster out = sources.at(revision);
  out.key = upkeep.cluster.key;
  out.uid = upkeep.cluster.uid;
  out.labels = upkeep.cluster.labels;
  return out;
}

std::string earlier_revision(Upkeep& upkeep, const std::string& revision) {
  const std::set<std::string> used = revisions_in_use(upkeep.objects);
  std::vector<std::string> candidates(used.begin(), used.end());
  std::multimap<std::string, std::string, std::greater<>> newest_first;
  for (const auto& [stored, secret] : configurations_of(upkeep)) {
    newest_first.emplace(string_at(*secret, {"metadata", "creationTimestamp"}), stored);
  }
  for (const auto& [made, stored] : newest_first) candidates.push_back(stored);
  const auto found = std::ranges::find_if(
      candidates, [&](const std::string& candidate) { return candidate != revision && source_of(upkeep, candidate); });
  return found == candidates.end() ? std::string() : *found;
}

std::optional<Trouble> refusal_of_source(const RedisCluster& source, const std::optional<ConfigProblem>& problem,
                                         const ClusterObjects& objects, const KubernetesOptions& options) {
  if (!options.allow_pod_template && !source.spec.pod_template.empty()) {
    const json pod = json::parse(source.spec.pod_template);
    if (!member_at(pod, {"spec"}).empty()) {
      return Trouble{"PodTemplateInvalid", "NotAllowed",
                     "spec.podTemplate.spec: this operator allows only labels and annotations in podTemplate. Remove "
                     "the field, or have the operator installed with the chart value allowPodTemplate=true"};
    }
  }
  // A node that runs with the configuration knows better than our table.
  if (!problem || !problem->certain || any_pod_of_revision(objects, revision_of(source), is_ready)) return std::nullopt;
  return Trouble{"ConfigInvalid", "Refused", problem->message};
}

std::optional<Trouble> refusal_of_source(const Upkeep& upkeep, const RedisCluster& source) {
  return refusal_of_source(source, config_problem(source), upkeep.objects, upkeep.parts.options);
}

std::optional<Trouble> suspected_config(const RedisCluster& cluster, const std::optional<ConfigProblem>& problem,
                                        const ClusterObjects& objects) {
  if (!problem || problem->certain || !any_pod_of_revision(objects, revision_of(cluster), has_crashed)) {
    return std::nullopt;
  }
  return Trouble{"ConfigInvalid", "NodeCrashes",
                 fmt::format("a node that is newer than the operator ends at its start, perhaps because of {}. Its log "
                             "says why: {} logs -l {}={} --prefix --tail=1",
                             problem->message, kubectl_in(cluster), kClusterLabel, cluster.key.name)};
}

bool keep_configuration(Upkeep& upkeep, const std::string& revision, const std::optional<RedisCluster>& source) {
  const std::string name = config_secret_name(upkeep.cluster.key.name, revision);
  if (!source && !upkeep.objects.secrets.contains(name)) return false;
  const auto present = upkeep.find(kube::kSecrets, upkeep.objects.secrets, name);
  if (!present) return false;
  const bool stays = *present && (!source || !is_damaged(**present));
  json wanted = as_stored(config_secret(source.value_or(upkeep.cluster), revision));
  if (stays) wanted["data"] = member_at(**present, {"data"});
  if (source) {
    json& annotations = wanted["metadata"]["annotations"];
    annotations[kChecksumAnnotation] = checksum_of_configuration(wanted);
    // The spec has fields that are no part of a revision. Their change is no reason to write the source again.
    const bool named = *present && member_at(**present, {"metadata", "annotations"}).contains(kSourceAnnotation);
    const std::string stored = named ? "" : json::parse(to_json(as_source(*source))).dump();
    if (!named && stored.size() <= kLongestSource) annotations[kSourceAnnotation] = stored;
  }
  return upkeep.keep(kube::kSecrets, *present, std::move(wanted));
}

void keep_configurations(Upkeep& upkeep) {
  const std::set<std::string> used = revisions_in_use(upkeep.objects);
  for (const std::string& revision : used) {
    const auto source = source_of(upkeep, revision);
    // Pods without a StatefulSet may be an earlier cluster's.
    if (!upkeep.objects.sets.empty()) keep_configuration(upkeep, revision, source);
  }
  drop_unused(upkeep, used);
}

void restore_release(Upkeep& upkeep, const json& pod) {
  const RedisCluster& cluster = upkeep.cluster;
  if (upkeep.stopped() || upkeep.memory.release_restored || !upkeep.objects.sets.empty()) return;
  const std::string revision = last_asked_revision(pod);
  if (revision == revision_of(cluster)) return;
  for (const RedisClusterStatus& release : possible_releases(upkeep, pod)) {
    RedisCluster restored = cluster;
    take_release(restored, release);
    if (!cluster.spec.version.empty()) restored.status.version = cluster.spec.version;
    if (revision_of(restored) != revision) continue;
    const Answer written = upkeep.parts.store.write_status(restored, upkeep.call);
    upkeep.memory.release_restored = written.ok();
    return upkeep.stop(written.ok() ? Answer::conflict("the status now names the release of the adopted pods")
                                    : written);
  }
}

}  // namespace guccho::ops::kubernetes
