// Removes the peers' addresses from the text of a nodes.conf.
#pragma once

#include <string>
#include <string_view>

#include "node/base/result.h"

namespace guccho::cluster {

// Returns the text without the addresses. The peers stay members: this node reaches a peer again after a MEET, or when
// that peer connects.
Result<std::string> without_saved_addresses(std::string_view nodes_conf);

}  // namespace guccho::cluster
