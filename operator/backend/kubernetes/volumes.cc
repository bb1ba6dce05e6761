// Claims as the spec asks for them, and as they are.
#include "operator/backend/kubernetes/volumes.h"

#include <fmt/format.h>

#include <algorithm>

#include "operator/backend/kubernetes/pods.h"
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

std::vector<Trouble> troubles_of_storage(const PersistenceSpec& wanted, const std::vector<json>& stateful_sets) {
  const StorageSpec made = stateful_sets.empty() ? wanted.storage : storage_of(stateful_sets.front());
  if (made.size.empty() && !wanted.storage.size.empty()) {
    return {{"PersistenceUnavailable", "MadeWithoutStorage",
             "spec.persistence.storage: this cluster was made without it, and Kubernetes cannot add volumes to its "
             "StatefulSets. Files end with their pod: make a new cluster with storage"}};
  }
  if (made.size.empty()) {
    if (wanted.mode == PersistenceMode::kNone) return {};
    return {{"PersistenceUnavailable", "NoStorage",
             "spec.persistence.storage.size was not set when the cluster was made: files outlive a container, not its "
             "pod"}};
  }
  if (is_larger(made.size, wanted.storage.size)) {
    return {{"StorageUnchanged", "CannotShrink",
             fmt::format("spec.persistence.storage.size: volumes only grow, and were made with {}", made.size)}};
  }
  if (made.storage_class == wanted.storage.storage_class) return {};
  return {{"StorageUnchanged", "ClassIsFixed",
           fmt::format("spec.persistence.storage.storageClassName: the cluster was made with '{}' and keeps it",
                       made.storage_class)}};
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
  if (!bound || !is_larger(size, requested_size(claim))) return std::nullopt;
  json patch = patch_of(claim);
  patch["spec"]["resources"]["requests"]["storage"] = size;
  return patch;
}

}  // namespace guccho::ops::kubernetes
