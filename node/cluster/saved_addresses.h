// Removes the peers' addresses from the text of a nodes.conf.
#pragma once

#include <string>
#include <string_view>

#include "node/base/result.h"

namespace guccho::cluster {

// The peers stay members. The node reaches one again after a MEET, or when that peer calls.
Result<std::string> without_saved_addresses(std::string_view nodes_conf);

}  // namespace guccho::cluster
