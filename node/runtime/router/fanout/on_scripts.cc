// Scripts that one node knows are known to the cluster. A router gets the text of a script that it lacks from the
// members, and gives it to each node ahead of the first EVALSHA (Upstream::give_scripts).
#include <fmt/core.h>

#include <algorithm>

#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"

namespace guccho::runtime::procedures {

void keep_script(Job& job, const Call& shown) {
  if (shown.ok()) (void)job.uses.script_inspector.evaluator().by_body(resp::text_of(shown.reply));
}

// A node that misses it is given it later.
Steps script_load(Job& job) {
  const std::string reply = job.run_here(*job.command().spec, job.command().args);
  std::vector<Call> calls = for_other_nodes(job, job.command().request);
  if (!reply.starts_with('-')) co_await job.at_nodes(calls, kNodePatience);
  job.answer(reply);
}

Steps script_flush(Job& job) {
  const std::string reply = job.run_here(*job.command().spec, job.command().args);
  if (reply.starts_with('-')) co_return job.answer(reply);
  std::vector<Call> calls = for_other_nodes(job, job.command().request);
  co_await job.at_nodes(calls, std::nullopt);
  answer_for_nodes(job, calls, true);
}

Steps script_exists(Job& job) {
  const std::string own = job.run_here(*job.command().spec, job.command().args);
  if (!own.contains(":0")) co_return job.answer(own);
  std::vector<Call> calls = for_other_nodes(job, job.command().request);
  // Another server cannot hand its scripts out.
  std::erase_if(calls, [&](const Call& call) { return job.view().find(call.node)->is_other_server(); });
  co_await job.at_nodes(calls, kNodePatience);
  std::vector<resp::Elements> answers(1, resp::Elements(own));
  for (const Call& call : calls) answers.emplace_back(call.reply);
  std::string reply = fmt::format("*{}\r\n", answers.front().left());
  while (answers.front().left() != 0) {
    int64_t known = 0;
    for (resp::Elements& answer : answers) known |= resp::integer_of(answer.next());
    reply += known != 0 ? ":1\r\n" : ":0\r\n";
  }
  job.answer(reply);
}

Steps kill(Job& job) {
  std::vector<Call> calls = for_other_nodes(job, job.command().request);
  co_await job.at_nodes(calls, kNodePatience);
  auto telling = std::ranges::find_if(calls, &Call::ok);
  if (telling == calls.end()) {
    telling = std::ranges::find_if(
        calls, [](const Call& c) { return c.state == Call::State::kDone && c.fault != Fault::kNotBusy; });
  }
  job.answer(telling != calls.end() ? telling->reply : job.run_here(*job.command().spec, job.command().args));
}

Steps fetch_script(Job& job) {
  const std::string_view sha = job.command().args[job.command().spec->parent != nullptr ? 2 : 1];
  std::vector<Call> calls = for_other_nodes(job, encode({"SCRIPT", "SHOW", sha}));
  co_await job.at_nodes(calls, kNodePatience);
  for (const Call& call : calls) keep_script(job, call);
  job.proceed();
}

}  // namespace guccho::runtime::procedures
