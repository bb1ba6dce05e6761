// The replication thread's loop, and its care of the log.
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

Replication::Replication(Host& node) : node_(node), replid_(random_node_id().str()) {
  poller_.add(wakeup_.fd(), EPOLLIN, wakeup_);
  renew_boot();
  publish_status();
}

Replication::~Replication() {
  stop();
}

void Replication::start() {
  node_.replication_id_changed(replid_);
  thread_ = std::thread([this] { run(); });
}

// The ID is always a new one: a replica may have bytes behind the files' end, which this node will write differently.
void Replication::begin(const std::string& id, uint64_t kept_boot) {
  const std::lock_guard turn(turn_);
  if (kept_boot != 0) boot_.store(kept_boot);
  fed_ = node_.replication_log().head();
  if (!id.empty()) {
    replid2_ = id;
    second_offset_ = fed_ + 1;
    restarted_ = true;
  }
  publish_status();
  begun_.store(true);
  wakeup_.notify();
}

void Replication::set_id(std::string id) {
  replid_ = std::move(id);
  node_.replication_id_changed(replid_);
}

void Replication::stop() {
  if (!thread_.joinable()) return;
  stopping_.store(true);
  wakeup_.notify();
  thread_.join();
  const std::lock_guard turn(turn_);
  take_posted();  // somebody may wait for it
  fed_ = std::max(fed_, node_.replication_log().committed());
  for (const auto& f : feeds_) f->say_goodbye(fed_);
  feeds_.clear();
  link_.reset();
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
    const bool news = node_.replication_log().committed() > fed_ || has_posted();
    const bool undelivered = link_ && link_->has_undelivered();  // a worker may be busy with a script for any time
    turn.unlock();
    Millis wait = news ? Millis(0) : undelivered ? Millis(1) : kTurn;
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
    feed_all();
    make_room();
    const Instant now = monotonic_now();
    relieve_memory(now);
    if (link_) {
      link_->turn(now);
      replica_offset_.store(link_->applied_offset(), std::memory_order_relaxed);
    }
    if (now - last_turn >= kTurn) {
      last_turn = now;
      publish_status();
    }
    if (now - last_second_ >= Millis(1000)) {
      last_second_ = now;
      every_second();
    }
    reap();
    answer_waiters(now);
  }
}

void Replication::end_session(uint64_t client_id) {
  post([this, client_id] {
    for (const auto& f : feeds_) {
      if (f->client_id == client_id) f->fail("killed by CLIENT KILL");
    }
    if (link_) link_->end_session(client_id);
  });
}

// ---- this thread's own records in the log ----

bool Replication::may_append() const {
  if (!node_.replication_log().active() || link_ || !node_.view()->self().is_primary()) return false;
  return !node_.paused_for_failover(wall_now());  // the offset that the replica waits for is final
}

void Replication::append_own(std::string_view request) {
  if (!may_append()) return;
  node_.replication_log().append(node_.replication_writer(), request);
  node_.wake_aof();
  fed_ = std::max(fed_, node_.replication_log().committed());
}

void Replication::append_summary() {
  const auto is_due = [](const auto& state) { return state.kept.is_summary_due(); };
  if (!node_.outcomes().with(is_due) || !may_append()) return;
  const std::string summary = node_.outcomes().with([](auto& state) { return state.kept.take_summary(); });
  const std::string_view words[] = {"PING", summary};
  resp::Buffer request;
  resp::append_request(request, words);
  append_own(request.view());
}

// ---- members ----

void Replication::note_member(const cluster::ReplicaProgress& progress) {
  if (node_.member_gate().note(progress)) node_.tell_core(status_event());
  node_.members_advanced();
}

// The replica may have a newer link already.
void Replication::forget_member(const ReplicaFeed& feed) {
  const auto is_same = [&](const auto& f) { return !f->dead && f->hello.node == feed.hello.node && f->boot == feed.boot; };
  if (std::ranges::any_of(feeds_, is_same)) return;
  node_.member_gate().forget(feed.hello.node, feed.boot);
  if (!stopping_.load()) node_.tell_core(status_event());
}

void Replication::renew_boot() {
  boot_.store(random_seed() >> 1 | 1U);
}

// ---- timeouts ----

void Replication::every_second() {
  const auto config = node_.config();
  const Instant now = monotonic_now();
  if (!feeds_.empty() && now - last_ping_ >= config->repl_ping_replica_period) {
    last_ping_ = now;
    append_own(kPing);
  }
  for (const auto& f : feeds_) {
    if (f->dead) continue;
    // Keeps the link alive while a replica waits for its transfer.
    using State = ReplicaFeed::State;
    const bool making = f->state == State::kTransfer && f->needs_length();
    if (f->state == State::kWaiting || making) f->send("\n");
    // Acknowledgements are for PSYNC's dialect; before them, what the socket takes shows that somebody is there.
    const bool acknowledges = (f->state == State::kOnline || f->state == State::kSent) && !f->request.old_sync;
    if (acknowledges && now - f->last_acknowledged > config->repl_timeout) f->fail("timeout");
    if (!acknowledges && f->queued() > 0 && now - f->last_written > config->repl_timeout) {
      f->fail("timeout: it reads nothing");
    }
    if (f->needs_log()) {
      const int64_t behind = fed_ - f->position;
      // As in Redis a replica is not let go for what the backlog holds anyway: it would come back for just that.
      config::BufferLimit limit = config->client_output_replica;
      if (limit.hard != 0) limit.hard = std::max<uint64_t>(limit.hard, config->repl_backlog_size);
      if (is_left_to_memory_limit(*f, now)) limit = {};
      if (f->output_limit.exceeded(limit, static_cast<uint64_t>(behind), now)) {
        f->fail("it is too far behind (client-output-buffer-limit replica)");
      }
    }
  }
  if (node_.replication_log().active()) node_.replication_log().trim(needed_from());
}

// ---- the log's room ----

// What is before is of no use to anybody. Before a cut nothing is needed for it: it will be at the head, or behind.
int64_t Replication::needed_from() const {
  int64_t from = fed_ - static_cast<int64_t>(node_.config()->repl_backlog_size);
  for (const auto& f : feeds_) {
    if (!f->dead && f->needs_log()) from = std::min(from, f->position);
  }
  if (full_sync_ && !full_sync_->begun() && full_sync_->offset() >= 0) from = std::min(from, full_sync_->offset());
  return from;
}

// Writers must never wait for a replica that takes nothing, whatever client-output-buffer-limit allows it, nor for a
// full sync that takes too long.
void Replication::make_room() {
  oplog::ReplicationLog& log = node_.replication_log();
  if (!log.active()) return;
  // A segment that is freed as soon as it can be is the next one to be filled, while the processor still caches it.
  if (std::abs(fed_ - trimmed_at_) >= static_cast<int64_t>(log.kSegmentBytes / 2)) {
    trimmed_at_ = fed_;
    log.trim(needed_from());
  }
  if (!log.is_full_from(log.first())) return;
  for (const auto& f : feeds_) {
    if (f->dead || !f->needs_log() || !log.is_full_from(f->position)) continue;
    f->fail("the log cannot keep more for it: it is " + std::to_string(log.head() - f->position) + " bytes behind");
  }
  log.trim(needed_from());
}

// A stretch of the primary's stream. In pieces, since who appends is who trims.
void Replication::append_received(std::string_view bytes) {
  constexpr size_t kPiece = size_t{1} << 30;
  for (; !bytes.empty(); bytes.remove_prefix(std::min(kPiece, bytes.size()))) {
    node_.replication_log().append(node_.replication_writer(), bytes.substr(0, kPiece));
    node_.wake_aof();
    fed_ = std::max(fed_, node_.replication_log().committed());
    make_room();
  }
}

}  // namespace guccho::replication
