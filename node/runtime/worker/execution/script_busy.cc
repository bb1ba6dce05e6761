// A script that takes long. After a millisecond its worker serves other clients between the script's instructions, as
// far as they need other partitions. After busy-reply-threshold, the commands that would wait for the script get -BUSY.
#include <utility>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/runtime/worker/execution/script_run.h"

namespace guccho::runtime {

namespace {

constexpr uint64_t kLongScriptNanos = 1'000'000;

}  // namespace

std::string_view ScriptRun::interrupt() {
  if (node_.shutdown.is_ending()) {
    // Nothing of it is kept: what was not replicated as a whole is not replicated.
    worker_.log_batch().empty_unit();
    return "The server is shutting down";
  }
  if (uses_.trial.has_failed()) return kTrialFailed;
  const uint64_t took = nanos_now() - started_;
  const int64_t limit = worker_.config().busy_reply_threshold.count();
  if (!busy_ && limit > 0 && took >= static_cast<uint64_t>(limit) * 1'000'000) enter_busy();
  // Only a trial keeps its effects apart from those of other commands.
  const bool only_answers = !uses_.trial.runs() || node_.workers.size() == 1 || node_.exclusive.inside();
  if (busy_server != nullptr && (busy_ || (!only_answers && took >= kLongScriptNanos)))
    busy_server->serve_beside_script({.is_on = true, .only_answers = only_answers, .busy = busy_}, Millis(0));
  if (!busy_ || !busy_->killed()) return {};
  log::notice("{}", busy_->kill_text());
  return busy_->kill_text();
}

// A script without keys may come to use any of them.
void ScriptRun::publish_partitions() {
  const bool stops_node = call_.keys.empty() && busy_->stops_keyless;
  busy_->partitions.store((stops_node ? worker_.held().all() : worker_.held().usable()).bits());
}

void ScriptRun::enter_busy() {
  const bool function = call_.kind == commands::ScriptCall::Kind::kFunction;
  log::warning("A script has run for {} ms. Unless it has written, {} stops it.", (nanos_now() - started_) / 1'000'000,
               function ? "FUNCTION KILL" : "SCRIPT KILL");
  busy_ = std::make_shared<scripting::BusyScript>();
  busy_->is_function = function;
  busy_->from_primary = from_primary_;
  if (function) busy_->name = call_.what;
  busy_->command.assign(context_.args.begin(), context_.args.end());
  busy_->started = std::chrono::steady_clock::now() - std::chrono::nanoseconds(nanos_now() - started_);
  if (written_) busy_->begin_write();
  // Clients that take this node for a redis-server learn of such a script by PING.
  busy_->stops_keyless = context_.caller.any_keys && worker_.routes().has_one_primary;
  publish_partitions();
  node_.busy_scripts.add(busy_);
  node_.workers.wake_all();
  holds_section_ = node_.exclusive.inside();
  if (holds_section_) {
    node_.exclusive.set_serving(true);
  } else {
    node_.exclusive.suspend();
  }
}

}  // namespace guccho::runtime
