// The replication thread's loop, its own records in the log, and the requests of other threads.
#include "node/replication/replication.h"

#include <algorithm>
#include <utility>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/base/memory_limit.h"
#include "node/base/random.h"
#include "node/replication/full_sync.h"
#include "node/replication/host.h"
#include "node/replication/primary_link.h"
#include "node/replication/replica_feed.h"
#include "node/resp/writer.h"

namespace guccho::replication {
namespace {

constexpr Millis kTurn(100);
// Writers wait for the log to be trimmed, or the primary's stream waits for memory.
constexpr Millis kTurnAtMemoryLimit(5);
constexpr std::string_view kPing = "*1\r\n$4\r\nPING\r\n";
constexpr std::string_view kGetAck = "*3\r\n$8\r\nREPLCONF\r\n$6\r\nGETACK\r\n$1\r\n*\r\n";

}  // namespace

Replication::Replication(Host& node) : node_(node) {
  poller_.add(wakeup_.fd(), EPOLLIN, wakeup_);
  publish_status();
}

Replication::~Replication() {
  stop();
}

void Replication::start() {
  ids_.begin_root();
  thread_ = std::thread([this] { run(); });
}

void Replication::continue_files(const std::string& id, int64_t end, const timelines::TimelineHistory& history) {
  const std::lock_guard turn(turn_);
  ids_.continue_files(id, end, history);
}

void Replication::begin(uint64_t kept_boot) {
  const std::lock_guard turn(turn_);
  if (kept_boot != 0) follower_.set_boot(kept_boot);
  feeder_.restart_at(node_.replication_log().head());
  publish_status();
  begun_.store(true);
  wakeup_.notify();
}

void Replication::stop() {
  if (!thread_.joinable()) return;
  stopping_.store(true);
  wakeup_.notify();
  thread_.join();
  const std::lock_guard turn(turn_);
  take_posted();  // somebody may wait for it
  feeder_.stop();
  follower_.stop();
}

void Replication::post(std::function<void()> work) {
  {
    std::lock_guard lock(mutex_);
    posted_.push_back(std::move(work));
  }
  wakeup_.notify();
}

bool Replication::has_posted() {
  const std::lock_guard lock(mutex_);
  return !posted_.empty();
}

void Replication::take_posted() {
  std::vector<std::function<void()>> work;
  {
    std::lock_guard lock(mutex_);
    work.swap(posted_);
  }
  for (const auto& w : work) w();
}

void Replication::run() {
  while (!begun_.load() && !stopping_.load()) wakeup_.wait(kTurn);
  Instant last_turn{};
  std::unique_lock turn(turn_);
  while (!stopping_.load()) {
    // Announce the sleep first, look once more, then sleep: a writer either sees the announcement or was seen.
    sleeping_.store(true, std::memory_order_seq_cst);
    // A wait for the workers may have taken the wake-up of something posted.
    const bool news = node_.replication_log().committed() > feeder_.fed() || has_posted();
    const bool undelivered = link() && link()->has_undelivered();  // a worker may be busy with a script for any time
    const bool pauses = link() && link()->begins_pause() && !news;
    turn.unlock();
    if (pauses) pause();
    Millis wait = news || pauses ? Millis(0) : undelivered ? Millis(1) : kTurn;
    if (is_memory_short()) wait = std::min(wait, kTurnAtMemoryLimit);
    if (const auto due = waiters_.next_deadline()) {
      wait = std::clamp(std::chrono::ceil<Millis>(*due - monotonic_now()), Millis(0), wait);
    }
    poller_.wait_then(wait, [&] {
      turn.lock();
      sleeping_.store(false, std::memory_order_relaxed);
    });
    take_posted();
    if (acknowledgements_wanted_.exchange(false)) append_own(kGetAck);
    append_summary();
    feeder_.feed_all();
    feeder_.make_room();
    const Instant now = monotonic_now();
    feeder_.relieve_memory(now);
    if (link()) {
      link()->turn(now);
      replica_offset_.store(link()->applied_offset(), std::memory_order_relaxed);
    }
    if (now - last_turn >= kTurn) {
      last_turn = now;
      publish_status();
    }
    if (now - last_second_ >= Millis(1000)) {
      last_second_ = now;
      every_second();
    }
    feeder_.reap();
    answer_waiters(now);
  }
}

void Replication::pause() {
  is_pausing_.store(true);
  wakeup_.wait(ReadPacer::kPause);
  is_pausing_.store(false);
}

void Replication::end_pause() {
  if (is_pausing_.load()) wakeup_.notify();
}

void Replication::end_session(uint64_t client_id) {
  post([this, client_id] {
    for (const auto& f : feeder_.feeds()) {
      if (f->client_id == client_id) f->fail("killed by CLIENT KILL");
    }
    if (link()) link()->end_session(client_id);
  });
}

// ---- this thread's own records in the log ----

bool Replication::may_append() const {
  if (!node_.replication_log().active() || link() || !node_.view()->self().is_primary()) return false;
  if (node_.view()->lacks_valid_data()) return false;  // a record would make an older copy diverge
  return !node_.paused_for_failover();  // the offset that the replica waits for is final
}

void Replication::append_own(std::string_view request) {
  if (!may_append()) return;
  node_.replication_log().append(node_.replication_writer(), request);
  node_.wake_aof();
  feeder_.note_log_grew();
}

void Replication::append_summary() {
  const auto is_due = [](const auto& state) { return state.kept.is_summary_due(); };
  while (node_.outcomes().with(is_due) && may_append()) {
    const std::string summary = node_.outcomes().with([](auto& state) { return state.kept.take_summary(); });
    const std::string_view words[] = {"PING", summary};
    resp::Buffer request;
    resp::append_request(request, words);
    append_own(request.view());
  }
}

void Replication::every_second() {
  const auto config = node_.config();
  const Instant now = monotonic_now();
  if (!feeder_.feeds().empty() && now - last_ping_ >= config->repl_ping_replica_period) {
    last_ping_ = now;
    append_own(kPing);
  }
  feeder_.check_timeouts(now);
}

// ---- requests of other threads ----

void Replication::log_grew() {
  std::unique_lock turn(turn_, std::try_to_lock);
  if (!turn.owns_lock() || !feeder_.feed_online()) wake();
}

void Replication::adopt_replica(net::Stream stream, std::string unsent, std::string unread, ReplicaHello hello,
                                SyncRequest request, commands::Session session) {
  auto shared = std::make_shared<net::Stream>(std::move(stream));
  post([this, shared, unsent = std::move(unsent), unread = std::move(unread), hello = std::move(hello),
        request = std::move(request), session = std::move(session)] {
    feeder_.adopt(std::make_unique<ReplicaFeed>(context_, feeder_, std::move(*shared), unread, hello, request, session),
                  unsent);
  });
}

void Replication::follow(NodeId primary) {
  follows_ = true;
  for (const commands::Deferred& waiter : waiters_.take_all()) node_.end_wait_by_role(waiter);
  post([this, primary] {
    feeder_.give_up_cut();
    if (link() && link()->primary() == primary) return link()->refresh_address(*node_.config());
    if (link()) link()->finish();
    log::notice("Following {}", primary.view());
    {
      const std::lock_guard lock(cut_mutex_);
      ++links_begun_;
    }
    follower_.begin_link(primary);
    publish_status();
  });
}

void Replication::promote(std::function<void()> done) {
  if (!std::exchange(follows_, false)) return done();
  post([this, done = std::move(done)] {
    follower_.promote();
    publish_status();
    answer_waiters(monotonic_now());  // what other replicas acknowledged counts no more
    done();
  });
  if (!thread_.joinable()) {
    const std::lock_guard turn(turn_);
    take_posted();
  }
}

void Replication::begin_root() {
  post([this] {
    if (link()) return;
    ids_.begin_root();
    feeder_.drop_feeds("it must learn the new replication ID");
    publish_status();
  });
}

void Replication::request_cut(std::function<void()> work) {
  post([this, work = std::move(work)] { cut(work); });
}

void Replication::cut(const std::function<void()>& work) {
  if (node_.stopping()) return;
  if (!node_.replication_log().active() && !link()) {
    ids_.begin_log();  // as in Redis when the backlog is made
    publish_status();  // nobody may see the old ID after the snapshot has named the new one
  }
  const auto in_section = [&log = node_.replication_log(), work] {
    if (!log.active()) log.restart(log.head());
    work();
  };
  if (link()) {
    // Nothing more of the primary's stream may be taken between what is applied and the cut.
    link()->settle();
    return node_.run_exclusively(in_section);
  }
  // A worker may take long to come to the section (a script runs): the replicas are served meanwhile.
  node_.request_section([this, in_section, work, links = links_begun_] {
    const std::lock_guard lock(cut_mutex_);
    links == links_begun_ ? in_section() : request_cut(work);
  });
}

}  // namespace guccho::replication
