// The user as which the nodes of a managed cluster log in to each other.
#pragma once

#include <string_view>

namespace guccho {

// No command lists, reads or changes it. The colon keeps the name apart from those of Kubernetes' objects.
inline constexpr std::string_view kNodeUser = "guccho:node";

}  // namespace guccho
