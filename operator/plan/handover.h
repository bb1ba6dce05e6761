// Who may take a primary's role while that one still runs and agrees.
#pragma once

#include <functional>

#include "operator/plan/picture.h"

namespace guccho::ops {

// The in-sync replica of this primary's own shard that has the most data, of those that stay, that the world does not
// want to take away, and that `may` accepts; null: none. A complete replica comes before an incomplete one.
const Member* successor_of(const Picture& picture, const Member& primary,
                           const std::function<bool(const Member&)>& may);

// Redirections name this node's host, and a DNS cache may still have the address of its pod's predecessor. A hand-over
// that can wait does so.
bool has_stale_name(const Picture& picture, const Member& member);

}  // namespace guccho::ops
