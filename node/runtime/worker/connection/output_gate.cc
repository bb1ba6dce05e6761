// Flushing connections, and keeping their replies back.
#include "node/runtime/worker/connection/output_gate.h"

#include <algorithm>
#include <utility>

#include "node/net/sockets.h"
#include "node/runtime/worker/connection/client_memory.h"
#include "node/runtime/worker/connection/maintenance.h"

namespace guccho::runtime {
namespace {

constexpr Millis kLongestBatchWait{2};
// A pipeline in the order of one server takes a round trip for each change of the owner.
constexpr Millis kLongestOrderedBatchWait{20};

// The replies to one pipeline come from several nodes, and a send for each costs more than the commands do. A client
// that sends without waiting, or that gets messages, is served at once.
bool awaits_rest_of_batch(const Connection& c, UnixMillis now) {
  if (c.routed.in_lanes + c.routed.in_pipeline == 0 || !c.routed.sends_batches || c.tracking || c.subscriptions ||
      c.closing())
    return false;
  const size_t ready = c.replies.ready().size();
  const Millis waited = std::chrono::abs(now - std::max(c.last_interaction, c.routed.flushed_at));
  return ready != 0 && ready < RequestReader::kReadChunk &&
         waited < (c.routed.in_pipeline != 0 ? kLongestOrderedBatchWait : kLongestBatchWait);
}

// The rest of its pipeline runs soon, and a send for each stretch would cost both sides more than the commands do.
bool awaits_partition(const Connection& c, uint64_t now) {
  constexpr uint64_t kLongestWaitNanos = 10'000'000;
  constexpr size_t kMostBytes = size_t{256} << 10;
  return c.held() == Hold::kPartition && !c.closing() && now < c.partition_wait.since + kLongestWaitNanos &&
         c.replies.ready().size() < kMostBytes;
}

}  // namespace

void OutputGate::flush() {
  node_.notice_absence();
  if (node_.fence.is_up()) return withhold();
  const bool counting = client_memory_limit(worker_.config()) != 0;
  const bool away = node_.shutdown.sends_clients_away();
  schedule_waiters();
  // A flush only writes, and schedules nothing.
  later_.clear();
  for (Connection* c : flush_list_) {
    // A connection that is processing runs a script, and this is a turn within its turn.
    if (c->requests.processing() || awaits_rest_of_batch(*c, worker_.now()) ||
        awaits_partition(*c, worker_.clock().command_start)) {
      later_.push_back(c);
      continue;
    }
    c->in_flush_list = false;
    if (c->unhurried_bytes != 0 && keeps_unhurried(*c)) continue;
    if (c->routed.in_pipeline != 0 && c->durability.waiting == 0) c->routed.flushed_at = worker_.now();
    // The limit holds for a large reply even if the socket would take all of it. As in Redis, a small one always
    // leaves.
    if (c->replies.ready().size() > RequestReader::kReadChunk) [[unlikely]]
      uses_.client_limits.close_if_over_limit(*c);
    if (c->closing()) continue;
    const bool all_logged = !c->has_outstanding() && c->held() == Hold::kNone && worker_.log_batch().empty();
    if (c->wrote && all_logged) c->note_logged(node_.log.head(), node_.term());
    if (!(away && may_send_away(*c) ? pass_last(*c, all_logged) : pass(*c, all_logged))) {
      c->close_soon();
    } else {
      uses_.client_limits.close_if_over_limit(*c);
    }
    if (counting) uses_.client_limits.count_memory(*c);
  }
  flush_list_.swap(later_);
  if (waiters_.empty() && !has_awaited_writes()) return;
  published_position_.store(std::min(first_position_, awaited_position_));
  wants_news_.store(true);
  if (node_.bus_outbox.confirmed() != confirmed_) return bus_advanced();
  const bool has_news = aof_.version() != aof_version_ || members_.released() != released_ ||
                        (has_awaited_writes() && has_released(awaited_position_));
  if (has_news && take_released()) worker_.wake();
}

bool OutputGate::keeps_unhurried(Connection& c) {
  if (c.unhurried_bytes != c.replies.ready().size() || c.closing()) c.unhurried_bytes = 0;
  if (c.unhurried_bytes != 0 && !std::ranges::contains(unhurried_, c.id)) unhurried_.push_back(c.id);
  return c.unhurried_bytes != 0;
}

void OutputGate::release_unhurried() {
  for (const uint64_t id : std::exchange(unhurried_, {})) {
    Connection* c = uses_.connections.find(id);
    if (c != nullptr && std::exchange(c->unhurried_bytes, 0) != 0) uses_.connections.schedule(*c);
  }
}

// The end of the stream leaves in the packet of the last reply. So a client that looks at its connection before the
// next command always finds it closed. A pool takes the answer to PING as a promise for the next command, so that
// answer is never the last one.
bool OutputGate::pass_last(Connection& c, bool all_logged) {
  if (commands::role_of(c.last_command) == commands::Role::kPing) return pass(c, all_logged);
  net::set_cork(c.fd, true);
  if (!pass(c, all_logged) || c.at_rest()) return false;
  net::set_cork(c.fd, false);
  return true;
}

bool OutputGate::is_open_for(Connection& c) {
  if (waits_for_copies(c) || members_.losses() != losses_ || !worker_.log_batch().empty()) return false;
  if (worker_.mailbox().has_news() || !worker_.tracking().changed.empty()) return false;
  if (node_.exclusive.inside() || client_memory_limit(worker_.config()) != 0) return false;
  node_.notice_absence();
  if (fenced_ || node_.fence.is_up()) return false;
  uses_.client_limits.close_if_over_limit(c);
  return !c.closing();
}

void OutputGate::flush_for_exit() {
  if (node_.fence.is_up()) return;
  (void)node_.host.sync_aof();
  schedule_waiters();
  for (const auto& [id, c] : uses_.connections.all()) {
    if (!c->closing()) pass(*c, false, SIZE_MAX);
  }
}

// ---- the fence ----

// Replies that were made stay with their connections.
void OutputGate::withhold() {
  fenced_ = true;
  if (!withheld_slots_) withheld_slots_ = worker_.routes().served;
  for (Connection* c : flush_list_) {
    c->in_flush_list = false;
    withheld_.push_back(c->id);
  }
  flush_list_.clear();
}

void OutputGate::end_absence() {
  fenced_ = false;
  SlotSet gone = std::exchange(withheld_slots_, {}).value_or(SlotSet());
  const bool lost = !(gone -= worker_.routes().served).empty();
  for (const uint64_t id : std::exchange(withheld_, {})) {
    Connection* c = uses_.connections.find(id);
    if (c == nullptr) continue;
    if (lost && !c->replies.ready().empty()) {
      c->close_soon();
    } else {
      uses_.connections.schedule(*c);
    }
  }
  if (lost) {
    // Other workers may have served the blocked commands before they knew of the loss.
    for (const auto& [id, c] : uses_.connections.all()) {
      if (c->has_outstanding()) c->close_soon();
    }
  }
}

// ---- the AOF, the members and the bus ----

void OutputGate::schedule_waiters() {
  const uint64_t version = aof_.version();
  const int64_t released = members_.released();
  if (members_.losses() != losses_) [[unlikely]]
    end_doubtful_connections();
  const BusTickets confirmed = node_.bus_outbox.confirmed();
  const bool is_due = std::chrono::abs(looked_at_ - worker_.now()) >= pubsub::kPatience;
  if (version == aof_version_ && released == released_ && confirmed == confirmed_ && !is_due) return;
  confirmed_ = confirmed;
  looked_at_ = worker_.now();
  aof_version_ = version;
  released_ = released;
  for (const uint64_t id : waiters_) {
    if (Connection* c = uses_.connections.find(id)) uses_.connections.schedule(*c);
  }
  waiters_.clear();
  first_position_ = INT64_MAX;
}

// A reply that needs only the AOF or only the members may leave after any progress.
void OutputGate::add_waiter(const Connection& c) {
  const Connection::Durability& d = c.durability;
  const bool needs_aof = aof_.judge(INT64_MAX, d.waiting_wrote) == persistence::ReplyGate::Verdict::kWait;
  first_position_ = needs_aof && d.waiting_shows_data ? std::min(first_position_, d.position) : INT64_MIN;
  waiters_.push_back(c.id);
}

void OutputGate::end_doubtful_connections() {
  losses_ = members_.losses();
  for (const auto& [id, c] : uses_.connections.all()) {
    if (c->replies.shows_data() || (c->durability.waiting != 0 && c->durability.waiting_shows_data)) c->close_soon();
  }
}

persistence::ReplyGate::Verdict OutputGate::judge(const Connection::Durability& d) const {
  using Verdict = persistence::ReplyGate::Verdict;
  const Verdict by_files = aof_.judge(d.position, d.waiting_wrote);
  if (by_files != Verdict::kSend || !d.waiting_shows_data) return by_files;
  if (d.position > members_.released()) {
    const std::chrono::nanoseconds waited(worker_.clock().command_start - d.waiting_since);
    return waited < worker_.config().longest_reply_wait() ? Verdict::kWait : Verdict::kUncertain;
  }
  // A member has left since the write was taken, and min-replicas-to-write does not allow an OK without it.
  const bool too_few = d.waiting_wrote && members_.is_active() && node_.lacks_replicas(worker_.config());
  return too_few ? Verdict::kUncertain : Verdict::kSend;
}

persistence::ReplyGate::Verdict OutputGate::judge_writes(const Connection& c, uint64_t since) const {
  if (members_.losses() != losses_ || node_.fence.is_up()) return persistence::ReplyGate::Verdict::kWait;
  return judge({.position = std::min(c.written_until, node_.log.head()),
                .waiting_wrote = true,
                .waiting_shows_data = true,
                .waiting_since = since});
}

bool OutputGate::has_unsafe_writes(const Connection& c) const {
  // A write whose reply has passed the gate is safe.
  if ((!aof_.is_active() && !members_.is_active()) || !(c.durability.wrote || c.durability.waiting != 0)) return false;
  return c.wrote || judge_writes(c, worker_.clock().command_start) != persistence::ReplyGate::Verdict::kSend;
}

bool OutputGate::awaits_own_writes(Connection& c, uint64_t since) {
  using Verdict = persistence::ReplyGate::Verdict;
  if (!has_unsafe_writes(c)) return false;
  if (c.wrote) {
    worker_.append_finished_units();
    c.note_logged(node_.log.head(), node_.term());
  }
  const Verdict verdict = judge_writes(c, since);
  if (verdict == Verdict::kUncertain) c.close_soon();
  if (verdict == Verdict::kWait) awaited_position_ = std::min(awaited_position_, c.written_until);
  return verdict != Verdict::kSend;
}

// The control thread stops waiting for a silent peer. The limit here is for a node that is cut off, and for a control
// thread that waits for its disk.
persistence::ReplyGate::Verdict OutputGate::judge_by_bus(Connection& c) const {
  using Verdict = persistence::ReplyGate::Verdict;
  Connection::Durability& d = c.durability;
  if (!d.tickets.any()) return Verdict::kSend;
  if (!node_.bus_outbox.is_confirmed(d.tickets)) {
    const std::chrono::nanoseconds waited(worker_.clock().command_start - d.waiting_since);
    const Millis longest = std::max(worker_.config().longest_reply_wait(), 3 * pubsub::kPatience);
    return waited < longest ? Verdict::kWait : Verdict::kUncertain;
  }
  if (c.bus_tickets == std::exchange(d.tickets, {})) c.bus_tickets = {};
  return Verdict::kSend;
}

bool OutputGate::pass_with_copies(Connection& c, bool all_logged, size_t most) {
  using Verdict = persistence::ReplyGate::Verdict;
  Connection::Durability& d = c.durability;
  while (d.cleared < c.replies.ready().size()) {
    if (d.waiting == 0) {
      d.waiting = c.replies.ready().size() - d.cleared;
      d.waiting_wrote = std::exchange(d.wrote, d.wrote && !all_logged);
      d.waiting_shows_data = c.replies.shows_data();
      d.tickets = c.bus_tickets;
      d.waiting_since = worker_.clock().command_start;
      c.end_use_of_data();
      // A replica's reads do not wait for its AOF, since its primary has acknowledged those writes. Nor do the replies
      // of other nodes.
      const bool is_own = worker_.routes().is_primary && (d.waiting_shows_data || !c.router);
      d.position = d.waiting_wrote || is_own ? node_.log.head() : -1;
    }
    Verdict verdict = judge(d);
    if (verdict == Verdict::kSend) verdict = judge_by_bus(c);
    if (verdict == Verdict::kUncertain) return false;
    if (verdict == Verdict::kWait) {
      add_waiter(c);
      break;
    }
    d.cleared += std::exchange(d.waiting, 0);
  }
  return c.flush(std::min(most, d.cleared));
}

void OutputGate::bus_advanced() {
  if (wants_news_.exchange(false)) worker_.wake();
}

bool OutputGate::has_released(int64_t position) const {
  using Verdict = persistence::ReplyGate::Verdict;
  const Verdict by_files = aof_.judge(position, true);
  return by_files != Verdict::kWait && (by_files != Verdict::kSend || position <= members_.released());
}

bool OutputGate::take_released() {
  return has_released(published_position_.load()) && wants_news_.exchange(false);
}

}  // namespace guccho::runtime
