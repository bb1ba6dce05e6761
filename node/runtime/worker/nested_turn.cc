// A worker's turn within the turn of a script.
#include "node/runtime/worker/nested_turn.h"

#include <optional>
#include <shared_mutex>

#include "node/base/clock.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {
namespace {

// Whether the worker serves the slots that the node's newest routes name.
bool has_current_role(Worker& worker) {
  const std::shared_ptr<const RouteTable> newest = worker.node().routes.current().first;
  return newest->is_primary == worker.routes().is_primary && newest->served == worker.routes().served;
}

}  // namespace

NestedTurn::NestedTurn(Worker& worker, scripting::BusyScriptPtr script)
    : worker_(worker),
      outside_(worker.mailbox().put_aside()),
      now_(worker.now()),
      gathering_(worker.read_ahead().interrupt()) {
  worker_.set_serving_busy(std::move(script));
  worker_.clock() = {.now = wall_now(), .command_start = nanos_now()};
}

NestedTurn::~NestedTurn() {
  worker_.mailbox().put_back(std::move(outside_));
  worker_.clock().now = now_;
  worker_.read_ahead().set_gathering(gathering_);
  worker_.note_turn(nanos_now());
  worker_.set_serving_busy(nullptr);
}

void Worker::serve_while_busy(Millis timeout) {
  const scripting::BusyScriptPtr script = node_.busy_scripts.one();
  if (!script) return;
  std::shared_lock quiet(node_.nested_turns, std::defer_lock);
  std::optional<NestedTurn> turn;
  poller_.wait_for_clients(mailbox_.begin_sleep(timeout), [&] {
    mailbox_.end_sleep();
    quiet.lock();
    turn.emplace(*this, script);
    read_ahead_.run_rest_of_gathered();
  });
  // The script keeps the slots that it began with. If those have changed, end_absence() waits for its end.
  if (output_.was_fenced() && !node_.fence.is_up() && has_current_role(*this)) end_absence();
  tasks_.refuse_rest_of_batch();
  mailbox_.run_posted();
  tasks_.refuse_all();
  clients_.tell_of_dead();
  mailbox_.flush();
  output_.flush();
}

}  // namespace guccho::runtime
