// The jobs of subscriptions and of client-side caching.
#pragma once

#include "node/runtime/router/forwarding/job.h"
#include "node/runtime/router/pubsub/relay.h"

namespace guccho::runtime::procedures {

// Before SUBSCRIBE, its kin and CLIENT TRACKING, so that the client misses nothing that happens after the reply.
Steps open_relay(Job& job, Relay& relay);
// For Jobs::answer_with_invalidations().
Steps await_invalidations(Job& job, Relay& relay, std::string reply);
// Whether the arguments of CLIENT TRACKING name a client ID of another node.
bool redirects_to_other_node(const Connection& c, std::span<const std::string_view> args);

}  // namespace guccho::runtime::procedures
