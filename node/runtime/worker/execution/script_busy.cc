// A script that runs for longer than busy-reply-threshold: from then on its worker looks after its clients between the
// script's instructions, as redis-server does, and answers them -BUSY. Other workers go on; only when the script holds
// the exclusive section do they answer -BUSY, too, while they are parked.
#include <optional>
#include <shared_mutex>
#include <utility>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/runtime/worker/execution/script_run.h"
#include "node/runtime/worker/nested_turn.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {

namespace {

// Whether the worker serves the slots that the node's newest routes name.
bool has_current_role(Worker& worker) {
  const std::shared_ptr<const RouteTable> newest = worker.node().routes.current().first;
  return newest->is_primary == worker.routes().is_primary && newest->served == worker.routes().served;
}

}  // namespace

std::string_view ScriptRun::interrupt() {
  if (node_.shutdown.is_ending()) {
    // Nothing of it is kept: what was not replicated as a whole is not replicated.
    worker_.log_batch().empty_unit();
    return "The server is shutting down";
  }
  if (!busy_) {
    const int64_t limit = worker_.config().busy_reply_threshold.count();
    if (limit <= 0 || nanos_now() - started_ < static_cast<uint64_t>(limit) * 1'000'000) return {};
    enter_busy();
  }
  if (Worker* here = current_worker; here != nullptr) here->scripts().serve_while_busy(Millis(0));
  if (!busy_->killed()) return {};
  log::notice("{}", busy_->kill_text());
  return busy_->kill_text();
}

void ScriptRun::enter_busy() {
  const bool function = call_.kind == commands::ScriptCall::Kind::kFunction;
  log::warning(
      "Slow script detected: still in execution after {} milliseconds. You can try killing the script using the {} "
      "command.",
      (nanos_now() - started_) / 1'000'000, function ? "FUNCTION KILL" : "SCRIPT KILL");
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

// ---- turns within the turn ----

NestedTurn::NestedTurn(Worker& worker, scripting::BusyScriptPtr script)
    : worker_(worker),
      outside_(worker.mailbox().put_aside()),
      now_(worker.now()),
      gathering_(worker.read_ahead().interrupt()) {
  worker_.scripts().serving_busy_ = std::move(script);
  worker_.clock() = {.now = wall_now(), .command_start = nanos_now()};
}

NestedTurn::~NestedTurn() {
  worker_.mailbox().put_back(std::move(outside_));
  worker_.clock().now = now_;
  worker_.read_ahead().set_gathering(gathering_);
  worker_.note_turn(nanos_now());
  worker_.scripts().serving_busy_ = nullptr;
}

void ScriptRunner::serve_while_busy(Millis timeout) {
  const scripting::BusyScriptPtr script = node_.busy_scripts.one();
  if (!script) return;
  std::shared_lock quiet(node_.nested_turns, std::defer_lock);
  std::optional<NestedTurn> turn;
  Mailbox& mailbox = worker_.mailbox();
  worker_.poller().wait_for_clients(mailbox.begin_sleep(timeout), [&] {
    mailbox.end_sleep();
    quiet.lock();
    turn.emplace(worker_, script);
    worker_.read_ahead().run_rest_of_gathered();
  });
  // The script keeps the slots that it began with. If those have changed, end_absence() waits for its end.
  if (worker_.output().was_fenced() && !node_.fence.is_up() && has_current_role(worker_))
    worker_.output().end_absence();
  worker_.tasks().refuse_rest_of_batch();
  mailbox.run_posted();
  worker_.tasks().refuse_all();
  worker_.clients().tell_of_dead();
  mailbox.flush();
  worker_.output().flush();
}

}  // namespace guccho::runtime
