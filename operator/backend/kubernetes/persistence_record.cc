// Writes and reads the record.
#include "operator/backend/kubernetes/persistence_record.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/words.h"
#include "operator/backend/kubernetes/encoding.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/metadata.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/volumes.h"
#include "operator/model/render.h"

namespace guccho::ops::kubernetes {
namespace {

std::optional<PersistenceInForce> persistence_in(const json& secret) {
  std::vector<std::string> words =
      split_line(value_in(secret, kPersistenceKey).value_or("")).value_or(std::vector<std::string>());
  words.resize(3);
  for (const PersistenceMode mode : {PersistenceMode::kNone, PersistenceMode::kSnapshot, PersistenceMode::kLog}) {
    if (words[0] == to_string(mode)) return PersistenceInForce{mode, words[1], words[2] == "chosen"};
  }
  return std::nullopt;
}

}  // namespace

std::string persistence_text(const PersistenceInForce& persistence) {
  return fmt::format("{}{}{}{}", to_string(persistence.mode), persistence.size.empty() ? "" : " ", persistence.size,
                     persistence.size_is_chosen ? " chosen" : "");
}

std::optional<PersistenceInForce> earlier_persistence(const RedisCluster& cluster, const ClusterObjects& objects) {
  const kube::Object secret = find_named(objects.secrets, settings_secret_name(cluster.key.name));
  const Ownership ownership = secret ? ownership_of(*secret, cluster) : Ownership::kForeign;
  const bool has_secret = ownership == Ownership::kOurs || ownership == Ownership::kOrphan;
  if (auto recorded = has_secret ? persistence_in(*secret) : std::nullopt) return recorded;
  if (!has_secret && objects.sets.empty() && cluster.status.nodes.empty()) return std::nullopt;
  // A release without the record has run the cluster just as its spec says, and with `none` where that names no mode.
  return PersistenceInForce{.mode = cluster.spec.persistence.mode, .size = cluster.spec.persistence.storage.size};
}

uint64_t largest_bound_claim(const ClusterObjects& objects) {
  uint64_t largest = 0;
  for (const auto& [name, claim] : objects.claims) {
    if (!was_never_bound(*claim) && !is_being_deleted(*claim))
      largest = std::max(largest, quantity_bytes(storage_asked_by(*claim).size));
  }
  return largest;
}

}  // namespace guccho::ops::kubernetes
