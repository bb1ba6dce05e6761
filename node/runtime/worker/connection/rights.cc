// Denials of commands that left their connection.
#include "node/runtime/worker/connection/rights.h"

#include "node/base/clock.h"
#include "node/commands/connection/client_text.h"
#include "node/commands/permission.h"

namespace guccho::runtime {

std::string denial(NodeState& node, const commands::Caller& caller, const commands::CommandSpec& spec,
                   std::span<const std::string_view> args, acl::LogContext context) {
  if (!caller.user) return {};
  const acl::Verdict verdict = commands::check_permission(*caller.user, spec, args);
  if (verdict) return {};
  // The connection's worker knows the client.
  const acl::LogEntry entry = commands::denial_entry(*caller.user, spec, args, verdict, context);
  node.workers.post_to_client(caller.worker, caller.client_id, [entry](Connection& c) { note_denial(c, entry); });
  return commands::denial_text(*caller.user, spec, args, verdict, false);
}

std::string late_denial(NodeState& node, const commands::Caller& caller, const commands::CommandSpec& spec,
                        std::span<const std::string_view> args, const ExecJob* exec) {
  if (exec == nullptr) {
    const std::string why = denial(node, caller, spec, args, acl::LogContext::kTopLevel);
    return why.empty() ? why : "NOPERM " + why;
  }
  for (const commands::QueuedCommand& q : exec->queue) {
    const std::string why = denial(node, caller, *q.spec, q.args, acl::LogContext::kMulti);
    if (!why.empty()) return exec_abort("NOPERM " + why);
  }
  return {};
}

void note_denial(Connection& connection, acl::LogEntry entry) {
  metrics::WorkerStats& stats = connection.home().stats();
  switch (entry.reason) {
    case acl::Denial::kCommand:
      stats.denied_commands.add();
      break;
    case acl::Denial::kKey:
      stats.denied_keys.add();
      break;
    case acl::Denial::kChannel:
      stats.denied_channels.add();
      break;
    case acl::Denial::kAuth:
      stats.auth_failures.add();
      break;
    case acl::Denial::kNone:
      break;
  }
  const UnixMillis now = wall_now();
  connection.update_usage();
  entry.client = commands::describe_client(connection, now);
  connection.home().node().users.note_denial(std::move(entry), now, connection.home().config().acllog_max_len);
}

std::string exec_denial(commands::Session& session, const acl::User& user, const commands::CommandSpec& spec,
                        std::span<const std::string_view> args) {
  const acl::Verdict verdict = commands::check_permission(user, spec, args);
  if (verdict) return {};
  note_denial(static_cast<Connection&>(session),
              commands::denial_entry(user, spec, args, verdict, acl::LogContext::kMulti));
  return commands::denial_in_exec(verdict);
}

}  // namespace guccho::runtime
