// Sending the log, reading acknowledgements.
#include "node/replication/replica_feed.h"

#include <algorithm>
#include <charconv>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/commands/command.h"
#include "node/commands/numbers.h"
#include "node/files/spool.h"
#include "node/net/sockets.h"
#include "node/replication/feeder.h"
#include "node/replication/host.h"

namespace guccho::replication {
namespace {

constexpr size_t kFileChunk = 64 * 1024;
// What a worker sends in passing: some 0.1 ms of its time.
constexpr int64_t kLittle = 256 * 1024;
// No client waits for an archiver, so it gets the log in larger pieces.
constexpr int64_t kArchivePiece = 128 * 1024;
constexpr Millis kArchiveDelay{20};

}  // namespace

ReplicaFeed::ReplicaFeed(const ThreadContext& thread, Feeder& feeder, net::Stream stream, std::string unread,
                         ReplicaHello h, SyncRequest r, commands::Session session)
    : hello(std::move(h)),
      request(std::move(r)),
      client_id(session.id),
      thread_(thread),
      feeder_(feeder),
      stream_(std::move(stream)),
      session_(std::move(session)) {
  ip = hello.ip.empty() ? net::remote_ip(stream_.fd()) : hello.ip;
  connected_at_ = last_acknowledged = last_written = monotonic_now();
  in_.append(unread);
  thread_.poller.add(stream_.fd(), EPOLLIN, *this);
}

ReplicaFeed::~ReplicaFeed() {
  thread_.poller.remove(stream_.fd());
}

void ReplicaFeed::fail(const std::string& why) {
  if (dead) return;
  dead = true;
  end_receipts();
  if (hello.rdb_only && state == State::kSent) return;
  log::warning("Connection with replica {}:{} lost: {}", ip, hello.listening_port, why);
}

void ReplicaFeed::on_events(uint32_t events) {
  if (dead) return;
  if ((events & (EPOLLHUP | EPOLLERR)) != 0) return fail("connection reset");
  if ((events & EPOLLIN) != 0) read();
  if (!dead && (events & EPOLLOUT) != 0) feed(feeder_.fed());
}

void ReplicaFeed::read() {
  do {
    char* into = in_.reserve(4096);
    const net::IoResult r = stream_.read(into, in_.spare());
    if (r.status == net::IoStatus::kWouldBlock) break;
    if (r.status == net::IoStatus::kClosed) return fail("closed by the replica");
    if (r.status != net::IoStatus::kDone) return fail(stream_.reason());
    in_.commit(r.bytes);
    session_.last_interaction = wall_now();
  } while (stream_.has_buffered_input());
  take_requests();
}

// REPLCONF RECEIVED offset boot. Replies to clients depend on it, so a wrong one ends the link.
bool ReplicaFeed::take_receipt(std::span<const std::string_view> args) {
  const auto offset = args.size() == 4 ? commands::parse_integer(args[2]) : std::nullopt;
  const auto named_boot = args.size() == 4 ? commands::parse_integer(args[3]) : std::nullopt;
  if (offset.value_or(-1) < 0 || named_boot.value_or(0) <= 0 || hello.node.is_null()) {
    fail("its acknowledgement is malformed");
  } else if (!needs_log() || *offset > position) {
    fail("it acknowledges offset " + std::to_string(*offset) + ", which it was not sent");
  } else if (state == State::kOnline) {
    boot = static_cast<uint64_t>(*named_boot);
    feeder_.note_member({.node = hello.node, .boot = boot, .received = ReplOffset(*offset)});
  }
  return !dead;
}

// The replica leaves the roster, until it sends its next receipt.
void ReplicaFeed::end_receipts() {
  if (const uint64_t former = std::exchange(boot, 0)) feeder_.forget_member(hello.node, former);
}

// A replica sends nothing but REPLCONF ACK, with FACK behind it when it has an append-only file, and REPLCONF RECEIVED
// and STALLED. Anything else is ignored, as redis-server does with its replies.
void ReplicaFeed::take_requests() {
  for (;;) {
    const resp::ParseStatus s = parser_.next(in_.view(), {});
    if (s == resp::ParseStatus::kNeedMore) return;
    if (s == resp::ParseStatus::kError) return fail(parser_.error());
    const auto args = parser_.args();
    if (args.empty()) last_acknowledged = monotonic_now();  // an empty line: it is busy loading
    if (!args.empty()) session_.last_command = commands::resolve(args);
    const bool is_replconf = role_of(session_.last_command) == commands::Role::kReplconf;
    if (args.size() >= 2 && is_replconf && args[1] == "RECEIVED" && !take_receipt(args)) return;
    if (args.size() == 2 && is_replconf && args[1] == "STALLED") end_receipts();
    if (args.size() >= 3 && is_replconf && (args[1] == "ACK" || args[1] == "ack")) {
      int64_t offset = 0;
      std::from_chars(args[2].data(), args[2].data() + args[2].size(), offset);
      acknowledged = std::max(acknowledged, offset);
      if (args.size() >= 5 && (args[3] == "FACK" || args[3] == "fack")) {
        int64_t written = 0;
        std::from_chars(args[4].data(), args[4].data() + args[4].size(), written);
        in_file = std::max(in_file, written);
      }
      last_acknowledged = monotonic_now();
      if (state == State::kSent && !hello.rdb_only) {
        log::notice("Synchronization with replica {}:{} succeeded", ip, hello.listening_port);
        go_online(position);
        thread_.publish_status();
      }
      feeder_.note_progress();
    }
    in_.consume(parser_.consumed());
  }
}

void ReplicaFeed::send(std::string_view bytes) {
  out_.append(bytes);
  feed(feeder_.fed());
}

void ReplicaFeed::transfer_sent() {
  last_acknowledged = monotonic_now();
  state = State::kSent;
}

void ReplicaFeed::send_file(std::shared_ptr<const files::Spool> file) {
  file_ = std::move(file);
  file_read_ = 0;
  state = State::kFile;
  send("$" + std::to_string(file_->size()) + "\r\n");
}

void ReplicaFeed::go_online(int64_t from) {
  position = from;
  acknowledged = std::max<int64_t>(acknowledged, from);
  last_acknowledged = monotonic_now();
  state = State::kOnline;
  // The end of its former link may never arrive here, and WAIT must not count a replica twice.
  for (const auto& other : feeder_.feeds()) {
    const bool is_former =
        !hello.node.is_null() && other->hello.node == hello.node && other->last_acknowledged < connected_at_;
    if (is_former && other->state == State::kOnline) other->fail("it has connected again");
  }
  feed(feeder_.fed());
}

// The three parts of the output in their order. Each returns true when all of its part was written; false when the
// socket takes no more, or broke.
void ReplicaFeed::feed(int64_t committed) {
  if (dead) return;
  const bool may_wait = hello.is_archive && !watching_writes_ && committed - position < kArchivePiece &&
                        monotonic_now() - last_written < kArchiveDelay;
  const bool all = write_queued() && write_file() && (may_wait || write_log(committed));
  if (dead) return;
  out_.shrink(state == State::kTransfer ? 4 << 20 : 64 << 10);
  update_interest(!all);
}

bool ReplicaFeed::feed_little(int64_t committed) {
  if (state == State::kAsked || state == State::kWaiting) return true;
  if (hello.is_archive && (watching_writes_ || committed - position < kArchivePiece)) return true;
  if (state != State::kOnline || dead || watching_writes_ || !out_.empty() || stream_.wants_write()) return false;
  return committed - position <= kLittle && write_log(committed) && !stream_.wants_write();
}

bool ReplicaFeed::write_queued() {
  while (!out_.empty()) {
    const net::IoResult r = stream_.write(out_.view());
    if (r.status == net::IoStatus::kWouldBlock) return false;
    if (r.status != net::IoStatus::kDone) {
      fail(stream_.reason().empty() ? "closed" : stream_.reason());
      return false;
    }
    out_.consume(r.bytes);
    feeder_.counters().bytes_sent += r.bytes;
    last_written = monotonic_now();
  }
  return true;
}

bool ReplicaFeed::write_file() {
  if (state != State::kFile) return true;
  while (file_read_ < file_->size()) {
    const Result<size_t> n = file_->read(file_read_, {out_.reserve(kFileChunk), kFileChunk});
    if (!n) {
      fail("the spooled data set cannot be read: " + n.error().text);
      return false;
    }
    out_.commit(*n);
    file_read_ += *n;
    if (!write_queued()) return false;
  }
  file_.reset();
  log::notice("Synchronization with replica {}:{} succeeded", ip, hello.listening_port);
  // It acknowledges when it has loaded: nothing of what it was sent counts as its own before.
  last_acknowledged = monotonic_now();
  state = hello.rdb_only ? State::kSent : State::kOnline;
  thread_.publish_status();
  return true;
}

bool ReplicaFeed::write_log(int64_t committed) {
  if (const auto unknown = thread_.node.log_dialect().find_used(unknown_features, position); unknown && needs_log()) {
    fail(std::string(refusal_for(*unknown)));
    return false;
  }
  if (state != State::kOnline) return true;
  while (position < committed) {
    const net::IoResult r = stream_.write(thread_.node.replication_log().read(position, committed));
    if (r.status == net::IoStatus::kWouldBlock) return false;
    if (r.status != net::IoStatus::kDone) {
      fail(stream_.reason().empty() ? "closed" : stream_.reason());
      return false;
    }
    position += static_cast<int64_t>(r.bytes);
    feeder_.counters().bytes_sent += r.bytes;
    last_written = monotonic_now();
  }
  return true;
}

bool ReplicaFeed::has_all_before(int64_t end) const {
  return state == State::kOnline && (request.old_sync ? position : acknowledged) >= end;
}

// What was received is read, since closing a socket with unread bytes in it may take back what is on its way.
void ReplicaFeed::say_goodbye(int64_t committed) {
  last_written = {};  // ends an archiver's delay
  feed(committed);
  char ignored[4096];
  while (!dead && stream_.read(ignored, sizeof ignored).status == net::IoStatus::kDone) {
  }
}

commands::Session ReplicaFeed::describe(int64_t committed) const {
  commands::Session s = session_;
  s.query_buffer_used = in_.size();
  s.query_buffer_free = in_.capacity() - in_.size();
  s.output_buffer_used = out_.size();
  if (state == State::kOnline) s.output_queue_bytes = static_cast<size_t>(std::max<int64_t>(0, committed - position));
  s.output_queue_length = s.output_queue_bytes > 0;
  return s;
}

void ReplicaFeed::update_interest(bool more) {
  const bool want = more || stream_.wants_write();
  if (want == watching_writes_) return;
  watching_writes_ = want;
  thread_.poller.modify(stream_.fd(), EPOLLIN | (want ? EPOLLOUT : 0u), *this);
}

}  // namespace guccho::replication
