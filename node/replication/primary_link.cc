// The connection of the link, and its turns.
#include "node/replication/primary_link.h"

#include <algorithm>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/base/memory_limit.h"
#include "node/config/live_settings.h"
#include "node/dataset/room.h"
#include "node/net/link_watch.h"
#include "node/net/peer_login.h"
#include "node/net/sockets.h"
#include "node/replication/feeder.h"
#include "node/replication/follower.h"
#include "node/replication/full_sync.h"
#include "node/replication/host.h"

namespace guccho::replication {
namespace {

constexpr Millis kRetryPeriod(250);
constexpr Millis kLongestPause(30'000);
constexpr Millis kSignPeriod(1000);
constexpr size_t kReadChunk = 64 * 1024;
// More than a kernel holds of what a dead primary sent. One that lives could go on sending for ever.
constexpr uint64_t kMostHeld = uint64_t{256} << 20;

// Memory of what was received and is not applied; a worker may be busy with a script for any time. Reading ends above
// it and goes on below half of it.
size_t most_unapplied() {
  constexpr size_t kLeast = size_t{2} << 20;
  constexpr size_t kMost = size_t{64} << 20;
  return memory_limit() == 0 ? kMost : std::clamp<size_t>(memory_limit() / 64, kLeast, kMost);
}

// Compares the directives from which the handshake takes this replica's address.
bool has_same_address(const config::Config& a, const config::Config& b) {
  return a.port == b.port && a.tls_port == b.tls_port && a.replica_announce_port == b.replica_announce_port &&
         a.replica_announce_ip == b.replica_announce_ip;
}

}  // namespace

PrimaryLink::PrimaryLink(const ThreadContext& thread, Follower& follower, Feeder& feeder, NodeId primary)
    : thread_(thread),
      follower_(follower),
      feeder_(feeder),
      primary_(primary),
      dealer_(thread.node,
              {dataset::Source::kPrimary, thread.wakeup,
               [&follower](uint64_t, auto command, auto why) { follower.diverge(command, why); }},
              [this] { say_alive(); }),
      applier_(thread.node, dealer_, thread.node.replication_log().head()) {
  refresh_address(*thread.node.config());
}

PrimaryLink::~PrimaryLink() {
  follower_.set_stall_cause(nullptr);
  if (stream_.is_open()) thread_.poller.remove(stream_.fd());
}

void PrimaryLink::refresh_address(const config::Config& config) {
  const auto view = thread_.node.view();
  const cluster::NodeView* n = view->find(primary_);
  if (n == nullptr) return;
  // Without a login the port is 0, and the link waits until the primary announces a suitable one.
  const net::PeerLogin login =
      net::peer_login(config, net::LinkPurpose::kReplication, {n->tcp_port, n->tls_port}).value_or(net::PeerLogin());
  if (n->ip == ip_ && login.port == port_ && login.transport == transport_) return;
  const bool moved = n->ip != ip_ || login.port != port_;
  ip_ = n->ip;
  port_ = login.port;
  transport_ = login.transport;
  if (state_ != State::kIdle) disconnect(moved ? "the primary's address changed" : "TLS was switched on or off");
  next_attempt_ = Instant();
}

// The link compares at each turn, so it finds a change whenever another thread publishes it. A full sync ends first.
void PrimaryLink::follow_config() {
  if (state_ != State::kOnline) return;
  const auto config = thread_.node.config();
  if (config::live_of(*config).links_tls != (transport_ == net::Transport::kNodeTls)) refresh_address(*config);
  if (state_ != State::kOnline || has_same_address(*dial_config_, *config)) return;
  disconnect("this replica's address changed");
  next_attempt_ = Instant();
}

std::string_view PrimaryLink::role_state() const {
  switch (state_) {
    case State::kIdle:
      return "connect";
    case State::kConnecting:
      return "connecting";
    case State::kHandshake:
      return "handshake";
    case State::kTransfer:
      return "sync";
    case State::kOnline:
      return "connected";
  }
  return "none";
}

// ---- connection ----

void PrimaryLink::connect() {
  const auto config = thread_.node.config();
  dial_config_ = config;
  refresh_address(*config);
  next_attempt_ = monotonic_now() + kRetryPeriod;
  if (ip_.empty() || port_ == 0 || thread_.node.is_setting_copy_aside()) return;
  Result<int> fd = net::connect_tcp(ip_, port_, config->bind_source_addr);
  if (!fd) return;
  net::set_no_delay(*fd);
  net::watch_link(*fd, config->cluster_node_timeout);
  stream_ = net::Stream::dialled(*fd, transport_, thread_.node.tls().get());
  state_ = State::kConnecting;
  last_io_ = monotonic_now();
  reading_ = true;
  watched_ = EPOLLIN | EPOLLOUT;
  thread_.poller.add(*fd, watched_, *this);
}

void PrimaryLink::disconnect(const std::string& why) {
  if (state_ == State::kOnline) {
    log::warning("Connection with the primary {} lost: {}", net::join_address(ip_, port_), why);
    applier_.advance(0);
    down_since_ = monotonic_now();
    follower_.set_link_up(false);
    // Only now, since a stream that goes on may repeat what a former primary ordered.
    if (std::exchange(named_successor_, false) && !follower_.has_diverged()) {
      thread_.node.tell_core(cluster::PrimaryOrder{.kind = cluster::PrimaryOrder::Kind::kTakeOver, .node = primary_});
    }
  } else if (state_ == State::kTransfer || state_ == State::kHandshake) {
    log::warning("Synchronisation with the primary {} failed: {}", net::join_address(ip_, port_), why);
    note_sync_error(why);
  }
  if (stream_.is_open()) thread_.poller.remove(stream_.fd());
  stream_.close();
  stream_ = net::Stream();
  transfer_.reset();
  in_.clear();
  in_.shrink(kKeptInput);
  awaited_.set(0);
  out_.clear();
  parser_.reset();
  scanned_ = 0;
  receipted_ = -1;
  reading_ = true;
  applier_.drop_transaction();
  state_ = State::kIdle;
  next_attempt_ = monotonic_now() + kRetryPeriod;
  thread_.publish_status();
}

void PrimaryLink::note_sync_error(std::string_view why) {
  constexpr size_t kMostBytes = 400;
  sync_error_ = why.substr(0, kMostBytes);
  std::ranges::replace_if(
      sync_error_, [](char ch) { return ch < ' ' || ch > '~'; }, '?');
}

// Each full sync costs the primary a walk over its data, and the next one may end as this one did. The pause doubles
// until there was no such failure for a while.
void PrimaryLink::back_off(const std::string& why) {
  const Instant now = monotonic_now();
  const bool again = now - backed_off_ < 4 * kLongestPause;
  pause_ = again ? std::clamp(2 * pause_, kRetryPeriod, kLongestPause) : kRetryPeriod;
  backed_off_ = now;
  note_sync_error(why);
  disconnect(why + "; next attempt in " + std::to_string(pause_.count()) + " ms");
  next_attempt_ = now + pause_;
}

void PrimaryLink::on_events(uint32_t events) {
  if (state_ == State::kConnecting) {
    const int error = net::connect_error(stream_.fd());
    if (error != 0) {
      thread_.node.tell_core(cluster::PortFailed{primary_});
      thread_.poller.remove(stream_.fd());
      stream_.close();
      state_ = State::kIdle;
      return;
    }
    if ((events & EPOLLOUT) == 0) return;
    send_handshake();
    return;
  }
  if (state_ == State::kIdle) return;
  // TLS may have waited for this to go on reading.
  const bool read_waits = (events & EPOLLOUT) != 0 && stream_.wants_write();
  if ((events & EPOLLOUT) != 0) flush();
  if (state_ != State::kIdle && (read_waits || (events & (EPOLLIN | EPOLLHUP | EPOLLERR)) != 0)) read();
}

void PrimaryLink::send(std::string_view bytes) {
  out_.append(bytes);
  flush();
}

// False when the connection is broken.
bool PrimaryLink::write_out() {
  while (!out_.empty()) {
    const net::IoResult r = stream_.write(out_.view());
    if (r.status == net::IoStatus::kWouldBlock) break;
    if (r.status != net::IoStatus::kDone) return false;
    out_.consume(r.bytes);
  }
  return true;
}

void PrimaryLink::flush() {
  if (write_out()) return watch();
  const std::string why = stream_.reason();
  drain();
  if (state_ != State::kIdle) disconnect(why);
}

void PrimaryLink::watch() {
  const bool writes = stream_.waits_for_room(!out_.empty());
  const uint32_t wanted = (reading_ ? EPOLLIN : 0u) | (writes ? EPOLLOUT : 0u);
  if (wanted == watched_) return;
  watched_ = wanted;
  thread_.poller.modify(stream_.fd(), wanted, *this);
}

// While this thread waits for workers, or loads: the primary must not take that for a dead replica.
void PrimaryLink::say_alive() {
  const Instant now = monotonic_now();
  review_stall(now);
  if ((state_ != State::kTransfer && state_ != State::kOnline) || now - last_sign_ < kSignPeriod) return;
  last_sign_ = now;
  out_.append("\n");
  (void)write_out();  // a broken link is noticed when it is read
}

// ---- reading ----

// What one read gives, and what follows from it; false when there was nothing, or the link is no more.
bool PrimaryLink::read_some() {
  // Room for all of a long argument at once: a buffer that doubles holds its bytes twice for a moment.
  const size_t wanted = state_ == State::kOnline && parser_.inside_command() ? scanned_ + parser_.wanted() : 0;
  char* into = in_.reserve(kReadChunk + wanted - std::min(wanted, in_.size()));
  const net::IoResult r = stream_.read(into, std::min(in_.spare(), kKeptInput));
  if (r.status == net::IoStatus::kWouldBlock) return false;
  if (r.status != net::IoStatus::kDone) {
    const std::string why = r.status == net::IoStatus::kClosed ? "closed by the primary" : stream_.reason();
    state_ == State::kTransfer ? back_off(why) : disconnect(why);
    return false;
  }
  in_.commit(r.bytes);
  follower_.count_received(r.bytes);
  last_io_ = monotonic_now();
  pacer_.note_read(last_io_, r.bytes);
  pacer_.note_lookups(thread_.node.lookups());
  consume();
  return state_ != State::kIdle;
}

// A long command or transaction is held three times: here, in the log and as data. The primary had that room, perhaps by
// evictions whose holes this replica has yet to close. The stream cannot be refused, so the wait has an end.
bool PrimaryLink::waits_for_room() {
  constexpr Millis kLongestWait{4000};
  const size_t size = std::max(in_.size(), parser_.inside_command() ? scanned_ + parser_.wanted() : 0);
  if (size < kKeptInput) short_since_.reset();
  const uint64_t bytes = 3 * size - in_.size();
  bool waits = size >= kKeptInput && !has_room_for(bytes);
  if (waits && !short_since_) short_since_ = monotonic_now();
  waits = waits && monotonic_now() - *short_since_ < kLongestWait;
  awaited_.set(waits ? bytes : 0);
  return waits;
}

void PrimaryLink::read() {
  do {
    if (!read_some()) break;
    reading_ = state_ != State::kOnline ||
               (dealer_.unapplied_bytes() < most_unapplied() && !thread_.node.must_pause_stream() && !waits_for_room());
  } while (reading_ && stream_.has_buffered_input());
  if (state_ != State::kIdle) watch();
}

// Before the link ends: what the kernel holds of the stream was sent by the primary, and is applied.
void PrimaryLink::drain() {
  const uint64_t end = follower_.bytes_received() + kMostHeld;
  while (state_ == State::kOnline && follower_.bytes_received() < end && read_some()) {
    dealer_.wait_until_applied(2 * most_unapplied());
  }
}

void PrimaryLink::consume() {
  while (state_ == State::kHandshake && take_handshake_line()) {
  }
  if (state_ == State::kTransfer) take_transfer();
  if (state_ == State::kOnline) take_stream();
}

// ---- as a client ----

void PrimaryLink::begin_client() {
  client_id_ = thread_.node.next_client_id();
  client_since_ = wall_now();
  applier_.reset_last_command();
}

commands::Session PrimaryLink::describe() const {
  commands::Session s;
  s.id = client_id_;
  s.kind = commands::SessionKind::kPrimary;
  s.address = net::join_address(ip_, port_);
  s.local_address = net::local_address(stream_.fd());
  s.fd = stream_.fd();
  s.tls = transport_ != net::Transport::kPlain;
  s.created = client_since_;
  s.last_interaction = wall_now() - std::chrono::duration_cast<Millis>(monotonic_now() - last_io_);
  s.last_command = applier_.last_command();
  s.query_buffer_used = in_.size();
  s.query_buffer_free = in_.capacity() - in_.size();
  s.output_buffer_used = out_.size();
  return s;
}

void PrimaryLink::end_session(uint64_t client_id) {
  if (state_ == State::kOnline && client_id == client_id_) disconnect("killed by CLIENT KILL");
}

// ---- turns, and the end ----

void PrimaryLink::finish() {
  drain();
  applier_.settle();
  if (state_ != State::kIdle) disconnect("following ends");
}

void PrimaryLink::turn(Instant now) {
  input_memory_.hold(in_.capacity());
  dealer_.push();
  if (!reading_ && dealer_.unapplied_bytes() <= most_unapplied() / 2 && !thread_.node.must_pause_stream() &&
      !waits_for_room()) {
    reading_ = true;
    read();  // TLS may hold bytes of which no event tells
  }
  follow_config();
  // The primary must not take the receipts of a second process for those of its member.
  const bool is_duplicate = thread_.node.view()->down_reason == cluster::DownReason::kDuplicate;
  if (is_duplicate && state_ != State::kIdle) disconnect("another process runs under this node's ID");
  if (state_ == State::kIdle && now >= next_attempt_ && !is_duplicate) connect();
  review_stall(now);
  if (state_ == State::kOnline) acknowledge(now);
  if (state_ == State::kOnline) send_receipt();
  const Millis node_timeout = thread_.node.config()->cluster_node_timeout;
  if (state_ != State::kIdle && now - last_io_ > 2 * node_timeout && net::is_dropped(stream_.fd(), node_timeout)) {
    thread_.node.tell_core(cluster::PortFailed{primary_});
    return disconnect("its packets get no answer");
  }
  const auto silent = [&] { return monotonic_now() - last_io_ > thread_.node.config()->repl_timeout; };
  if (state_ == State::kIdle || !reading_ || !silent()) return;
  // This thread may have waited for workers for long: what came meanwhile says that the primary is there.
  if (state_ != State::kConnecting) read();
  if (state_ != State::kIdle && reading_ && silent()) disconnect("timeout");
}

}  // namespace guccho::replication
