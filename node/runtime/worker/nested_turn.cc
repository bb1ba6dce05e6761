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

NestedTurn::NestedTurn(Worker& worker, Nesting nesting)
    : worker_(worker),
      now_(worker.now()),
      running_(std::exchange(worker.running(), {})),
      bus_ticket_(worker.take_bus_ticket()),
      partitions_(worker.held().put_aside()),
      gathering_(worker.read_ahead().interrupt()) {
  // The replies to earlier commands may leave once the log has their writes.
  worker_.append_finished_units();
  std::swap(log_batch_, worker_.log_batch());
  worker_.nesting() = std::move(nesting);
  worker_.clock() = {.now = wall_now(), .command_start = nanos_now()};
}

NestedTurn::~NestedTurn() {
  worker_.share_results();
  worker_.nesting() = {};
  std::swap(log_batch_, worker_.log_batch());
  worker_.held().put_back(partitions_);
  worker_.note_bus_ticket(bus_ticket_);
  worker_.running() = running_;
  worker_.clock().now = now_;
  worker_.read_ahead().set_gathering(gathering_);
  worker_.note_turn(nanos_now());
}

void Worker::serve_beside_script(Nesting nesting, Millis timeout) {
  const bool is_busy = nesting.busy != nullptr;
  std::shared_lock quiet(node_.nested_turns, std::defer_lock);
  const auto routes_of_script = std::pair(routes_, routes_version_);
  std::optional<NestedTurn> turn;
  poller_.wait_for_clients(mailbox_.begin_sleep(timeout), [&] {
    mailbox_.end_sleep();
    quiet.lock();
    turn.emplace(*this, std::move(nesting));
    node_.notice_absence();
    if (!only_answers()) {
      // Other workers' partitions may need newer routes. These serve the same slots, since no section has run.
      std::tie(routes_, routes_version_) = node_.routes.current();
      node_checks_.look_at_files();
      eviction_.forget_room();
    }
    mail_.read();
    read_ahead_.run_rest_of_gathered();
  });
  // The script keeps the slots that it began with. If those have changed, end_absence() waits for its end.
  if (output_.was_fenced() && !node_.fence.is_up() && has_current_role(*this)) end_absence();
  partitions_.retry();
  mailbox_.run_posted(is_busy ? Mailbox::Order::kAfterScript : Mailbox::Order::kBesideScript);
  if (is_busy) run_partition_work();
  publish_units();
  mail_.read();
  if (!only_answers() && !tracking_.changed.empty()) tracker_.send_broadcasts();
  share_results();
  output_.flush();
  if (!only_answers()) std::tie(routes_, routes_version_) = routes_of_script;
}

}  // namespace guccho::runtime
