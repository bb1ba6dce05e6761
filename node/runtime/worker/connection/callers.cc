// What a refusal does to a transaction and to a transfer.
#include "node/runtime/worker/connection/callers.h"

#include "node/commands/permission.h"
#include "node/runtime/worker/connection/rights.h"

namespace guccho::runtime {

using commands::CommandSpec;
using commands::Role;

commands::Caller caller_of(const Connection& c) {
  return {.client_id = c.id,
          .resp = c.resp,
          // A router reads here only while the primary's stream comes.
          .readonly = c.readonly && (!c.of_router || c.home().node().host.link_to_primary_up()),
          .asking = c.asking,
          .from_primary = c.intake_run != 0,
          .importing = c.importing,
          .no_touch = c.no_touch,
          .router = c.router,
          .of_router = c.of_router,
          .peeks = c.peeks,
          .wants_ages = c.wants_ages,
          .tls = c.tls,
          .ipv6 = c.ipv6,
          .listener = c.listener,
          .worker = c.home().index(),
          .db = c.db,
          .any_keys = takes_any_keys(c),
          .receipt = c.receipt,
          .kept_session = c.numbering.session,
          .kept_number = c.numbering.kept,
          .lock = c.transaction.part.lock,
          .routed_for = c.routed_for.id,
          .waited_ms = c.routed_for.waited_ms,
          .tracked = c.routed_for.tracks || (c.tracking && c.tracking->remembers()),
          .in_exec = false,
          .may_block = c.intake_run == 0,
          .user = c.user->unrestricted() ? nullptr : c.user};
}

void refuse(Connection& c, const CommandSpec* spec, const Refusal& refusal) {
  count_refusal(c.home().stats(), spec, refusal);
  if (role_of(spec) == Role::kExec) c.transaction = {};
  if (c.transaction.active) c.transaction.poisoned = true;
  // A transfer's pipeline would go on in the wrong database. No program has this run, since theirs are odd.
  constexpr uint64_t kLockedOut = 2;
  if (c.intake_run != 0 && role_of(spec) == Role::kSelect) c.intake_run = kLockedOut;
  resp::ReplyWriter(c.replies.target(), c.resp).error(refusal.text);
}

void reject(Connection& c, const CommandSpec* spec, Refusal refusal) {
  if (role_of(spec) == Role::kExec)
    refusal.text = exec_abort(refusal.text.substr(refusal.text.starts_with("ERR ") ? 4 : 0));
  refuse(c, spec, refusal);
}

bool is_permitted(Connection& c, const CommandSpec& spec, std::span<const std::string_view> args) {
  const acl::Verdict verdict = commands::check_permission(*c.user, spec, args);
  if (verdict) return true;
  c.last_command = &spec;
  const auto context = c.transaction.active ? acl::LogContext::kMulti : acl::LogContext::kTopLevel;
  note_denial(c, commands::denial_entry(*c.user, spec, args, verdict, context));
  reject(c, &spec, Refusal::other("NOPERM " + commands::denial_text(*c.user, spec, args, verdict, false)));
  return false;
}

}  // namespace guccho::runtime
