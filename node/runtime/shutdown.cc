// The steps of a shutdown, on the main thread.
#include "node/runtime/shutdown.h"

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
// For the last replies. A client that does not read, or a silent node, delays the end by so much.
constexpr Millis kLastReplies(2000);

uint8_t flag_if(bool condition, ShutdownState::Flag flag) {
  return condition ? flag : 0;
}

}  // namespace

// ---- requests ----

void Shutdown::request_stop() {
  state_.shutdown.request();
  stop_event_.notify();
}

void Shutdown::begin(bool hand_over, bool wait) {
  state_.shutdown.request(flag_if(!hand_over, ShutdownState::kNoHandOver) | flag_if(!wait, ShutdownState::kNoWait));
  stop_event_.notify();
}

void Shutdown::shutdown(const commands::ShutdownOptions& options, commands::Deferred reply_to) {
  {
    const std::lock_guard lock(shutdowns_mutex_);
    shutdowns_.push_back(reply_to);
  }
  // With a script in the way that does not end, the primary role cannot be handed over.
  const bool hand_over = (options.failover || (!options.now && !options.force)) && !state_.busy_scripts.any();
  state_.shutdown.request(
      flag_if(!hand_over, ShutdownState::kNoHandOver) |
          flag_if(options.now && !options.failover, ShutdownState::kNoWait) |
          flag_if(options.save, ShutdownState::kSave) | flag_if(options.nosave, ShutdownState::kNoSave) |
          flag_if(options.force, ShutdownState::kForce) | flag_if(options.safe, ShutdownState::kSafe),
      ShutdownState::kOptions);
  stop_event_.notify();
}

bool Shutdown::abort_shutdown() {
  if (!state_.shutdown.abort()) return false;
  stop_event_.notify();
  return true;
}

// ---- the steps ----

bool Shutdown::may_wait() const {
  return state_.shutdown.may_wait();
}

void Shutdown::wait() {
  for (;;) {
    while (!state_.shutdown.is_requested()) {
      pollfd wait{.fd = stop_event_.fd(), .events = POLLIN, .revents = 0};
      if (poll(&wait, 1, -1) > 0) stop_event_.on_events(POLLIN);
    }
    log::notice("User requested shutdown...");
    if (node_.files().is_restoring()) return;
    if (attempt()) return finish_clients();
    state_.pauses.pause_for_shutdown(false);
    state_.locks.with_state([](SharedLocks::State& state) { state.is_closed = false; });
    refuse_shutdowns();
  }
}

bool Shutdown::attempt() {
  ShutdownState& shutdown = state_.shutdown;
  shutdown.begin_preparing();
  prepare_to_stop();
  if (!shutdown.begin_closing()) {
    log::notice("Shutdown was aborted (SHUTDOWN ABORT)");
    return false;
  }
  const std::shared_ptr<const cluster::View> view = state_.view();
  if (shutdown.has(ShutdownState::kSafe) && !shutdown.has(ShutdownState::kForce) && !view->lone &&
      view->self().slot_count > 0) {
    log::warning("The node does not stop, since no replica took its slots over (SHUTDOWN SAFE)");
    shutdown.give_up(true);
    return false;
  }
  const Status closed = close_files();
  if (closed || shutdown.has(ShutdownState::kForce)) return true;
  log::warning("The node does not stop, since it cannot save: {}. SHUTDOWN NOSAVE stops it.", closed.error().text);
  node_.tell_core(cluster::FilesEnded{});
  shutdown.give_up(false);
  return false;
}

Status Shutdown::close_files() {
  const bool saves = state_.shutdown.has(ShutdownState::kSave) || !state_.config()->save.empty();
  if (!saves && !state_.config()->appendonly) return {};
  state_.pauses.pause_for_shutdown(true);
  return node_.persistence().prepare_exit(saves, [this] { return !state_.shutdown.has(ShutdownState::kNoSave); });
}

void Shutdown::refuse_shutdowns() {
  std::vector<commands::Deferred> waiting;
  {
    const std::lock_guard lock(shutdowns_mutex_);
    waiting.swap(shutdowns_);
  }
  for (const commands::Deferred& d : waiting)
    state_.workers.complete(d, "-ERR Errors trying to SHUTDOWN. Check logs.\r\n");
}

void Shutdown::prepare_to_stop() {
  const auto config = state_.config();
  const Millis timeout = config->shutdown_timeout;
  Instant deadline = monotonic_now() + timeout;
  hand_over_before_stop(deadline);
  if (config->shutdown_linger > config::Seconds(0) && may_wait()) {
    linger(config->shutdown_linger);
    deadline += config->shutdown_linger;
    // A replica may have come into sync meanwhile.
    hand_over_before_stop(deadline);
  }
  settle_transactions();
  if (!may_wait() || !state_.routes.view()->self().is_primary() || node_.replication().replica_count() == 0) return;
  wait_for_lagging_replicas(std::max(deadline, monotonic_now() + std::min(timeout, kLeastWait)));
}

// The files would keep open transactions too. But other shards would wait for this one.
void Shutdown::settle_transactions() {
  constexpr Millis kLongestWait{2000};
  const auto is_open = [this] {
    const auto view = state_.routes.view();
    const bool all_answer =
        std::ranges::all_of(view->nodes, [](const cluster::NodeView& n) { return n.slot_count == 0 || n.link_up; });
    return view->self().slot_count != 0 && !state_.busy_scripts.any() &&
           (!state_.locked_slots().empty() || (view->cluster_ok && all_answer && state_.may_be_asked_to_decide()));
  };
  state_.locks.with_state([](SharedLocks::State& state) { state.is_closed = true; });
  const Instant end = monotonic_now() + std::min<Millis>(kLongestWait, state_.config()->shutdown_timeout);
  while (may_wait() && monotonic_now() < end && is_open()) usleep(2000);
}

void Shutdown::hand_over_before_stop(Instant deadline) {
  if (!may_wait() || state_.shutdown.has(ShutdownState::kNoHandOver) || monotonic_now() >= deadline) return;
  if (!state_.routes.view()->self().is_primary() || node_.replication().good_replicas() == 0) return;
  const Result<std::string> outcome = node_.hand_over().run(deadline, [this] { return may_wait(); });
  log::notice("Hand-over before stopping: {}", outcome ? *outcome : outcome.error().text);
  if (outcome) serve_until(monotonic_now() + kRedirectTime);
}

void Shutdown::linger(config::Seconds time) {
  log::notice("Answering clients for {} s before stopping", time.count());
  const Instant begin = monotonic_now();
  const Instant end = begin + time;
  state_.shutdown.announce_end(wall_now() + time);
  serve_until(begin + (end - begin) / 2);
  state_.shutdown.announce_end({});
  state_.shutdown.send_clients_away();
  serve_until(end);
}

void Shutdown::serve_until(Instant end) {
  for (Instant now = monotonic_now(); may_wait() && now < end; now = monotonic_now()) {
    pollfd wait{.fd = stop_event_.fd(), .events = POLLIN, .revents = 0};
    const auto timeout = std::chrono::ceil<Millis>(end - now).count();
    // Notified when somebody wants the end at once, or takes the stop back.
    if (poll(&wait, 1, static_cast<int>(std::min<int64_t>(timeout, INT_MAX))) > 0) stop_event_.on_events(POLLIN);
  }
}

// No client is told any more that its write was done, so the replicas' lag does not grow.
void Shutdown::wait_for_lagging_replicas(Instant deadline) {
  state_.pauses.pause_for_shutdown(true);
  pass_all_workers(deadline);
  const int64_t end = state_.log.head();
  node_.replication().ask_for_acknowledgements();
  log::notice("Waiting for replicas to catch up, then the node stops.");
  std::vector<std::string> lagging;
  do {
    usleep(2000);  // the replication thread takes acknowledgements as they come; there is nothing to be woken by
    // A replica that waits for its data set gets none while a script keeps a worker from making it.
    auto now = node_.replication().lagging(end, state_.busy_scripts.any());
    if (!now) continue;
    lagging = std::move(*now);
    if (lagging.empty()) return;
  } while (may_wait() && monotonic_now() < deadline);
  for (const std::string& replica : lagging) log::warning("Stopping without replica {}", replica);
}

// A command that has left its connection, for another worker or another node, may have taken an element. So the workers
// run on until each such command is answered, or has stopped waiting.
void Shutdown::finish_clients() {
  struct Round {
    std::atomic<size_t> answers{0};
    std::atomic<size_t> finished{0};
  };
  const Instant deadline = monotonic_now() + kLastReplies;
  const auto ask = [&](const std::function<bool(Worker&)>& question) {
    const auto round = std::make_shared<Round>();
    for (auto& w : state_.workers.all()) {
      w->post([round, question, &worker = *w] {
        if (question(worker)) round->finished.fetch_add(1);
        round->answers.fetch_add(1);
      });
    }
    do {
      usleep(500);
    } while (round->answers.load() < state_.workers.size() && !state_.busy_scripts.any() && monotonic_now() < deadline);
    return round->finished.load() == state_.workers.size();
  };
  if (state_.busy_scripts.any() || state_.fence.is_up()) return;
  node_.ports().close();
  while (!ask([](Worker& worker) { return worker.clients().finish(); })) {
    if (state_.busy_scripts.any() || monotonic_now() >= deadline)
      return log::warning("Stopping with replies still unsent");
  }
}

// Returns when each worker has ended the turn that it is in and begun another one, or at the deadline. Its earlier
// writes are in the log then.
void Shutdown::pass_all_workers(Instant deadline) {
  constexpr int kTurns = 2;
  for (int turn = 0; turn < kTurns; ++turn) {
    const auto passed = std::make_shared<std::atomic<size_t>>(0);
    for (auto& w : state_.workers.all()) w->post([passed] { passed->fetch_add(1); });
    while (passed->load() < state_.workers.size() && may_wait() && monotonic_now() < deadline) usleep(500);
  }
}

}  // namespace guccho::runtime
