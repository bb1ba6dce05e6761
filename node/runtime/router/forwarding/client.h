// What lanes and jobs alike do with the client of a forwarded command.
#pragma once

#include <string>

#include "node/runtime/router/links/message.h"
#include "node/runtime/worker/connection/connection.h"

namespace guccho::runtime {

class Upstreams;

inline constexpr std::string_view kUncertainWrite =
    "UNCERTAIN the primary failed while the write was under way; it may or may not have been applied";

inline bool may_span_primaries(const WorkerState& worker) {
  return worker.config().router_span_primaries && !worker.routes().has_other_server;
}

// Whether single commands take part in the locks: see the directive router-atomic-commands.
inline bool isolates_commands(const WorkerState& worker) {
  return worker.config().router_atomic_commands && may_span_primaries(worker);
}

// Counts the error and answers with it. With `router-uncertain close`, UNCERTAIN closes the connection instead.
void answer_error(Connection& c, uint64_t sequence, std::string_view text);

// What checks rights while it runs takes those along that the client has now.
void attach_rights(Message& message, const Connection& c);

// For WAIT. `node` is an Upstream::number().
void note_write(Connection& c, const Upstreams& upstreams, uint32_t node);

}  // namespace guccho::runtime
