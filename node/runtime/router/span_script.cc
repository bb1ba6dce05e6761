// A script or function whose keys lie on several primaries. Its commands run in the span, one after the other.
#include <algorithm>

#include "node/commands/numbers.h"
#include "node/routing/cross_slot.h"
#include "node/runtime/router/router.h"
#include "node/runtime/router/span_commands.h"
#include "node/runtime/worker/connection/rights.h"
#include "node/runtime/worker/execution/script_run.h"

namespace guccho::runtime::spanning {
namespace {

using commands::ScriptCall;

// Half of a lock's life, since a transaction may have other commands.
constexpr Millis kLongestScript = locks::kLongestLock / 2;

struct FoundScript {
  ScriptCall call;
  uint32_t flags = 0;
  scripting::ScriptCache::Entry script = nullptr;  // has the body
  std::string error = {};

  bool has(scripting::ScriptFlag flag) const { return (flags & scripting::kCompatible) == 0 && (flags & flag) != 0; }
};

FoundScript find_script(Worker& worker, const SpanCommand& c) {
  FoundScript found{.call = {.read_only = c.spec.has(commands::kReadonly),
                             .what = c.args[1],
                             .keys = c.args.subspan(3, c.keys.size()),
                             .args = c.args.subspan(3 + c.keys.size())}};
  if (c.spec.role == commands::Role::kCallFunction) {
    found.call.kind = ScriptCall::Kind::kFunction;
    const auto function = worker.node().functions.find(c.args[1]);
    function ? void(found.flags = function->info().flags) : void(found.error = "ERR Function not found");
    return found;
  }
  if (c.spec.role == commands::Role::kEvalSha) {
    found.script = worker.node().scripts.find(c.args[1]);
    if (!found.script) found.error = "NOSCRIPT No matching script. Please use EVAL.";
  } else if (const auto compiled = worker.script_inspector().evaluator().by_body(c.args[1], scripting::Origin::kEval)) {
    found.script = (*compiled)->script;
  } else {
    found.error = scripting::error_reply(compiled.error());
  }
  if (!found.script) return found;
  found.call.what = found.script->body;
  found.flags = found.script->head.flags;
  return found;
}

std::string_view refusal_of_script(const FoundScript& found) {
  if (!found.error.empty()) return found.error;
  if (found.has(scripting::kNoCluster)) return "ERR Can not run script on cluster, 'no-cluster' flag is set.";
  const bool declares_writes = (found.flags & (scripting::kCompatible | scripting::kNoWrites)) == 0;
  return found.call.read_only && declares_writes ? "ERR Can not execute a script with write flag using *_ro command."
                                                 : "";
}

std::string error_reply_of(std::string_view text) {
  resp::Buffer out;
  resp::ReplyWriter(out, resp::Version::kResp2).error(text);
  return std::string(out.view());
}

// One command of the script. It has its reply at the end.
Steps serve_command(Span& span, const FoundScript& found, const ScriptThread::Command& asked, std::string& reply) {
  const commands::CommandSpec* spec = commands::resolve(asked.args);
  const bool read_only = found.call.read_only || found.has(scripting::kNoWrites);
  std::string error = why_script_may_not(span.job.worker.node(), span.caller, spec, asked.args, read_only);
  if (error.empty() && (spec->scope == commands::Scope::kAllShards || spec->scope == commands::Scope::kOnePrimary ||
                        commands::has_patterns_beyond_slot(*spec, asked.args))) {
    error = routing::kNeedsOnePrimary;
  }
  if (error.empty() && spec->scope == commands::Scope::kRefused) error = commands::kNoClusterSupport;
  if (!error.empty()) co_return void(reply = error_reply_of(error));
  if (spec->role == commands::Role::kSelect) co_return co_await select_in_span(span, asked.args, reply);
  const SpanCommand command(*spec, asked.args, reply);
  for (size_t i = 0; i < command.keys.size(); ++i) {
    if (!span.holds(command.slot(i)) && span.is_good()) co_await span.extend(command.slot(i));
    if (span.holds(command.slot(i))) continue;
    co_return void(reply = error_reply_of("ERR The script could not lock a key that it has not declared"));
  }
  co_await span.use(span.db(), asked.version);
  // A script without flags is judged at its first write, and then at all owners.
  if ((found.flags & scripting::kCompatible) != 0 && !span.has_written() && spec->has(commands::kWrite)) {
    co_await span.judge_at_others(command.keys.empty() ? span.any_slot() : command.slot(0), spec->flags, reply);
    if (!reply.empty()) co_return;
    span.judge_next(spec->flags);
  }
  co_await run_in_span(span, command);
  co_await span.flush();
}

}  // namespace

// It takes a thread only when it has its locks. Else the scripts that wait for locks could have all threads.
Steps script(Span& span, const SpanCommand& c) {
  Job& job = span.job;
  const FoundScript found = find_script(job.worker, c);
  if (const std::string_view error = refusal_of_script(found); !error.empty())
    co_return void(c.reply = error_reply_of(error));
  std::unique_ptr<ScriptThread> thread;
  for (;;) {
    thread = job.router.take_script_thread();
    if (thread) break;
    co_await job.sleep();
  }
  const Database db = span.db();
  const resp::Version version = span.version();
  const Millis threshold = job.worker.config().busy_reply_threshold;
  const Instant end = job.router.upstreams().now() + kLongestScript;
  thread->begin({.call = found.call,
                 .version = version,
                 .user = span.caller.user,
                 .longest = threshold > Millis(0) ? std::min(threshold, kLongestScript) : kLongestScript,
                 .notify = job.waker()});
  for (;;) {
    while (!thread->has_news()) co_await job.sleep();
    if (thread->command() == nullptr) break;
    std::string reply;
    co_await serve_command(span, found, *thread->command(), reply);
    const bool ends = !span.is_good() || job.router.upstreams().now() >= end;
    thread->answer(span.is_good() ? reply : "-ERR The transaction over several primaries has ended\r\n", ends);
  }
  c.reply = thread->take_reply();
  job.router.give_back(std::move(thread));
  co_await span.use(db, version);
}

}  // namespace guccho::runtime::spanning
