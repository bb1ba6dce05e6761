// Handshake, transfer, stream.
#include "node/replication/primary_link.h"

#include <algorithm>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/base/memory_limit.h"
#include "node/cluster/generation.h"
#include "node/commands/dialects.h"
#include "node/commands/log_notes.h"
#include "node/config/live_settings.h"
#include "node/dataset/load.h"
#include "node/dataset/room.h"
#include "node/locks/record.h"
#include "node/net/link_watch.h"
#include "node/net/peer_login.h"
#include "node/net/sockets.h"
#include "node/replication/feeder.h"
#include "node/replication/follower.h"
#include "node/replication/full_sync.h"
#include "node/replication/history_suffix.h"
#include "node/replication/host.h"
#include "node/replication/primary_orders.h"
#include "node/resp/writer.h"

namespace guccho::replication {
namespace {

constexpr Millis kRetryPeriod(250);
constexpr Millis kForeignPause(1000);  // after another node answered at the primary's address
constexpr Millis kLongestPause(30'000);
constexpr Millis kAckPeriod(100);
constexpr Millis kSignPeriod(1000);
constexpr size_t kReadChunk = 64 * 1024;
constexpr size_t kMostLine = 64 * 1024;  // of the handshake
// The input keeps so much memory after a long command, and one read takes no more.
constexpr size_t kKeptInput = size_t{1} << 20;
// More than a kernel holds of what a dead primary sent. One that lives could go on sending for ever.
constexpr uint64_t kMostHeld = uint64_t{256} << 20;

// Memory of what was received and is not applied; a worker may be busy with a script for any time. Reading ends above
// it and goes on below half of it.
size_t most_unapplied() {
  constexpr size_t kLeast = size_t{2} << 20;
  constexpr size_t kMost = size_t{64} << 20;
  return memory_limit() == 0 ? kMost : std::clamp<size_t>(memory_limit() / 64, kLeast, kMost);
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
  refresh_address();
}

PrimaryLink::~PrimaryLink() {
  if (stream_.is_open()) thread_.poller.remove(stream_.fd());
}

void PrimaryLink::refresh_address() {
  const auto view = thread_.node.view();
  const cluster::NodeView* n = view->find(primary_);
  if (n == nullptr) return;
  // Without a login the port is 0, and the link waits until the primary announces a suitable one.
  const net::PeerLogin login =
      net::peer_login(*thread_.node.config(), net::LinkPurpose::kReplication, {n->tcp_port, n->tls_port})
          .value_or(net::PeerLogin());
  if (n->ip == ip_ && login.port == port_ && login.transport == transport_) return;
  const bool moved = n->ip != ip_ || login.port != port_;
  ip_ = n->ip;
  port_ = login.port;
  transport_ = login.transport;
  if (state_ != State::kIdle) disconnect(moved ? "the primary's address changed" : "TLS was switched on or off");
  next_attempt_ = Instant();
}

void PrimaryLink::introduce_again() {
  if (state_ != State::kIdle) disconnect("our port changed");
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
  lock_records_.clear();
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
  if ((state_ != State::kTransfer && state_ != State::kOnline) || now - last_sign_ < kSignPeriod) return;
  last_sign_ = now;
  out_.append("\n");
  (void)write_out();  // a broken link is noticed when it is read
}

// ---- handshake ----

void PrimaryLink::send_handshake() {
  state_ = State::kHandshake;
  const auto config = thread_.node.config();
  resp::Buffer b;
  const auto request = [&b](std::initializer_list<std::string_view> args) {
    resp::append_request(b, {args.begin(), args.size()});
  };
  answers_.clear();
  const net::Credentials credentials = net::peer_credentials(*config, net::LinkPurpose::kReplication);
  if (credentials.password) {
    resp::append_request(b, credentials.auth_request());
    answers_.push_back(Answer::kPassword);
  }
  // What follows it in this round trip changes nothing at whoever answers.
  request({"CLUSTER", "MYID"});
  answers_.push_back(Answer::kIdLength);
  const uint16_t own_port = transport_ == net::Transport::kTls ? config->tls_port : config->port;
  const uint16_t announced = config->replica_announce_port != 0 ? config->replica_announce_port : own_port;
  request({"REPLCONF", "listening-port", std::to_string(announced)});
  answers_.push_back(Answer::kOther);
  if (!config->replica_announce_ip.empty()) {
    request({"REPLCONF", "ip-address", config->replica_announce_ip});
    answers_.push_back(Answer::kOther);
  }
  std::vector<std::string_view> capabilities(net::kCapabilitiesRequest.begin(), net::kCapabilitiesRequest.end());
  capabilities.insert(capabilities.end(), {"capa", timelines::kHistoryCapability});
  resp::append_request(b, capabilities);
  answers_.push_back(Answer::kOther);
  const auto view = thread_.node.view();
  if (const cluster::NodeView* n = view->find(primary_); n != nullptr && !n->is_guccho()) {
    resp::append_request(b, net::kVersionRequest);
    answers_.push_back(Answer::kOther);
  }
  // Valkey hands over at its shutdown only after this. Redis answers with an error, which does no harm.
  request({"REPLCONF", "set-cluster-node-id", view->self().id.view()});
  answers_.push_back(Answer::kOther);
  connected_at_ = wall_now();
  send(b.view());
}

bool PrimaryLink::is_our_primary(std::string_view name) const {
  const auto id = NodeId::parse(name);
  if (!id || *id == primary_) return true;
  // Older versions go by their former name after CLUSTER RESET HARD. On the bus it has proved who it is.
  const auto view = thread_.node.view();
  const cluster::NodeView* n = view->find(primary_);
  return n != nullptr && n->link_up && n->pong_received > connected_at_;
}

void PrimaryLink::send_psync() {
  // What we have may be continued when the primary knows our history; our own id counts after a demotion.
  const bool may_continue = thread_.node.replication_log().active() && !follower_.has_diverged();
  asked_from_ =
      may_continue ? net::StreamPosition{thread_.ids.id(), applier_.read_offset()} : net::StreamPosition();
  send(net::psync_request(asked_from_));
}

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

// One line of the answers; false when more input is needed or the state changed.
bool PrimaryLink::take_handshake_line() {
  const std::string_view bytes = in_.view();
  const size_t end = bytes.find('\n');
  if (end == std::string_view::npos) {
    if (bytes.size() > kMostLine) disconnect("the primary sent a line without an end");
    return false;
  }
  std::string line(bytes.substr(0, end));
  if (line.ends_with('\r')) line.pop_back();
  in_.consume(end + 1);
  if (line.empty()) return true;  // a primary that prepares a transfer keeps the link alive with newlines
  if (answers_.empty()) {
    take_psync_reply(line);
    return state_ == State::kHandshake;
  }
  if (!take_answer(line)) return false;
  if (answers_.empty()) send_psync();
  return state_ == State::kHandshake;
}

// False when the link ended over it.
bool PrimaryLink::take_answer(const std::string& line) {
  const Answer answer = answers_.front();
  answers_.pop_front();
  const bool refused = line[0] == '-';
  if (answer == Answer::kPassword && refused) {
    disconnect("the primary refused our password (masterauth): " + line);
    return false;
  }
  if (line.starts_with("-NOAUTH") || line.starts_with("-LOADING")) {
    disconnect("the primary answered " + line);
    return false;
  }
  if (answer == Answer::kIdLength) {
    if (line[0] == '$') {
      answers_.push_front(Answer::kId);
    } else if (line.starts_with("-NOPERM")) {
      // Redis' own advice gives such a user less.
      log::warning("The user of masteruser may not ask {} for its ID (grant it +cluster|myid): it is taken for {}",
                   net::join_address(ip_, port_), primary_.view());
    } else {
      disconnect("the primary does not say who it is: " + line);
      return false;
    }
  }
  if (answer == Answer::kId && !is_our_primary(line)) {
    disconnect("another node answers there: " + line + " instead of " + primary_.str());
    next_attempt_ = monotonic_now() + kForeignPause;
    return false;
  }
  return true;
}

void PrimaryLink::continue_stream(const std::string& replication_id, const timelines::TimelineHistory& history) {
  if (thread_.ids.continue_copy(replication_id, history)) feeder_.drop_feeds("it must learn the new replication ID");
  log::notice("Successful partial resynchronization with the primary {}", net::join_address(ip_, port_));
  state_ = State::kOnline;
  if (client_id_ == 0) begin_client();
  down_since_.reset();
  sync_error_.clear();
  follower_.set_link_up(true);
  thread_.node.tell_core(cluster::SyncedFrom{primary_, thread_.node.timeline_history()});
  thread_.publish_status();
}

bool PrimaryLink::may_replace_data() {
  Host& node = thread_.node;
  const auto view = node.view();
  const cluster::NodeView* n = view->find(primary_);
  if (n != nullptr && cluster::decide_full_sync(view->held, primary_, n->generation) != cluster::SyncDecision::kAccept) {
    disconnect("refused: the primary restarted without the data that we hold of it");
    return false;
  }
  const timelines::Remainder remainder = timelines::remainder_of(node.timeline_history(), new_history_, view->released_root);
  if (remainder != timelines::Remainder()) dealer_.wait_until_applied();
  const Result<bool> is_ready = node.prepare_full_sync(remainder, [this] { say_alive(); });
  if (!is_ready) back_off(is_ready.error().text);
  if (is_ready == false) {
    // A lack of room stays the reason while the node tries again.
    const std::string earlier = sync_error_;
    disconnect("this node first sets its copy aside");
    if (earlier.starts_with("CopyNotSetAside")) sync_error_ = earlier;
  }
  return is_ready == true;
}

void PrimaryLink::take_psync_reply(std::string_view line) {
  timelines::TimelineHistory history = take_history_suffix(line);
  const Result<net::SyncAnswer> reply = net::parse_sync_answer(line, asked_from_);
  if (!reply) return disconnect(reply.error().text);
  if (!reply->is_full) return continue_stream(reply->position.history, history);
  new_replid_ = reply->position.history;
  new_offset_ = reply->position.offset;
  const ReplOffset end(new_offset_);
  const bool is_told = history.is_known() && history.end == end;
  new_history_ =
      is_told ? std::move(history) : timelines::TimelineHistory::with_unknown_root(timelines::name_of(new_replid_), end);
  transfer_read_ = 0;
  state_ = State::kTransfer;  // the primary expects signs of life from here on
  if (!may_replace_data()) return;
  Result<int> fd = thread_.node.data_dir().temporary();
  if (!fd) return back_off(fd.error().text);
  transfer_ = std::make_unique<Transfer>(*fd);
  log::notice("Full resync from the primary {}: {}:{}", net::join_address(ip_, port_), new_replid_, new_offset_);
}

// ---- transfer ----

void PrimaryLink::take_transfer() {
  const Result<bool> complete = transfer_->take(in_);
  if (!complete) return back_off(complete.error().text);
  transfer_read_ = transfer_->bytes();
  if (*complete) finish_transfer();
}

void PrimaryLink::finish_transfer() {
  Host& node = thread_.node;
  log::notice("Transfer complete ({} bytes): checking and loading", transfer_read_);
  const auto between = [this] { say_alive(); };
  if (Status s = dataset::check_rdb(transfer_->fd(), node.database_count(), between); !s) {
    const bool damaged = !dataset::is_lack_of_room(s.error());
    return back_off((damaged ? "the transfer is damaged: " : "cannot load the transfer: ") + s.error().text);
  }
  dealer_.wait_until_applied();
  // A snapshot for our own replicas would keep the old data in memory.
  feeder_.drop_feeds("our data set was replaced");
  feeder_.drop_full_sync();
  follower_.renew_boot();
  file_complete_at_.reset();
  (void)node.erase_kept_boot();  // if it stays, it fits only the old files
  node.outcomes().with([](auto& state) { state.kept.forget(); });
  node.forget_locks();
  node.log_history().set({});
  thread_.report_to_core();
  node.before_full_sync();
  Status loaded;
  const auto begin_stream = [&] {
    node.replication_log().restart(new_offset_);
    node.log_dialect().restart();
  };
  if (transfer_read_ <= dataset::kLoadedAtOnce) {
    node.run_exclusively([&] {
      loaded = dataset::replace_data_at_once(node, transfer_->fd());
      begin_stream();
    });
  } else {
    node.set_loading(true);
    loaded = dataset::replace_data(node, thread_.wakeup, transfer_->fd(), between);
    node.run_exclusively(begin_stream);
  }
  const std::unique_ptr<Transfer> payload = std::move(transfer_);
  feeder_.restart_at(new_offset_);
  applier_.restart(new_offset_);
  if (!loaded) {
    // What we had is gone and what came is not whole: hold nothing rather than half.
    node.set_loading(true);
    node.run_exclusively([&] {
      node.clear_data();
      node.replication_log().deactivate();
    });
    follower_.set_diverged(true);
    thread_.ids.begin_root();
    node.after_full_sync(-1, between);
    return back_off("cannot load the transfer: " + loaded.error().text);
  }
  node.set_loading(false);
  follower_.set_diverged(false);
  thread_.ids.begin_copy(new_replid_, new_history_);
  node.after_full_sync(payload->fd(), between);
  acknowledged_ = -1;
  state_ = State::kOnline;
  last_io_ = monotonic_now();  // nobody listened meanwhile: it is not the primary that was silent
  begin_client();
  down_since_.reset();
  sync_error_.clear();
  follower_.set_link_up(true);
  node.tell_core(cluster::SyncedFrom{primary_, node.timeline_history()});
  for (cluster::PrimaryOrder& order : orders_in_snapshot(dataset::read_aux_fields(payload->fd())))
    node.tell_core(std::move(order));
  thread_.publish_status();
  log::notice("Synchronisation with the primary {} finished", net::join_address(ip_, port_));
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

// ---- stream ----

void PrimaryLink::take_order(std::span<const std::string_view> request) {
  std::optional<cluster::PrimaryOrder> order = parse_order(request);
  if (!order) return;
  if (order->kind != cluster::PrimaryOrder::Kind::kTakeOver) return thread_.node.tell_core(std::move(*order));
  named_successor_ = order->node == thread_.node.view()->self().id;
}

bool PrimaryLink::take_outcomes(std::string_view record, size_t bytes_behind) {
  SharedOutcomes& shared = thread_.node.outcomes();
  if (const std::optional<outcomes::BatchRecord> batch = outcomes::parse_batch(record)) {
    if (batch->covered_bytes > bytes_behind) return false;
    shared.with([&](auto& state) { state.kept.take_batch(*batch); });
  } else if (record.starts_with(outcomes::kSummaryPrefix)) {
    shared.with([&](auto& state) { state.kept.read_summary(record); });
  }
  return true;
}

void PrimaryLink::take_stream() {
  resp::ParserLimits limits;
  limits.max_bulk_length = UINT32_MAX;  // what a batch's lengths can say
  size_t boundary = 0;
  size_t last_write = 0;
  std::optional<timelines::EpochRecord> epoch_record;
  resp::ParseStatus status;
  while ((status = parser_.next(in_.view().substr(scanned_), limits)) == resp::ParseStatus::kCommand) {
    if (const auto args = parser_.args(); args.size() == 2 && args[0] == "PING") {
      if (!take_outcomes(args[1], in_.size() - scanned_ - parser_.consumed())) break;
      if (args[1].starts_with(locks::kRecordPrefix)) lock_records_.emplace_back(args[1]);
      if (const auto record = timelines::parse_epoch_record(args[1])) epoch_record = record;
    }
    if (!parser_.args().empty() && !follower_.has_diverged()) {
      thread_.node.log_dialect().note(parser_.args());
      named_successor_ = false;
      commands::is_cluster_order(parser_.args()) ? take_order(parser_.args()) : applier_.take(parser_.args());
    }
    // What follows may mean something else here: it may be of another database.
    if (follower_.has_diverged()) break;
    scanned_ += parser_.consumed();
    if (applier_.in_transaction()) continue;
    boundary = scanned_;
    if (!commands::is_log_note(parser_.args())) last_write = boundary;
    for (const std::string& record : lock_records_) thread_.node.take_lock_record(record);
    lock_records_.clear();
  }
  if (boundary != 0) {
    oplog::ReplicationLog& log = thread_.node.replication_log();
    if (last_write != 0) log.note_write(thread_.node.replication_writer(), log.head() + static_cast<int64_t>(last_write));
    follower_.append_received(in_.view().substr(0, boundary));
    if (epoch_record) thread_.node.log_history().apply(*epoch_record);
    in_.consume(boundary);
    scanned_ -= boundary;
    if (in_.capacity() > 4 * kKeptInput && in_.size() <= kKeptInput) {
      resp::Buffer rest;
      rest.append(in_.view());
      in_.swap(rest);
    }
    applier_.advance(static_cast<int64_t>(boundary));
    feeder_.feed_all();
  }
  // Commands before the mistake count: they are applied, and are not to be asked for again.
  if (status == resp::ParseStatus::kError) disconnect("the stream is malformed: " + parser_.error());
}

void PrimaryLink::finish() {
  drain();
  applier_.settle();
  if (state_ != State::kIdle) disconnect("following ends");
}

void PrimaryLink::acknowledge(Instant now) {
  const int64_t applied = applier_.applied_offset();
  // After the offset was read: a worker tells of a failure before it tells of its progress.
  if (follower_.has_diverged()) return back_off(follower_.divergence());
  const bool requested = applier_.acknowledgement_requested();
  const int64_t in_file = std::min(follower_.in_file(), applied);
  // A request may be that of a WAITAOF, which waits for the sync behind it.
  const bool synced_since = in_file > acknowledged_in_file_ && acknowledged_in_file_ < requested_at_;
  const bool moved = applied != acknowledged_ || in_file != acknowledged_in_file_;
  const bool due =
      now - last_ack_ >= Millis(1000) || requested || synced_since || (moved && now - last_ack_ >= kAckPeriod);
  if (!due) return;
  // An explicit request is answered for everything before it.
  if (requested && applied != applier_.read_offset()) return;
  applier_.acknowledged();
  acknowledged_ = applied;
  acknowledged_in_file_ = in_file;
  if (requested) requested_at_ = applied;
  last_ack_ = now;
  resp::Buffer b;
  const std::string offset = std::to_string(applied);
  const std::string file_offset = std::to_string(in_file);
  const std::string_view request[] = {"REPLCONF", "ACK", offset, "FACK", file_offset};
  resp::append_request(b, std::span(request).first(in_file < 0 ? 3 : 5));
  send(b.view());
}

// A promotion applies all that was received. With `appendfsync always` the writes must also outlast this process.
void PrimaryLink::send_receipt() {
  if (!thread_.node.view()->primary_keeps_roster()) return;
  int64_t received = applier_.read_offset();
  const auto config = thread_.node.config();
  const int64_t in_file = follower_.in_file();
  if (config->appendfsync == config::Fsync::kAlways && in_file >= 0) {
    // Earlier receipts may have told of writes that were only in memory.
    if (!file_complete_at_) file_complete_at_ = received;
    if (in_file >= *file_complete_at_) thread_.node.keep_boot(follower_.boot());
    received = std::min(received, in_file);
  } else {
    file_complete_at_.reset();
    if (!thread_.node.erase_kept_boot()) return;
  }
  if (std::exchange(receipted_, received) == received) return;
  const std::string offset = std::to_string(received);
  const std::string boot = std::to_string(follower_.boot());
  const std::string_view request[] = {"REPLCONF", "RECEIVED", offset, boot};
  resp::append_request(out_, request);
  flush();
}

void PrimaryLink::turn(Instant now) {
  input_memory_.set(in_.capacity());
  dealer_.push();
  if (!reading_ && dealer_.unapplied_bytes() <= most_unapplied() / 2 && !thread_.node.must_pause_stream() &&
      !waits_for_room()) {
    reading_ = true;
    read();  // TLS may hold bytes of which no event tells
  }
  const bool links_tls = config::live_of(*thread_.node.config()).links_tls;
  if (state_ == State::kOnline && links_tls != (transport_ == net::Transport::kNodeTls)) refresh_address();
  // The primary must not take the receipts of a second process for those of its member.
  const bool is_duplicate = thread_.node.view()->down_reason == cluster::DownReason::kDuplicate;
  if (is_duplicate && state_ != State::kIdle) disconnect("another process runs under this node's ID");
  if (state_ == State::kIdle && now >= next_attempt_ && !is_duplicate) {
    refresh_address();
    connect();
  }
  if (state_ == State::kOnline) acknowledge(now);
  if (state_ == State::kOnline) send_receipt();
  const Millis node_timeout = thread_.node.config()->cluster_node_timeout;
  if (state_ != State::kIdle && now - last_io_ > 2 * node_timeout && net::is_dropped(stream_.fd(), node_timeout)) {
    return disconnect("its packets get no answer");
  }
  const auto silent = [&] { return monotonic_now() - last_io_ > thread_.node.config()->repl_timeout; };
  if (state_ == State::kIdle || !reading_ || !silent()) return;
  // This thread may have waited for workers for long: what came meanwhile says that the primary is there.
  if (state_ != State::kConnecting) read();
  if (state_ != State::kIdle && reading_ && silent()) disconnect("timeout");
}

}  // namespace guccho::replication
