// Judging a command by its user's rules away from the dispatcher, and noting denials for ACL LOG.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "node/acl/log.h"
#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/core/exec_job.h"

namespace guccho::runtime {

class NodeState;

// Why the caller's user may not do this, without the code NOPERM. Empty when it may.
std::string denial(NodeState& node, const commands::Caller& caller, const commands::CommandSpec& spec,
                   std::span<const std::string_view> args, acl::LogContext context);
// The whole error for a command that had to wait since it was allowed. With `exec`, for all commands of a transaction.
std::string late_denial(NodeState& node, const commands::Caller& caller, const commands::CommandSpec& spec,
                        std::span<const std::string_view> args, const ExecJob* exec);
// On the connection's worker. The entry does not name the client yet.
void note_denial(Connection& connection, acl::LogEntry entry);

// The error of a queued command that the user may not run (any more), noted for ACL LOG; empty when it may.
std::string exec_denial(commands::Session& session, const acl::User& user, const commands::CommandSpec& spec,
                        std::span<const std::string_view> args);

}  // namespace guccho::runtime
