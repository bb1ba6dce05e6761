// The turns of a script and its job.
#include "node/runtime/router/commit/script_fiber.h"

#include "node/runtime/worker/execution/script_run.h"

namespace guccho::runtime {

ScriptFiber::ScriptFiber(NodeState& node)
    : evaluator_(node.scripts), functions_(node.functions), fiber_([this] {
        resp::Buffer out;
        resp::ReplyWriter reply(out, run_.version);
        run_script(reply);
        result_ = out.view();
        runs_ = false;
      }) {}

void ScriptFiber::begin(Run run) {
  run_ = std::move(run);
  runs_ = true;
  is_cancelled_ = false;
  resume({});
}

void ScriptFiber::resume(std::string_view reply) {
  reply_ = reply;
  command_.reset();
  fiber_.resume();
}

void ScriptFiber::cancel() {
  is_cancelled_ = true;
  while (runs_) resume("-ERR The transaction over several primaries has ended\r\n");
}

void ScriptFiber::run_script(resp::ReplyWriter& reply) {
  const commands::ScriptCall& script = run_.call;
  if (script.kind == commands::ScriptCall::Kind::kFunction) {
    const Result<const scripting::Functions::Ready*> function = functions_.find(script.what);
    if (!function) return reply.error(scripting::error_reply(function.error()));
    if (*function == nullptr) return reply.error("ERR Function not found");
    return functions_.run(**function, script.keys, script.args, *this, reply);
  }
  Result<const scripting::Evaluator::Compiled*> compiled = evaluator_.by_sha(script.what);
  if (*compiled == nullptr) compiled = evaluator_.by_body(run_.body, scripting::Origin::kEval);
  if (!compiled) return reply.error(scripting::error_reply(compiled.error()));
  evaluator_.run(**compiled, script.keys, script.args, *this, reply);
}

void ScriptFiber::call(std::span<const std::string_view> args, resp::Version version, resp::Buffer& reply) {
  command_ = {args, version};
  fiber_.suspend();
  reply.append(reply_);
}

scripting::Permission ScriptFiber::may_call(std::span<const std::string_view> args) {
  return permission_to_call(run_.user.get(), args);
}

void ScriptFiber::log(int level, std::string_view text) {
  log_for_script(level, text);
}

std::string_view ScriptFiber::interrupt() {
  if (!is_cancelled_) fiber_.suspend();
  return is_cancelled_ ? "The transaction over several primaries has ended" : "";
}

std::unique_ptr<ScriptFiber> ScriptFibers::take(const Job& job) {
  if (in_use_ == kMostFibers) return nullptr;
  if (idle_.empty()) idle_.push_back(std::make_unique<ScriptFiber>(job.worker.node()));
  std::unique_ptr<ScriptFiber> fiber = std::move(idle_.back());
  idle_.pop_back();
  if (!fiber->is_usable()) return nullptr;
  ++in_use_;
  return fiber;
}

void ScriptFibers::give_back(const Job& job, std::unique_ptr<ScriptFiber> fiber) {
  if (in_use_-- == kMostFibers) job.jobs.wake_sleepers();
  idle_.push_back(std::move(fiber));
}

}  // namespace guccho::runtime
