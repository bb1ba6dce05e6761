// Scripts that one node knows are known to the cluster. A router gets the text of a script that it lacks from the
// members, and gives it to each node ahead of the first EVALSHA (Upstream::give_scripts).
#include <fmt/core.h>

#include <algorithm>

#include "node/base/log.h"
#include "node/rdb/functions.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/procedures.h"
#include "node/runtime/router/router.h"
#include "node/runtime/worker/worker.h"
#include "node/scripting/shebang.h"

namespace guccho::runtime::procedures {

namespace {

void keep_script(Job& job, const Call& shown) {
  if (shown.ok()) (void)job.worker.script_inspector().evaluator().by_body(resp::text_of(shown.reply));
}

const cluster::NodeView* other_primary(const cluster::View& view) {
  const auto others = std::span(view.nodes).subspan(1);
  const auto found = std::ranges::find_if(others, [](const auto& n) { return n.slot_count != 0 && is_reachable(n); });
  return found == others.end() ? nullptr : &*found;
}

Steps ask_source(Job& job, Call& source, std::string request) {
  source.message.request = std::move(request);
  co_await job.at_node(source, job.worker.config().router_max_wait);
}

// The command that brings a library of another primary here. Empty: this node has it, or a client's version of it.
std::string request_to_copy(Job& job, const std::string& code) {
  const Result<scripting::LibraryHead> head = scripting::parse_library_head(code);
  if (!head) return {};
  const scripting::LibrariesPtr own = job.worker.node().functions.current();
  const auto found = own->by_name.find(head->name);
  if (found == own->by_name.end()) return encode({"FUNCTION", "LOAD", code});
  const std::string& own_code = found->second->code;
  const bool is_old_copy = own_code != code && job.router.copying().libraries.contains(own_code);
  return is_old_copy ? encode({"FUNCTION", "LOAD", "REPLACE", code}) : "";
}

// A replica gets them from its primary. Sets `done` unless it is to be tried again.
Steps copy_libraries(Job& job, Call& source, bool& done) {
  // Clients may load libraries meanwhile, so each round that copied something is checked by another one.
  constexpr int kRounds = 3;
  ScriptCopying& copying = job.router.copying();
  const bool may_lack_some =
      copying.is_new_primary || !copying.libraries.empty() || job.worker.node().functions.current()->by_name.empty();
  done = true;
  bool changed = may_lack_some;
  for (int round = 0; round < kRounds && std::exchange(changed, false) && job.worker.routes().is_primary; ++round) {
    const std::string dump = encode({"FUNCTION", "DUMP"});
    co_await ask_source(job, source, dump);
    done = source.state == Call::State::kDone;
    if (!source.ok()) co_return;
    const Result<std::vector<std::string>> codes =
        rdb::read_functions(rdb::payload_body(resp::text_of(source.reply)).value_or(""));
    if (!codes) co_return;
    for (const std::string& code : *codes) {
      Call load{.message = {.request = request_to_copy(job, code)}, .node = job.view().self().id};
      if (load.message.request.empty()) continue;
      job.worker.node().functions.note_copies({&code, 1});
      copying.libraries.insert(code);
      co_await job.at_node(load, std::nullopt);
      // ERR is the library's own fault. Other errors, such as OOM, pass.
      done = load.ok() || load.reply.starts_with("-ERR");
      if (!done) co_return;
      changed |= load.ok();
      log::notice("Copying a function library of node {}: {}", source.node.view(), resp::text_of(load.reply));
    }
  }
}

}  // namespace

// A node that misses it is given it later.
Steps script_load(Job& job) {
  const std::string reply = job.run_here(*job.spec, job.args);
  std::vector<Call> calls = for_other_nodes(job, job.request);
  if (!reply.starts_with('-')) co_await job.at_nodes(calls, kNodePatience);
  job.answer(reply);
}

Steps script_flush(Job& job) {
  const std::string reply = job.run_here(*job.spec, job.args);
  if (reply.starts_with('-')) co_return job.answer(reply);
  std::vector<Call> calls = for_other_nodes(job, job.request);
  co_await job.at_nodes(calls, std::nullopt);
  answer_for_nodes(job, calls, true);
}

Steps script_exists(Job& job) {
  const std::string own = job.run_here(*job.spec, job.args);
  if (!own.contains(":0")) co_return job.answer(own);
  std::vector<Call> calls = for_other_nodes(job, job.request);
  // An older node cannot hand its scripts out.
  std::erase_if(calls, [&](const Call& call) { return job.view().find(call.node)->is_older(); });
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
  std::vector<Call> calls = for_other_nodes(job, job.request);
  co_await job.at_nodes(calls, kNodePatience);
  auto telling = std::ranges::find_if(calls, &Call::ok);
  if (telling == calls.end()) {
    telling = std::ranges::find_if(
        calls, [](const Call& c) { return c.state == Call::State::kDone && !c.reply.starts_with("-NOTBUSY"); });
  }
  job.answer(telling != calls.end() ? telling->reply : job.run_here(*job.spec, job.args));
}

Steps fetch_script(Job& job) {
  const std::string_view sha = job.args[job.spec->parent != nullptr ? 2 : 1];
  std::vector<Call> calls = for_other_nodes(job, encode({"SCRIPT", "SHOW", sha}));
  co_await job.at_nodes(calls, kNodePatience);
  for (const Call& call : calls) keep_script(job, call);
  job.router.proceed(job);
}

Steps copy_scripts(Job& job) {
  // A client that makes a new text for each call fills the cache. The rest is fetched when somebody names it.
  constexpr size_t kMostScripts = 1000;
  const cluster::NodeView* primary = other_primary(job.view());
  if (primary == nullptr) co_return job.router.end_copying(false);
  const bool shows_scripts = !primary->is_older();
  Call source{.purpose = Purpose::kQuestions, .alone = true, .node = primary->id};
  bool done = false;
  co_await copy_libraries(job, source, done);
  if (done && shows_scripts) {
    const std::string list = encode({"CLUSTER", "ROUTER", "SCRIPTS"});
    co_await ask_source(job, source, list);
    done = source.state == Call::State::kDone;
    const std::string names = source.reply;
    resp::Elements shas(names);
    for (size_t i = 0; i < kMostScripts && shas.left() != 0 && source.ok(); ++i) {
      const std::string show = encode({"SCRIPT", "SHOW", resp::text_of(shas.next())});
      co_await ask_source(job, source, show);
      keep_script(job, source);
    }
  }
  if (source.lease) source.lease->spoil();  // nobody needs it again
  job.router.end_copying(done);
}

}  // namespace guccho::runtime::procedures
