// A connection as the caller of a command, and the refusal of its command.
#pragma once

#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/core/refusal.h"
#include "node/runtime/worker/core/worker_state.h"

namespace guccho::runtime {

commands::Caller caller_of(const Connection& c);
// It is a client of the router port, or of a node alone.
inline bool sees_one_server(const Connection& c) {
  const RouteTable& routes = c.home().routes();
  return c.router || (routes.is_alone && routes.serves_all && c.home().node().may_be_lone);
}
// Its commands take effect in their order, whichever nodes run them. The reader port promises no current data.
inline bool has_strict_order(const Connection& c) {
  return c.router && c.port_role != PortRole::kReader &&
         c.home().config().pipeline_order != config::PipelineOrder::kSlot;
}
inline bool takes_any_keys(const Connection& c) {
  return c.of_router || c.intake_run != 0 || sees_one_server(c);
}

// The locator sees to it that such a command touches only copies of another node's keys.
inline bool is_import(const Connection& c, const commands::CommandSpec& spec) {
  return c.importing && spec.where == commands::Where::kOwner && spec.has(commands::kWrite) && !spec.keys.empty();
}

// Answers with an error before execution. A transaction that is being queued is lost by it.
void refuse(Connection& c, const commands::CommandSpec* spec, const Refusal& refusal);
// The same. An EXEC is told that its transaction is lost.
void reject(Connection& c, const commands::CommandSpec* spec, Refusal refusal);
// Returns false after rejecting a command that the user may not run, and noting it for ACL LOG.
bool is_permitted(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args);

}  // namespace guccho::runtime
