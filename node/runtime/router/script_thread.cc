// The turns of a script's thread and its worker.
#include "node/runtime/router/script_thread.h"

#include "node/base/clock.h"
#include "node/runtime/worker/execution/script_run.h"

namespace guccho::runtime {

ScriptThread::ScriptThread(NodeState& node)
    : evaluator_(node.scripts), functions_(node.functions), thread_([this] { serve(); }) {}

ScriptThread::~ScriptThread() {
  {
    const std::lock_guard lock(mutex_);
    is_cancelled_ = stops_ = true;
  }
  changed_.notify_one();
  thread_.join();
}

void ScriptThread::begin(Run run) {
  {
    const std::lock_guard lock(mutex_);
    deadline_ = monotonic_now() + run.longest;
    run_ = std::move(run);
    is_cancelled_ = false;
    stage_ = Stage::kRuns;
  }
  changed_.notify_one();
}

bool ScriptThread::has_news() {
  const std::lock_guard lock(mutex_);
  return stage_ != Stage::kRuns;
}

void ScriptThread::answer(std::string_view reply, bool ends) {
  {
    const std::lock_guard lock(mutex_);
    reply_ = reply;
    is_cancelled_ = ends;
    stage_ = Stage::kRuns;
  }
  changed_.notify_one();
}

std::string ScriptThread::take_reply() {
  return std::exchange(reply_, {});
}

// Returns when it is this thread's turn again.
void ScriptThread::tell(Stage stage) {
  const std::function<void()> notify = run_.notify;
  std::unique_lock lock(mutex_);
  if (stops_) return;
  stage_ = stage;
  lock.unlock();
  notify();
  lock.lock();
  changed_.wait(lock, [this] { return stage_ == Stage::kRuns || stops_; });
}

void ScriptThread::serve() {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return stage_ == Stage::kRuns || stops_; });
  while (!stops_) {
    lock.unlock();
    resp::Buffer out;
    resp::ReplyWriter reply(out, run_.version);
    run_script(reply);
    reply_ = out.view();
    tell(Stage::kIdle);
    lock.lock();
  }
}

void ScriptThread::run_script(resp::ReplyWriter& reply) {
  const commands::ScriptCall& script = run_.call;
  if (script.kind == commands::ScriptCall::Kind::kFunction) {
    const Result<const scripting::Functions::Ready*> function = functions_.find(script.what);
    if (!function) return reply.error(scripting::error_reply(function.error()));
    if (*function == nullptr) return reply.error("ERR Function not found");
    return functions_.run(**function, script.keys, script.args, *this, reply);
  }
  const Result<const scripting::Evaluator::Compiled*> compiled =
      evaluator_.by_body(script.what, scripting::Origin::kEval);
  if (!compiled) return reply.error(scripting::error_reply(compiled.error()));
  evaluator_.run(**compiled, script.keys, script.args, *this, reply);
}

void ScriptThread::call(std::span<const std::string_view> args, resp::Version version, resp::Buffer& reply) {
  constexpr Millis kSlowCommand{100};
  if (const std::string_view end = interrupt(); !end.empty()) {
    return resp::ReplyWriter(reply, version).error("ERR " + std::string(end));
  }
  const Instant began = monotonic_now();
  command_ = {args, version};
  reply_ = "-ERR The server is shutting down\r\n";
  tell(Stage::kAsks);
  // The wait for a primary's successor is not the script's own time.
  if (const auto took = monotonic_now() - began; took >= kSlowCommand) deadline_ += took;
  reply.append(reply_);
}

scripting::Permission ScriptThread::may_call(std::span<const std::string_view> args) {
  return permission_to_call(run_.user.get(), args);
}

void ScriptThread::log(int level, std::string_view text) {
  log_for_script(level, text);
}

std::string_view ScriptThread::interrupt() {
  if (is_cancelled_) return "The transaction over several primaries has ended";
  if (monotonic_now() < deadline_) return {};
  return "A script on keys of several primaries may run for busy-reply-threshold only; its earlier writes stay";
}

}  // namespace guccho::runtime
