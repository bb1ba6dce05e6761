// A span without locks. Each slot's commands are a transaction of their own, and final when they have run.
#include "node/resp/reply_reader.h"
#include "node/runtime/router/commit/span.h"
#include "node/runtime/router/links/router_reply.h"

namespace guccho::runtime {

Steps Span::send_unlocked() {
  std::vector<Group*> due;
  std::vector<Call> calls;
  for (Group& group : groups_) {
    if (!is_good()) group.clear_pending();
    if (group.replies.empty()) continue;
    due.push_back(&group);
    Call& call = calls.emplace_back(Call{.message = std::move(group.pending), .route = Route(group.slots.front())});
    call.kind = {.purpose = end_turn ? Purpose::kTurns : Purpose::kCommands,
                 .version = pending_kind_.version,
                 .db = pending_kind_.db};
    if (call.message.checks_rights) call.message.proxy_exec = rights_;
  }
  if (calls.empty()) co_return;
  job.renew_deadline();
  co_await job.at_owners(calls);
  for (size_t i = 0; i < calls.size(); ++i) {
    const Call& call = calls[i];
    written_ |= call.message.writes && (call.ok() || call.state == Call::State::kUnknown);
    const std::string error = call.ok() ? "" : "-" + std::string(without_abort(job.failure(call))) + "\r\n";
    resp::Elements replies(call.ok() ? std::string_view(call.reply) : "");
    for (const Awaited& awaited : due[i]->replies) awaited.take(call.ok() ? replies.next() : error);
    due[i]->clear_pending();
  }
}

}  // namespace guccho::runtime
