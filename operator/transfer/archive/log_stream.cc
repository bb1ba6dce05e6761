// PSYNC, and the bookkeeping of offsets in files.
#include "operator/transfer/archive/log_stream.h"

#include "node/base/clock.h"

namespace guccho::transfer {
namespace {

constexpr Millis kLinkSilence{5000};

}  // namespace

LogStream::LogStream(StreamId id, int64_t first, const Position& stored)
    : id_(id), standing_{.end = stored, .first = first}, handed_over_(stored.offset), scanner_(stored.offset) {}

LogStream::Standing LogStream::standing() const {
  const std::lock_guard lock(mutex_);
  Standing out = standing_;
  out.waiting_bytes = static_cast<uint64_t>(standing_.end.offset - handed_over_);
  return out;
}

void LogStream::link_to(const Cluster& cluster, const ListedNode& primary) {
  unlink();
  standing_.is_linked = true;
  thread_ = std::jthread([this, &cluster, primary](const std::stop_token& stop) {
    Result<Connection> link = cluster.connect(primary, stop, kLinkSilence);
    const Status ended = link ? follow(*link) : error_of(link);
    const std::lock_guard lock(mutex_);
    standing_.link = stop.stop_requested() && !standing_.is_lost ? Status() : ended;
    standing_.is_linked = false;
  });
}

Status LogStream::lose(const Status& status) {
  const std::lock_guard lock(mutex_);
  standing_.is_lost |= !status;
  return status;
}

Status LogStream::follow(Connection& link) {
  const Position end = standing().end;
  const Position from = end.offset < 0 ? Position() : end;
  Status asked = greet_as_replica(link, Wanted::kStream);
  if (asked) asked = status_of(link.call({"REPLCONF", "archive", "1"}));
  if (asked) asked = ask_for_sync(link, from);
  const Result<SyncAnswer> answer = asked ? read_sync_answer(link, from) : error_of(asked);
  if (!answer) return error_of(answer);
  if (end.offset < 0) {
    if (Status received = receive_snapshot(link, answer->position); !received) return received;
  } else if (answer->position.history != end.history) {
    return fail(link.name() + " has just changed its replication ID");
  } else if (answer->is_full) {
    return lose(fail(link.name() + ": its log no longer reaches back to the archive (repl-backlog-size)"));
  }
  return receive_log(link);
}

Status LogStream::receive_snapshot(Connection& link, const Position& position) {
  std::unique_lock lock(mutex_);
  standing_.end.history = position.history;
  standing_.cut_by = monotonic_now();
  lock.unlock();
  link.set_patience(kUsualPatience);
  auto file = std::make_shared<Spool>();
  if (Status read = read_snapshot(link, [&](std::string_view bytes) { return lose(file->append(bytes)); }); !read)
    return read;
  lock.lock();
  snapshot_ = std::move(file);
  standing_.first = standing_.end.offset = handed_over_ = position.offset;
  scanner_.rewind(position.offset);
  return {};
}

Status LogStream::receive_log(Connection& link) {
  constexpr Millis kAckPeriod{250};
  for (Instant acknowledged{}, current = monotonic_now();;) {
    const Instant now = monotonic_now();
    const int64_t end = standing().end.offset;
    if (end >= expected_ || !link.input().empty()) current = now;
    if (now - current > kLinkSilence) return fail(link.name() + " does not send its log");
    if (const Status kept = keep(link.input().view()); !kept) return lose(fail(link.name() + ": " + kept.error().text));
    link.input().clear();
    if (now - acknowledged >= kAckPeriod) {
      acknowledged = now;
      (void)link.send({"REPLCONF", "ACK", std::to_string(end)});  // the next read tells of a failure
    }
    if (const Result<bool> came = link.read_within(kAckPeriod); !came) return error_of(came);
  }
}

Status LogStream::keep(std::string_view bytes) {
  if (bytes.empty()) return {};
  const std::lock_guard lock(mutex_);
  int64_t& end = standing_.end.offset;
  if (chunks_.empty() || chunks_.back().is_closed) chunks_.push_back({end, end});
  Status status = scanner_.feed(bytes);
  if (status) status = chunks_.back().file->append(bytes);
  if (!status) return status;
  chunks_.back().end = end += static_cast<int64_t>(bytes.size());
  standing_.link = {};
  return {};
}

// With the thread gone, this needs no lock.
void LogStream::branch(const std::string& history, int64_t fork) {
  unlink();
  expected_ = 0;
  standing_.end.history = history;
  if (fork >= standing_.end.offset) return;
  standing_.end.offset = fork;
  handed_over_ = std::min(handed_over_, fork);
  scanner_.rewind(fork);
  std::erase_if(chunks_, [&](const Chunk& chunk) { return chunk.begin >= fork; });
  if (chunks_.empty()) return;
  chunks_.back().end = fork;
  chunks_.back().is_closed = true;
}

bool LogStream::has_write_from(int64_t offset) const {
  const std::lock_guard lock(mutex_);
  return scanner_.has_write_from(offset);
}

uint64_t LogStream::bytes_before(int64_t offset) const {
  const std::lock_guard lock(mutex_);
  return (snapshot_ ? snapshot_->size() : 0) + static_cast<uint64_t>(std::max<int64_t>(offset - handed_over_, 0));
}

void LogStream::hand_over(int64_t offset, SegmentDraft& draft) {
  constexpr int64_t kLeastChunk = 1 << 20;
  const std::lock_guard lock(mutex_);
  if (const std::shared_ptr<Spool> snapshot = std::exchange(snapshot_, nullptr))
    draft.parts.push_back({{id_, true, standing_.first, snapshot->size()}, snapshot});
  for (Chunk& chunk : chunks_) {
    const int64_t end = std::min(chunk.end, offset);
    if (end <= handed_over_) continue;
    draft.parts.push_back({{id_, false, handed_over_, static_cast<uint64_t>(end - handed_over_)},
                           chunk.file,
                           static_cast<uint64_t>(handed_over_ - chunk.begin)});
    handed_over_ = end;
    chunk.is_closed |= end - chunk.begin >= kLeastChunk;
  }
  std::erase_if(chunks_, [&](const Chunk& chunk) { return chunk.is_closed && chunk.end <= handed_over_; });
  for (const LoggedFlush& flush : scanner_.take_flushes_before(offset)) draft.flushes.emplace_back(id_, flush);
  for (const LoggedDeletions& run : scanner_.take_deletions_before(offset)) draft.deletions.emplace_back(id_, run);
}

}  // namespace guccho::transfer
