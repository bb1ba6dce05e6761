// From a transfer's flags and the environment to the servers that they name.
#pragma once

#include "operator/app/options.h"
#include "operator/transfer/client/server.h"

namespace guccho::ops::app {

// Without a URI it is the local cluster, with the login of its default user.
Result<transfer::Server> cluster_of(const Transfer& command);
Result<transfer::Server> source_of(const Transfer& command);

}  // namespace guccho::ops::app
