// Owners, and the user's labels and annotations.
#include "operator/backend/kubernetes/metadata.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/model/fields.h"

namespace guccho::ops::kubernetes {
namespace {

// A tool would take a child with one of these labels for its own, and prune it.
constexpr std::array<std::string_view, 9> kToolDomains = {
    "helm.sh",          "fluxcd.io", "argoproj.io",  "applyset.kubernetes.io",
    "applyset.k8s.io",  "velero.io", "kapp.k14s.io", "objectset.rio.cattle.io",
    "configsync.gke.io"};

bool in_domain(std::string_view key, std::string_view domain) {
  const size_t slash = key.find('/');
  if (slash == key.npos) return false;
  const std::string_view prefix = key.substr(0, slash);
  return prefix == domain || (prefix.ends_with(domain) && prefix[prefix.size() - domain.size() - 1] == '.');
}

bool is_inherited(std::string_view key) {
  // The StatefulSet's controller sets these on pods.
  if (key == "controller-revision-hash" || in_domain(key, "statefulset.kubernetes.io") ||
      in_domain(key, "apps.kubernetes.io")) {
    return false;
  }
  return std::ranges::none_of(kToolDomains, [&](std::string_view domain) { return in_domain(key, domain); });
}

bool is_alphanumeric(char letter) {
  return std::isalnum(static_cast<unsigned char>(letter)) != 0;
}

// The syntax of a label's value, and of a key behind its prefix.
bool is_label_word(std::string_view word) {
  const auto fits = [](char letter) { return is_alphanumeric(letter) || std::string_view("-_.").contains(letter); };
  return !word.empty() && word.size() <= 63 && is_alphanumeric(word.front()) && is_alphanumeric(word.back()) &&
         std::ranges::all_of(word, fits);
}

bool is_domain(std::string_view domain) {
  const auto fits = [](char letter) { return letter != '_' && (letter < 'A' || letter > 'Z'); };
  if (domain.size() > 253 || !std::ranges::all_of(domain, fits)) return false;
  for (size_t dot = domain.find('.'); dot != domain.npos; dot = domain.find('.')) {
    if (!is_label_word(domain.substr(0, dot))) return false;
    domain.remove_prefix(dot + 1);
  }
  return is_label_word(domain);
}

bool is_user_key(std::string_view key) {
  const size_t slash = key.find('/');
  if (slash == key.npos) return is_label_word(key);
  return is_domain(key.substr(0, slash)) && is_label_word(key.substr(slash + 1)) && !key.starts_with("guccho.io/");
}

bool is_user_label(std::string_view key, std::string_view value) {
  return is_user_key(key) && (value.empty() || is_label_word(value));
}

void add_entries(json& metadata, const char* kind, const char* list,
                 const std::map<std::string, std::string>& entries) {
  std::string keys;
  for (const auto& [key, value] : entries) {
    if (member_at(metadata, {kind}).contains(key)) continue;
    metadata[kind][key] = value;
    keys += (keys.empty() ? "" : ",") + key;
  }
  if (!keys.empty()) metadata["annotations"][list] = keys;
}

void patch_entries(const json& present, const json& wanted, const char* kind, const char* list, json& patch) {
  const json& has = member_at(present, {kind});
  const json& wants = member_at(wanted, {kind});
  for (const auto& [key, value] : wants.items()) {
    if (member_at(has, {key.c_str()}) != value) patch[kind][key] = value;
  }
  std::string_view keys = string_at(present, {"annotations", list});
  if (!keys.empty() && string_at(wanted, {"annotations", list}).empty()) patch["annotations"][list] = nullptr;
  while (!keys.empty()) {
    const std::string key(keys.substr(0, keys.find(',')));
    keys.remove_prefix(std::min(key.size() + 1, keys.size()));
    if (has.contains(key) && !wants.contains(key)) patch[kind][key] = nullptr;
  }
}

}  // namespace

bool has_cluster_labels(const json& object, const std::string& cluster_name) {
  const json& labels = member_at(object, {"metadata", "labels"});
  return string_at(labels, {kClusterLabel}) == cluster_name && string_at(labels, {kManagedByLabel}) == kManager;
}

bool is_claim_reference(const json& owner) {
  return string_at(owner, {"kind"}) == "PersistentVolumeClaim";
}

Ownership ownership_of(const json& object, const RedisCluster& cluster) {
  if (string_at(object, {"metadata", "annotations", kOwnerAnnotation}) == cluster.uid && !cluster.uid.empty()) {
    return Ownership::kOurs;
  }
  const json& owners = member_at(object, {"metadata", "ownerReferences"});
  const bool is_kept_by_claims = std::any_of(owners.begin(), owners.end(), is_claim_reference);
  Ownership out = (owners.empty() || is_kept_by_claims) && has_cluster_labels(object, cluster.key.name)
                      ? Ownership::kOrphan
                      : Ownership::kForeign;
  for (const json& owner : owners) {
    if (string_at(owner, {"uid"}) == cluster.uid) return Ownership::kOurs;
    if (string_at(owner, {"kind"}) == kKind && string_at(owner, {"name"}) == cluster.key.name && !is_kept_by_claims) {
      out = Ownership::kEarlierOwner;
    }
  }
  return out;
}

bool hide_owner_if_protected(json& metadata, const RedisCluster& cluster) {
  const auto owners = metadata.find("ownerReferences");
  if (!cluster.spec.deletion_protection || owners == metadata.end()) return false;
  const auto ours = std::find_if(owners->begin(), owners->end(),
                                 [&](const json& owner) { return string_at(owner, {"uid"}) == cluster.uid; });
  if (ours == owners->end()) return false;
  owners->erase(ours);
  if (owners->empty()) metadata.erase(owners);
  metadata["annotations"][kOwnerAnnotation] = cluster.uid;
  return true;
}

ExtraMetadata extra_metadata(const RedisCluster& cluster, const ExtraMetadata& own) {
  ExtraMetadata out = own;
  for (const auto& label : cluster.labels) {
    if (is_inherited(label.first)) out.labels.insert(label);
  }
  std::erase_if(out.labels, [](const auto& label) { return !is_user_label(label.first, label.second); });
  std::erase_if(out.annotations, [](const auto& annotation) { return !is_user_key(annotation.first); });
  return out;
}

ExtraMetadata inherited_by_pods(const RedisCluster& cluster) {
  ExtraMetadata out = extra_metadata(cluster, {.annotations = cluster.annotations});
  if (const auto& patterns = cluster.spec.inherited_labels) {
    std::erase_if(out.labels, [&](const auto& label) { return !matches_any(*patterns, label.first); });
  }
  std::erase_if(out.annotations, [](const auto& annotation) {
    return !is_inherited(annotation.first) || in_domain(annotation.first, "kubectl.kubernetes.io");
  });
  return out;
}

ExtraMetadata extra_pod_metadata(const RedisCluster& cluster) {
  ExtraMetadata out = inherited_by_pods(cluster);
  if (out == ExtraMetadata() || cluster.spec.pod_template.empty()) return out;
  const json pod = json::parse(cluster.spec.pod_template);
  const json& labels = member_at(pod, {"metadata", "labels"});
  const json& annotations = member_at(pod, {"metadata", "annotations"});
  std::erase_if(out.labels, [&](const auto& label) { return labels.contains(label.first); });
  std::erase_if(out.annotations, [&](const auto& annotation) { return annotations.contains(annotation.first); });
  return out;
}

std::optional<Trouble> invalid_metadata(const RedisClusterSpec& spec) {
  const auto left_out = [](const char* field, const char* kind, const std::string& key) {
    return Trouble{"MetadataInvalid", "EntryLeftOut",
                   fmt::format("{}.{}: '{}' is left out. Names and label values have at most 63 letters, digits, '-', "
                               "'_' and '.', and the prefix guccho.io/ is the operator's",
                               field, kind, key.substr(0, 320))};
  };
  for (const auto& [field, extra] : {std::pair("spec.service", &spec.service_metadata),
                                     std::pair("spec.persistence.storage", &spec.claim_metadata)}) {
    for (const auto& [key, value] : extra->labels) {
      if (!is_user_label(key, value)) return left_out(field, "labels", key);
    }
    for (const auto& [key, value] : extra->annotations) {
      if (!is_user_key(key)) return left_out(field, "annotations", key);
    }
  }
  return std::nullopt;
}

void add_metadata(json& metadata, const ExtraMetadata& extra) {
  add_entries(metadata, "labels", kAddedLabelsAnnotation, extra.labels);
  add_entries(metadata, "annotations", kAddedAnnotationsAnnotation, extra.annotations);
}

json metadata_patch(const json& present, const json& wanted) {
  json patch = json::object();
  patch_entries(present, wanted, "labels", kAddedLabelsAnnotation, patch);
  patch_entries(present, wanted, "annotations", kAddedAnnotationsAnnotation, patch);
  return patch;
}

}  // namespace guccho::ops::kubernetes
