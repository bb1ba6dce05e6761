// Compares homes, also where one of them lacks its UID, and warns of Secrets that lead to another one.
#include "operator/backend/kubernetes/upkeep/home.h"

#include <fmt/format.h>

#include <utility>

#include "node/base/clock.h"
#include "operator/backend/kubernetes/encoding.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/login_addresses.h"
#include "operator/backend/kubernetes/metadata.h"

namespace guccho::ops::kubernetes {
namespace {

std::pair<std::string, std::string> name_and_uid(const std::string& home) {
  const size_t blank = home.find(' ');
  return {home.substr(0, blank), blank == std::string::npos ? "" : home.substr(blank + 1)};
}

}  // namespace

std::optional<std::string> present_home(Upkeep& upkeep) {
  const ObjectKey& key = upkeep.cluster.key;
  const auto found = upkeep.parts.client.get(kube::kNamespaces, {"", key.namespace_name}, upkeep.call);
  if (found) return key.str() + " " + object_uid(*found);
  const kube::Failure failure = found.error().kind;
  if (failure == kube::Failure::kForbidden || failure == kube::Failure::kNotFound) return key.str() + " ";
  return std::nullopt;
}

bool is_from_elsewhere(const Upkeep& upkeep, const json& secret, const std::string& home) {
  const auto [stored_name, stored_uid] = name_and_uid(value_in(secret, kHomeKey).value_or(""));
  const auto [name, uid] = name_and_uid(home);
  if (!stored_name.empty() && stored_name != name) return true;
  if (!stored_uid.empty() && !uid.empty()) return stored_uid != uid;
  // A restore leaves the Secret without an owner. While no pod runs, a needless new identity costs nothing.
  return ownership_of(secret, upkeep.cluster) == Ownership::kOrphan && upkeep.objects.pods.empty();
}

void report_other_namespace(Upkeep& upkeep, const kube::Object& before) {
  const auto other = before ? other_namespace_in(*before, upkeep.cluster) : std::nullopt;
  const kube::Object resource = other ? upkeep.parts.store.object(upkeep.cluster.key) : nullptr;
  if (!resource) return;
  const Event event{Event::Severity::kWarning, "SecretNamedOriginal",
                    fmt::format("Secret {} named the cluster in namespace {} until now. Restart the applications that "
                                "have read it, since they use that cluster",
                                object_name(*before), *other),
                    wall_now()};
  (void)upkeep.parts.client.create_event(*resource, event, upkeep.call);
}

}  // namespace guccho::ops::kubernetes
