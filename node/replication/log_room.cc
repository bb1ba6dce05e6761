// How much of the log a primary keeps, and how a primary at its memory limit treats replicas that are behind.
//
// The log keeps every write that a replica still needs. Writers wait for a replica that makes progress, so each full
// sync ends however fast they write. A replica that takes nothing is let go. Above the ceiling, the last one is let go
// too.
#include <algorithm>

#include "node/base/clock.h"
#include "node/base/memory_limit.h"
#include "node/replication/feeder.h"
#include "node/replication/host.h"
#include "node/replication/replica_feed.h"

namespace guccho::replication {
namespace {

// Shorter than the wait of writers (kLongestMemoryWait): a frozen replica that is in sync costs them no error.
constexpr Millis kSilentOnline{3000};
// Longer than that wait: a full sync is given up only after writes were refused.
constexpr Millis kSilentInSync{8000};
// One large write puts any reader behind for a moment.
constexpr Millis kArchiveBehind{500};

bool is_silent(const ReplicaFeed& feed, Instant now) {
  // A replica acknowledges each second even when it reads nothing. While it loads, its newlines show that it works.
  if (feed.state == ReplicaFeed::State::kOnline) return now - feed.last_written > kSilentOnline;
  return now - std::max(feed.last_written, feed.last_acknowledged) > kSilentInSync;
}

}  // namespace

// After a failover or its own restart, an archiver needs some seconds of writes. Those take only spare memory.
int64_t Feeder::kept_bytes() const {
  constexpr uint64_t kForArchive = uint64_t{64} << 20;
  uint64_t spare = archive_.is_expected(monotonic_now()) && !is_memory_tight() ? kForArchive : 0;
  if (const MemoryLines lines = memory_lines(); spare != 0 && lines.limit != 0)
    spare = would_fit(0, lines.rest) ? 2 * lines.band : lines.band / 4;
  return static_cast<int64_t>(std::max(node_.config()->repl_backlog_size, spare));
}

// What is before is of no use to anybody. Before a cut nothing is needed for it: it will be at the head, or behind.
int64_t Feeder::needed_from() const {
  int64_t from = fed_ - kept_bytes();
  for (const auto& f : feeds_) {
    if (!f->dead && f->needs_log()) from = std::min(from, f->position);
  }
  if (full_sync_ && !full_sync_->begun() && full_sync_->offset() >= 0) from = std::min(from, full_sync_->offset());
  return from;
}

// Writers must never wait for a replica that takes nothing, whatever client-output-buffer-limit allows it, nor for a
// full sync that takes too long.
void Feeder::make_room() {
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

// Redis' default of client-output-buffer-limit would end every full sync that takes longer than 256 MB of writes.
bool Feeder::is_left_to_memory_limit(const ReplicaFeed& feed, Instant now) const {
  static const config::BufferLimit usual = config::Config().client_output_replica;
  if (feed.hello.is_archive) return false;
  return memory_limit() != 0 && node_.config()->client_output_replica == usual && !is_silent(feed, now);
}

void Feeder::relieve_memory(Instant now) {
  oplog::ReplicationLog& log = node_.replication_log();
  if (!is_memory_full()) full_since_ = now;
  const auto much = static_cast<int64_t>(memory_lines().band / 2);
  for (const auto& f : feeds_) {
    if (!f->hello.is_archive) continue;
    if (!f->needs_log() || fed_ - f->position <= much || f->last_close == Instant()) f->last_close = now;
    if (is_memory_tight() && now - f->last_close > kArchiveBehind)
      f->fail("it is an archiver, and the memory limit leaves no room for its writes");
  }
  if (!is_memory_tight() || !log.active()) return;
  if (is_memory_short()) {
    ReplicaFeed* last = nullptr;
    for (const auto& f : feeds_) {
      const bool is_behind = fed_ - f->position > much;
      if (f->dead || !f->needs_log() || (!is_behind && f->state != ReplicaFeed::State::kTransfer)) continue;
      if (is_silent(*f, now)) f->fail("it takes nothing, and the memory limit leaves no more room for its writes");
      if (is_behind && (last == nullptr || f->position < last->position)) last = f.get();
    }
    // A short burst of other memory is no reason.
    if (last != nullptr && now - full_since_ > Millis(200))
      last->fail("the memory limit leaves no room for its writes");
  }
  log.trim(needed_from());
}

}  // namespace guccho::replication
