// The home of a record: the cluster and the namespace that it was made for. A record with another home is a copy.
#pragma once

#include <optional>
#include <string>

#include "operator/backend/kubernetes/upkeep/upkeep.h"

namespace guccho::ops::kubernetes {

// The key in the Secret of the live settings. Its value is "NAMESPACE/NAME UID", with the namespace's UID.
inline constexpr const char* kHomeKey = "home";

// The UID is empty if the operator may not read the namespace. Returns nullopt if the API server does not answer.
std::optional<std::string> present_home(Upkeep& upkeep);
// Whether this Secret was restored from another place than `home`.
bool is_from_elsewhere(const Upkeep& upkeep, const json& secret, const std::string& home);
// Warns by an event if the Secret of a login named the original's Service. `before` is the Secret that the operator has
// just rewritten, or null.
void report_other_namespace(Upkeep& upkeep, const kube::Object& before);

}  // namespace guccho::ops::kubernetes
