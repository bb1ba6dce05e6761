// Claims as the spec asks for them, and as they are.
#include "operator/backend/kubernetes/volumes.h"

#include <fmt/format.h>

#include <algorithm>

#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/pods.h"
#include "operator/model/print.h"
#include "operator/model/render.h"

namespace guccho::ops::kubernetes {
namespace {

std::string requested_size(const json& claim) {
  return claim.at("spec").at("resources").at("requests").at("storage");
}

bool is_larger(const std::string& a, const std::string& b) {
  return quantity_millis(a) > quantity_millis(b);
}

// Conflict when the claim has changed since.
json patch_of(const json& claim) {
  return {{"metadata", {{"resourceVersion", claim.at("metadata").value("resourceVersion", "")}}}};
}

}  // namespace

json claim_template(const StorageSpec& storage, const json& labels) {
  json spec = {{"accessModes", {"ReadWriteOnce"}}, {"resources", {{"requests", {{"storage", storage.size}}}}}};
  if (!storage.storage_class.empty()) spec["storageClassName"] = storage.storage_class;
  return {{"metadata", {{"name", "data"}, {"labels", labels}}}, {"spec", spec}};
}

StorageSpec storage_of(const json& stateful_set) {
  const json templates = stateful_set.at("spec").value("volumeClaimTemplates", json::array());
  if (templates.empty()) return {};
  return {.size = requested_size(templates[0]), .storage_class = templates[0].at("spec").value("storageClassName", "")};
}

StorageSpec storage_in_force(const StorageSpec& wanted, const json& stateful_set) {
  StorageSpec storage = storage_of(stateful_set);
  if (!storage.size.empty() && is_larger(wanted.size, storage.size)) storage.size = wanted.size;
  return storage;
}

StorageSpec storage_in_claim(const json& claim) {
  return {.size = string_at(claim, {"spec", "resources", "requests", "storage"}),
          .storage_class = string_at(claim, {"spec", "storageClassName"})};
}

StorageSpec storage_asked_by(const json& claim) {
  const std::string& asked = string_at(claim, {"metadata", "annotations", kStorageAnnotation});
  const size_t blank = asked.find(' ');
  if (blank == asked.npos) return storage_in_claim(claim);
  return {.size = asked.substr(0, blank), .storage_class = asked.substr(blank + 1)};
}

StorageSpec storage_asked_by_set(const json& set) {
  const json& templates = member_at(set, {"spec", "volumeClaimTemplates"});
  return templates.empty() ? StorageSpec() : storage_asked_by(templates.front());
}

std::string storage_text(const StorageSpec& storage) {
  return storage.size + " " + storage.storage_class;
}

bool can_become(const StorageSpec& made, const StorageSpec& wanted) {
  if (made.size.empty() || wanted.size.empty()) return made.size.empty() == wanted.size.empty();
  return made.storage_class == wanted.storage_class && !is_larger(made.size, wanted.size);
}

bool was_never_bound(const json& claim) {
  const std::string& phase = string_at(claim, {"status", "phase"});
  const auto lacks = [&](const char* field) { return member_at(claim, {"spec", field}).is_null(); };
  return (phase.empty() || phase == "Pending") && string_at(claim, {"spec", "volumeName"}).empty() &&
         lacks("dataSource") && lacks("dataSourceRef") && lacks("selector") &&
         !member_at(claim, {"metadata", "annotations"}).contains("pv.kubernetes.io/bind-completed") &&
         !member_at(claim, {"metadata", "labels"}).contains("velero.io/restore-name");
}

bool is_foreign_claim(const RedisCluster& cluster, const json& claim) {
  const std::string& owner = string_at(claim, {"metadata", "annotations", kOwnerAnnotation});
  if (owner == cluster.uid || was_never_bound(claim) ||
      std::ranges::contains(cluster.status.nodes, object_uid(claim), &NodeSummary::volume))
    return false;
  const Result<UnixMillis> made = parse_time(string_at(claim, {"metadata", "creationTimestamp"}));
  return !owner.empty() || (made && *made < cluster.created);
}

bool has_chosen_size(const RedisCluster& cluster) {
  return cluster.status.persistence && cluster.status.persistence->size_is_chosen;
}

bool is_outdated_claim(const RedisCluster& cluster, const json& claim) {
  const StorageSpec& wanted = cluster.spec.persistence.storage;
  if (wanted.size.empty()) return false;
  const bool has_class = storage_in_claim(claim).storage_class == wanted.storage_class;
  // A person made this claim, and may have chosen its size.
  if (!member_at(claim, {"metadata", "annotations"}).contains(kStorageAnnotation))
    return !has_class && !wanted.storage_class.empty();
  const StorageSpec asked = storage_asked_by(claim);
  return (!has_class && asked.storage_class != wanted.storage_class) || is_larger(asked.size, wanted.size);
}

bool has_outdated_claim_template(const RedisCluster& cluster, const json& set) {
  const StorageSpec& wanted = cluster.spec.persistence.storage;
  // The first volumes can be taken back until a node has one.
  const bool may_have_none = replaces_volumes(cluster.status) &&
                             std::ranges::all_of(cluster.status.nodes, &std::string::empty, &NodeSummary::volume);
  return (!wanted.size.empty() || may_have_none) && !can_become(storage_asked_by_set(set), wanted);
}

std::string claim_name_of(const json& pod) {
  return fmt::format("{}{}", kClaimPrefix, object_name(pod));
}

bool mounts_its_claim(const json& pod) {
  const json& mounted = member_at(pod, {"spec", "volumes"});
  return std::any_of(mounted.begin(), mounted.end(), [&](const json& volume) {
    return string_at(volume, {"persistentVolumeClaim", "claimName"}) == claim_name_of(pod);
  });
}

std::vector<Trouble> troubles_of_storage(const RedisCluster& cluster, const std::vector<json>& stateful_sets) {
  const PersistenceSpec& wanted = cluster.spec.persistence;
  if (!wanted.storage.size.empty()) {
    if (wanted.mode != PersistenceMode::kNone) return {};
    return {{"PersistenceUnavailable", "NoFiles",
             "the nodes have PVCs, but keep no keys on them. Set spec.persistence.mode to log"}};
  }
  for (const json& set : stateful_sets) {
    const std::string made = storage_of(set).size;
    if (made.empty() || has_outdated_claim_template(cluster, set)) continue;
    return {{"StorageUnchanged", "CannotShrink",
             fmt::format("spec.persistence.storage.size: volumes are not removed, and were made with {}", made)}};
  }
  if (wanted.mode == PersistenceMode::kNone) return {};
  return {{"PersistenceUnavailable", "NoStorage",
           "the nodes have no PVCs, so their files end with their pods. Set spec.persistence.storage.size"}};
}

std::string missing_growth(const RedisCluster& cluster, const json& claim) {
  const std::string& wanted = cluster.spec.persistence.storage.size;
  const std::string& capacity = string_at(claim, {"status", "capacity", "storage"});
  if (capacity.empty() || !is_larger(wanted, capacity)) return "";
  // Nobody has asked for a chosen size, so nothing waits for a claim that refuses it.
  if (has_chosen_size(cluster) && is_larger(wanted, requested_size(claim))) return "";
  std::string text = fmt::format("claim {} has {} of {}", object_name(claim), capacity, wanted);
  for (const json& condition : member_at(claim, {"status", "conditions"})) {
    if (string_at(condition, {"type"}) == "FileSystemResizePending")
      text += ", and may grow only when its pod restarts";
  }
  return text;
}

std::optional<json> ownership_patch(const RedisCluster& cluster, const json& claim) {
  json owners = claim.at("metadata").value("ownerReferences", json::array());
  const auto ours =
      std::find_if(owners.begin(), owners.end(), [&](const json& owner) { return owner.at("uid") == cluster.uid; });
  // A claim that an earlier cluster of this name left, and that no node of this one uses, is not ours to delete.
  const bool used =
      std::ranges::count(cluster.status.nodes, claim.at("metadata").value("uid", "?"), &NodeSummary::volume) != 0;
  const bool deletes = cluster.spec.persistence.storage.reclaim_policy == "Delete" && !cluster.spec.deletion_protection;
  if (deletes && used && ours == owners.end()) {
    owners.push_back(metadata_of(cluster, "").at("ownerReferences").at(0));
    owners.back()["controller"] = false;
  } else if (!deletes && ours != owners.end()) {
    owners.erase(ours);
  } else {
    return std::nullopt;
  }
  json patch = patch_of(claim);
  patch["metadata"]["ownerReferences"] = owners;
  return patch;
}

std::optional<json> growth_patch(const RedisCluster& cluster, const json& claim) {
  const std::string& size = cluster.spec.persistence.storage.size;
  const bool bound = claim.value("status", json::object()).value("phase", "") == "Bound";
  if (!bound || is_outdated_claim(cluster, claim) || !is_larger(size, requested_size(claim))) return std::nullopt;
  json patch = patch_of(claim);
  patch["spec"]["resources"]["requests"]["storage"] = size;
  return patch;
}

}  // namespace guccho::ops::kubernetes
