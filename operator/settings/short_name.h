// Whether applications may reach a cluster by its short name, which is that of its Service without the namespace.
#pragma once

#include <string>

#include "operator/settings/record.h"

namespace guccho::ops {

// False if the user's certificate lacks `name`, or is about to be replaced by one without the cluster's short name.
bool allows_short_name(const SettingsRecord& record, const std::string& name);

}  // namespace guccho::ops
