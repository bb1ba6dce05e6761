// The order of a pass, its calls, and the objects that are simply made as rendered: Services and budgets.
#include "operator/backend/kubernetes/upkeep/upkeep.h"

#include <fmt/format.h>

#include "operator/backend/kubernetes/encoding.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/rendering.h"
#include "operator/backend/kubernetes/successors.h"
#include "operator/backend/kubernetes/upkeep/access.h"
#include "operator/backend/kubernetes/upkeep/claims.h"
#include "operator/backend/kubernetes/upkeep/credentials.h"
#include "operator/backend/kubernetes/upkeep/first_volumes.h"
#include "operator/backend/kubernetes/upkeep/protection.h"
#include "operator/backend/kubernetes/upkeep/revisions.h"
#include "operator/backend/kubernetes/upkeep/shard_pods.h"
#include "operator/backend/kubernetes/upkeep/stateful_sets.h"
#include "operator/backend/kubernetes/upkeep/successor_pods.h"

namespace guccho::ops::kubernetes {
namespace {

// A new label for a thousand pods must not delay a failover. The next round does the rest.
constexpr int kMostWritesOfPass = 50;

bool is_refusal(const kube::ApiError& error) {
  return kube::answer_of(error).kind == Answer::Kind::kRefused;
}

// The API server adds nothing to these parts of a spec, so an addition is an edit.
void remove_additions(const json& present, const json& wanted, json& change) {
  for (const auto& [key, value] : present.items()) {
    if (!wanted.contains(key)) {
      change[key] = nullptr;
    } else if (value.is_object()) {
      remove_additions(value, wanted.at(key), change[key]);
    }
  }
}

// The merge patch for all but the metadata. Empty: nothing differs.
json content_patch(const json& present, const json& wanted) {
  json change = json::object();
  for (const char* field : {"type", "data"}) {
    if (wanted.contains(field) && !has_all_of(member_at(present, {field}), wanted.at(field))) {
      change[field] = wanted.at(field);
    }
  }
  for (const char* key : {"ca.crt", "reader-uri", "full-reader-uri"}) {
    if (member_at(present, {"data"}).contains(key) && !member_at(wanted, {"data"}).contains(key))
      change["data"][key] = nullptr;
  }
  if (!wanted.contains("spec")) return change;
  const json& has = member_at(present, {"spec"});
  const json& wants = wanted.at("spec");
  if (wanted.at("kind") == kube::kNetworkPolicies.kind) {
    if (has != wants) remove_additions(has, wants, change["spec"] = wants);
    return change;
  }
  constexpr const char* kRanges = "loadBalancerSourceRanges";
  const bool drops_ranges = has.contains(kRanges) && !wants.contains(kRanges);
  if (has_all_of(has, wants) && has.at("selector") == wants.at("selector") && !drops_ranges) return change;
  change["spec"] = wants;
  if (drops_ranges) change["spec"][kRanges] = nullptr;
  if (has.contains("selector")) remove_additions(has.at("selector"), wants.at("selector"), change["spec"]["selector"]);
  // Each excludes a field of ours.
  for (const char* field : {"maxUnavailable", "externalName"}) {
    if (has.contains(field)) change["spec"][field] = nullptr;
  }
  return change;
}

}  // namespace

std::string kubectl_in(const RedisCluster& cluster) {
  return "kubectl -n " + cluster.key.namespace_name;
}

void Upkeep::run() {
  keep_protection(*this);
  if (cluster.spec.paused) return keep_certificates(*this);
  memory.secrets.clear();
  keep_services();
  keep_certificates(*this);
  memory.settings.record ? keep_live_settings(*this) : keep_password(*this);
  keep_network_policy(*this);
  keep_configurations(*this);
  keep_stateful_sets(*this);
  keep_budgets();
  keep_claims(*this);
  keep_pods(*this);
  keep_successors(*this);
  keep_pods_behind_claimless_ones(*this);
  keep_listeners(*this);
  keep_users(*this);
}

void Upkeep::stop(Answer answer) {
  if (stopped_) return;
  again(answer.kind == Answer::Kind::kConflict ? Due::kNextRound : Due::kLater);
  answer_ = std::move(answer);
  stopped_ = true;
}

void Upkeep::failed(const kube::ApiError& error) {
  const Answer answer = kube::answer_of(error);
  if (answer.kind == Answer::Kind::kConflict) return again(Due::kNextRound);
  if (answer.kind != Answer::Kind::kRefused) return stop(answer);
  again(Due::kLater);
  if (error.text.contains("exceeded quota")) return trouble({"QuotaExceeded", "Forbidden", error.text});
  if (error.kind == kube::Failure::kForbidden && !error.text.contains("denied")) {
    return trouble({"PermissionMissing", "Forbidden", error.text});
  }
  trouble({"ObjectRefused", "Refused", error.text});
}

std::optional<kube::Object> Upkeep::find(const kube::ResourceKind& kind, const ClusterObjects::ByName& copies,
                                         const std::string& name) {
  if (kube::Object found = find_named(copies, name)) return found;
  if (stopped_) return std::nullopt;
  again(Due::kLater);
  auto read = parts.client.get(kind, {cluster.key.namespace_name, name}, call);
  if (read) return kube::object_of(std::move(*read));
  if (read.error().kind == kube::Failure::kNotFound) return kube::Object();
  failed(read.error());
  return std::nullopt;
}

bool Upkeep::may_use(const kube::ResourceKind& kind, const json& object) {
  const std::string& name = object_name(object);
  switch (ownership_of(object, cluster)) {
    case Ownership::kOurs:
      return true;
    case Ownership::kOrphan:
      return may_adopt();
    case Ownership::kEarlierOwner:
      trouble({"NameTaken", "EarlierOwner",
               fmt::format("{} {} belongs to a deleted RedisCluster of this name, and Kubernetes is removing it. If it "
                           "stays: {} delete {} {}",
                           kind.kind, name, kubectl_in(cluster), kind.plural, name)});
      return false;
    case Ownership::kForeign:
      break;
  }
  trouble({"NameTaken", "NotOurs",
           fmt::format("{} {} exists and does not belong to this RedisCluster. Give the RedisCluster another name, or, "
                       "if nothing needs that object: {} delete {} {}",
                       kind.kind, name, kubectl_in(cluster), kind.plural, name)});
  return false;
}

bool Upkeep::may_adopt() {
  if (!may_adopt_) {
    const auto live = find(kube::kRedisClusters, {}, cluster.key.name);
    may_adopt_ = live && *live && object_uid(**live) == cluster.uid && !is_being_deleted(**live);
  }
  return *may_adopt_;
}

bool Upkeep::keep(const kube::ResourceKind& kind, const kube::Object& present, json wanted, const ExtraMetadata& own,
                  const Trouble* refused) {
  return (!present || may_use(kind, *present)) && keep_checked(kind, present, std::move(wanted), own, refused);
}

bool Upkeep::keep_checked(const kube::ResourceKind& kind, const kube::Object& present, json wanted,
                          const ExtraMetadata& own, const Trouble* refused) {
  wanted = as_stored(std::move(wanted));
  hide_owner_if_protected(wanted["metadata"], cluster);
  add_metadata(wanted["metadata"], extra_metadata(cluster, own));
  const bool kept = present ? put_back(kind, *present, wanted, refused) : !!create(kind, wanted, refused);
  if (kept && kind == kube::kSecrets) memory.secrets.insert(object_name(wanted));
  return kept;
}

bool Upkeep::put_back(const kube::ResourceKind& kind, const json& present, const json& wanted, const Trouble* refused) {
  json change = content_patch(present, wanted);
  json metadata = metadata_patch(present.at("metadata"), wanted.at("metadata"));
  if (ownership_of(present, cluster) == Ownership::kOrphan && wanted.at("metadata").contains("ownerReferences")) {
    metadata["ownerReferences"] = wanted.at("metadata").at("ownerReferences");
  }
  if (change.empty() && metadata.empty()) return true;
  // Kubernetes lets nobody change these, so the next pass makes the object anew.
  const json& address = member_at(wanted, {"spec", "clusterIP"});
  if (change.contains("type") || (change.contains("data") && member_at(present, {"immutable"}) == true) ||
      (!address.is_null() && address != member_at(present, {"spec", "clusterIP"}))) {
    remove(kind, present);
    return false;
  }
  change["metadata"] = std::move(metadata);
  change["metadata"]["resourceVersion"] = kube::version_of(present);
  return patch(kind, present, std::move(change), refused);
}

bool Upkeep::may_write() {
  if (stopped_) return false;
  if (++writes_ <= kMostWritesOfPass) return true;
  again(Due::kNextRound);
  return false;
}

kube::Object Upkeep::create(const kube::ResourceKind& kind, json object, const Trouble* refused) {
  if (!may_write()) return nullptr;
  auto made = parts.client.create(kind, std::move(object), call);
  if (!made && refused && is_refusal(made.error())) {
    trouble({refused->type, refused->reason, made.error().text});
    again(Due::kLater);
    return nullptr;
  }
  if (!made) {
    failed(made.error());
    // No pod is started for a cluster that lacks its Services, Secrets or budgets.
    if (is_refusal(made.error())) answer_ = kube::answer_of(made.error());
    return nullptr;
  }
  again(Due::kNextRound);
  return kube::object_of(std::move(*made));
}

kube::Object Upkeep::replace(const kube::ResourceKind& kind, json object, std::string_view subresource) {
  if (!may_write()) return nullptr;
  auto stored = parts.client.replace(kind, std::move(object), call, subresource);
  if (!stored) {
    failed(stored.error());
    return nullptr;
  }
  again(Due::kNextRound);
  return kube::object_of(std::move(*stored));
}

bool Upkeep::patch(const kube::ResourceKind& kind, const json& object, json change, const Trouble* refused) {
  if (!may_write()) return false;
  change["metadata"]["uid"] = object_uid(object);
  const auto stored = parts.client.patch(kind, kube::key_of(object), change, call);
  if (stored) {
    again(Due::kNextRound);
  } else if (refused && is_refusal(stored.error())) {
    trouble({refused->type, refused->reason, stored.error().text});
    again(Due::kLater);
  } else {
    failed(stored.error());
  }
  return stored.has_value();
}

bool Upkeep::remove(const kube::ResourceKind& kind, const json& object, const char* propagation, bool any_version) {
  if (is_being_deleted(object) || !may_write()) return false;
  const kube::Removal removal{
      .uid = object_uid(object), .version = any_version ? "" : kube::version_of(object), .propagation = propagation};
  const auto removed = parts.client.remove(kind, kube::key_of(object), removal, call);
  removed ? again(Due::kNextRound) : failed(removed.error());
  return removed.has_value();
}

void Upkeep::keep_services() {
  if (const auto present = find(kube::kServices, objects.services, nodes_service_name(cluster.key.name))) {
    keep(kube::kServices, *present, nodes_service(cluster));
  }
  if (const auto present = find(kube::kServices, objects.services, cluster.key.name)) {
    keep(kube::kServices, *present, service(cluster), cluster.spec.service_metadata);
  }
  const std::string reader = reader_service_name(cluster.key.name);
  if (cluster.spec.ports.reader) {
    if (const auto present = find(kube::kServices, objects.services, reader))
      keep(kube::kServices, *present, reader_service(cluster));
  } else if (const kube::Object left = find_named(objects.services, reader)) {
    const bool is_listeners = !kube::label_of(*left, kListenerLabel).empty();
    if (!is_listeners && ownership_of(*left, cluster) == Ownership::kOurs) remove(kube::kServices, *left);
  }
}

void Upkeep::keep_budgets() {
  std::set<std::string> wanted;
  for (const auto& [shard, set] : objects.sets) {
    if (!cluster.spec.disruption_budget) break;
    wanted.insert(object_name(*set));
    if (const auto present = find(kube::kDisruptionBudgets, objects.budgets, object_name(*set))) {
      const auto next = objects.pods.find({shard, replicas_of(*set)});
      const bool has_successor =
          next != objects.pods.end() && is_successor(*next->second) && !is_being_deleted(*next->second);
      keep(kube::kDisruptionBudgets, *present,
           disruption_budget(cluster, shard, replicas_of(*set) + (has_successor ? 1 : 0)));
    }
  }
  for (const auto& [name, budget] : objects.budgets) {
    const auto shard = number_after(cluster.key.name, name);
    // Pods keep their budget while their StatefulSet is made again.
    const bool has_pods = cluster.spec.disruption_budget && shard && !objects.pods_of(*shard).empty();
    if (wanted.contains(name) || has_pods || ownership_of(*budget, cluster) != Ownership::kOurs) continue;
    remove(kube::kDisruptionBudgets, *budget);
  }
}

}  // namespace guccho::ops::kubernetes
