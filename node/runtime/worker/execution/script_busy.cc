// A script that runs for longer than busy-reply-threshold: from then on its worker looks after its clients between the
// script's instructions, as redis-server does, and answers them -BUSY. Other workers go on; only when the script holds
// the exclusive section do they answer -BUSY, too, while they are parked.
#include <utility>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/runtime/worker/execution/script_run.h"

namespace guccho::runtime {

std::string_view ScriptRun::interrupt() {
  if (node_.shutdown.is_ending()) {
    // Nothing of it is kept: what was not replicated as a whole is not replicated.
    worker_.log_batch().empty_unit();
    return "The server is shutting down";
  }
  if (uses_.trial.has_failed()) return kTrialFailed;
  if (!busy_) {
    const int64_t limit = worker_.config().busy_reply_threshold.count();
    if (limit <= 0 || nanos_now() - started_ < static_cast<uint64_t>(limit) * 1'000'000) return {};
    enter_busy();
  }
  if (busy_server != nullptr) busy_server->serve_while_busy(Millis(0));
  if (!busy_->killed()) return {};
  log::notice("{}", busy_->kill_text());
  return busy_->kill_text();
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
  node_.busy_scripts.add(busy_);
  // Replies of earlier commands of this turn may leave once the log has what those commands wrote.
  worker_.append_finished_units();
  holds_section_ = node_.exclusive.inside();
  if (holds_section_) {
    node_.exclusive.set_serving(true);
  } else {
    node_.exclusive.suspend();
  }
}

}  // namespace guccho::runtime
