// A transaction with FT commands. They run after its commit, and their replies take their places among the others.
#include <fmt/core.h>

#include "node/resp/reply_reader.h"
#include "node/runtime/router/search/procedures.h"

namespace guccho::runtime::procedures {

Steps exec_with_searches(Job& job, ClusterCatalog& catalog, Coordinator& coordinator, Procedure exec) {
  const std::vector<commands::QueuedSearch>& searches = job.command().exec->searches;
  std::string others = "*0\r\n";
  job.answer_to = [&others](std::string_view answer) { others = answer; };
  if (!job.command().exec->queue.empty() || !job.command().exec->watched.empty()) co_await exec(job);
  job.answer_to = nullptr;
  if (!others.starts_with('*') || others.starts_with("*-")) co_return job.answer(others);

  resp::Elements replies(others);
  const size_t count = replies.left();
  std::string whole = fmt::format("*{}\r\n", count + searches.size());
  for (const auto& [command, place] : searches) {
    if (job.client == nullptr) co_return;
    while (replies.left() != 0 && count - replies.left() < place) whole += replies.next();
    std::string reply;
    job.answer_to = [&reply](std::string_view answer) { reply = answer; };
    JobCommand::Ptr transaction = job.set_command(JobCommand::of(*command.spec, command.args, Slot()));
    job.renew_deadline();
    co_await search_command(job, catalog, coordinator);
    job.answer_to = nullptr;
    job.set_command(std::move(transaction));
    whole += has_room_for(2 * reply.size() + whole.size()) || whole.size() + reply.size() < SearchJob::kUncheckedBytes
                 ? reply
                 : fmt::format("-{}\r\n", kNoRoomForReply);
  }
  job.answer(whole += replies.rest());
}

}  // namespace guccho::runtime::procedures
