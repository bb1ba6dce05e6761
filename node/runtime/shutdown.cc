// The orderly end of the process, by SIGTERM, SHUTDOWN or the admin service: the primary role is handed over, or at
// least the replicas get what they lack; until then it may be aborted. Then the files get the last writes, and the
// threads end. As in Redis, a node that cannot save goes on serving.
//
// With shutdown-linger the node goes on answering in between. Whoever sends clients here (a Service of Kubernetes)
// needs a moment to learn that the node is not ready any more: connections are left alone for the first half of the
// time, and end in the second half, each when it has no command under way, so that its client finds another node.
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <climits>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/replication/replication.h"
#include "node/runtime/node.h"

namespace guccho::runtime {
namespace {

// For replicas, after a hand-over that took all of shutdown-timeout.
constexpr Millis kLeastWait(1000);
// After a hand-over. Routers send here until they hear of it, and a write that gets no answer is UNCERTAIN to them.
constexpr Millis kRedirectTime(250);

}  // namespace

void Node::request_stop() {
  stop_asked_.store(true);
  stop_event_.notify();
}

void Node::begin_shutdown(bool with_hand_over, bool wait) {
  if (!with_hand_over) stop_without_hand_over_.store(true);
  if (!wait) stop_now_.store(true);
  request_stop();
}

void Node::shutdown(const commands::ShutdownOptions& options, commands::Deferred reply_to) {
  {
    const std::lock_guard lock(shutdowns_mutex_);
    shutdowns_.push_back(reply_to);
  }
  shutdown_options_.store(options);
  // With a script in the way that does not end, the primary role cannot be handed over.
  begin_shutdown((options.failover || (!options.now && !options.force)) && !busy_scripts_.any(),
                 options.failover || !options.now);
}

bool Node::abort_shutdown() {
  if (!abortable_.exchange(false)) return false;
  stop_asked_.store(false);
  stop_event_.notify();
  return true;
}

void Node::run() {
  for (;;) {
    while (!stop_asked_.load()) {
      pollfd wait{.fd = stop_event_.fd(), .events = POLLIN, .revents = 0};
      if (poll(&wait, 1, -1) > 0) stop_event_.on_events(POLLIN);
    }
    log::notice("User requested shutdown...");
    if (is_restoring()) break;
    abortable_.store(true);
    stop_asked_.store(false);
    prepare_to_stop();
    if (!abortable_.exchange(false)) {
      log::notice("Shutdown was aborted (SHUTDOWN ABORT)");
    } else if (const auto asked = shutdown_options_.load();
               asked.safe && !asked.force && !view()->lone && view()->self().slot_count > 0) {
      log::warning("The node does not stop, since no replica took its slots over (SHUTDOWN SAFE)");
    } else if (const Status closed = close_files(); closed || shutdown_options_.load().force) {
      break;
    } else {
      log::warning("The node does not stop, since it cannot save: {}. SHUTDOWN NOSAVE stops it.", closed.error().text);
      tell_core(cluster::FilesEnded{});
      stop_asked_.store(false);
    }
    shutdown_options_.store({});
    writes_end_.store(false);
    stop_without_hand_over_.store(false);
    stop_now_.store(false);
    sends_clients_away_.store(false);
    refuse_shutdowns();
  }
  stop_threads();
  log::notice("Guccho is now ready to exit, bye bye...");
}

Status Node::close_files() {
  stop_asked_.store(true);
  const bool saves = shutdown_options_.load().save || !config()->save.empty();
  if (!saves && !config()->appendonly) return {};
  writes_end_.store(true);
  return persistence_.prepare_exit(saves, [this] { return !shutdown_options_.load().nosave; });
}

void Node::refuse_shutdowns() {
  std::vector<commands::Deferred> waiting;
  {
    const std::lock_guard lock(shutdowns_mutex_);
    waiting.swap(shutdowns_);
  }
  for (const commands::Deferred& d : waiting) complete(d, "-ERR Errors trying to SHUTDOWN. Check logs.\r\n");
}

void Node::prepare_to_stop() {
  const auto config = this->config();
  const Millis timeout = config->shutdown_timeout;
  Instant deadline = monotonic_now() + timeout;
  hand_over_before_stop(deadline);
  if (config->shutdown_linger > config::Seconds(0) && may_wait()) {
    linger(config->shutdown_linger);
    deadline += config->shutdown_linger;
    // A replica may have come into sync meanwhile.
    hand_over_before_stop(deadline);
  }
  if (!may_wait() || !view_.load()->self().is_primary() || replication_->replica_count() == 0) return;
  wait_for_lagging_replicas(std::max(deadline, monotonic_now() + std::min(timeout, kLeastWait)));
}

void Node::hand_over_before_stop(Instant deadline) {
  if (!may_wait() || stop_without_hand_over_.load() || monotonic_now() >= deadline) return;
  if (!view_.load()->self().is_primary() || replication_->good_replicas() == 0) return;
  const Result<std::string> outcome = hand_over_role(deadline, [this] { return may_wait(); });
  log::notice("Hand-over before stopping: {}", outcome ? *outcome : outcome.error().text);
  if (outcome) serve_until(monotonic_now() + kRedirectTime);
}

void Node::linger(config::Seconds time) {
  log::notice("Answering clients for {} s before stopping", time.count());
  const Instant begin = monotonic_now();
  const Instant end = begin + time;
  serve_until(begin + (end - begin) / 2);
  sends_clients_away_.store(may_wait(), std::memory_order_relaxed);
  serve_until(end);
}

void Node::serve_until(Instant end) {
  for (Instant now = monotonic_now(); may_wait() && now < end; now = monotonic_now()) {
    pollfd wait{.fd = stop_event_.fd(), .events = POLLIN, .revents = 0};
    const auto timeout = std::chrono::ceil<Millis>(end - now).count();
    // Notified when somebody wants the end at once, or takes the stop back.
    if (poll(&wait, 1, static_cast<int>(std::min<int64_t>(timeout, INT_MAX))) > 0) stop_event_.on_events(POLLIN);
  }
}

// No client is told any more that its write was done, so that what the replicas lack does not grow.
void Node::wait_for_lagging_replicas(Instant deadline) {
  writes_end_.store(true);
  pass_all_workers(deadline);
  const int64_t end = log_.head();
  replication_->ask_for_acknowledgements();
  log::notice("Waiting for replicas before shutting down.");
  std::vector<std::string> lagging;
  do {
    usleep(2000);  // the replication thread takes acknowledgements as they come; there is nothing to be woken by
    // A replica that waits for its data set gets none while a script keeps a worker from making it.
    auto now = replication_->lagging(end, busy_scripts_.any());
    if (!now) continue;
    lagging = std::move(*now);
    if (lagging.empty()) return;
  } while (may_wait() && monotonic_now() < deadline);
  for (const std::string& replica : lagging) log::warning("Stopping without replica {}", replica);
}

// Returns when each worker has ended the turn that it is in and begun another one, or at the deadline: what it took
// before is in the log.
void Node::pass_all_workers(Instant deadline) {
  constexpr int kTurns = 2;
  for (int turn = 0; turn < kTurns; ++turn) {
    const auto passed = std::make_shared<std::atomic<size_t>>(0);
    for (auto& w : workers_) w->post([passed] { passed->fetch_add(1); });
    while (passed->load() < workers_.size() && may_wait() && monotonic_now() < deadline) usleep(500);
  }
}

}  // namespace guccho::runtime
