// The owner's side of the order in a pipeline: requests of a router's link that have marks (resp/marks.h).
#pragma once

#include "node/runtime/worker/connection/connection.h"

namespace guccho::runtime {

// As CommandHandler::dispatch().
Dispatched dispatch_marked(Connection& c, resp::Marks marks, std::span<const std::string_view> args,
                           const Ahead::Command& known);

}  // namespace guccho::runtime
