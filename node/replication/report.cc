// The state of replication for other threads: INFO, ROLE, CLIENT LIST, metrics and the member core.
#include <utility>

#include "node/base/clock.h"
#include "node/replication/host.h"
#include "node/replication/primary_link.h"
#include "node/replication/replica_feed.h"
#include "node/replication/replication.h"

namespace guccho::replication {

int64_t Replication::offset() const {
  return replica_offset_.load(std::memory_order_relaxed);
}

void Replication::publish_status() {
  Published p;
  const Instant now = monotonic_now();
  const auto config = node_.config();
  const bool is_replica = link() != nullptr;
  const int64_t head = node_.replication_log().head();
  p.status.is_primary = !is_replica;
  p.status.replication_id = ids_.id();
  p.status.replication_id2 = ids_.former_id();
  p.status.second_offset = ReplOffset(ids_.former_end());
  p.status.offset = ReplOffset(is_replica ? link()->applied_offset() : head);
  uint64_t good = 0;
  uint64_t buffers = 0;
  for (const auto& f : feeder_.feeds()) {
    if (f->dead) continue;
    p.part.buffer_bytes += f->queued();
    buffers += f->buffer_bytes();
    p.sessions.push_back(f->describe(feeder_.fed()));
    if (f->hello.is_archive) continue;
    const bool online = f->state == ReplicaFeed::State::kOnline;
    const auto lag = std::chrono::duration_cast<Millis>(now - f->last_acknowledged);
    // 0: however long ago.
    if (online && (config->min_replicas_max_lag == Millis(0) || lag <= config->min_replicas_max_lag)) ++good;
    p.status.replicas.push_back({.ip = f->ip,
                                 .port = f->hello.listening_port,
                                 .online = online,
                                 .acknowledged = ReplOffset(f->acknowledged),
                                 .in_file = ReplOffset(f->in_file),
                                 .lag = lag});
    p.part.replicas.push_back(
        {.ip = f->ip,
         .port = f->hello.listening_port,
         .state = online                                                                               ? "online"
                  : f->state == ReplicaFeed::State::kAsked || f->state == ReplicaFeed::State::kWaiting ? "wait_bgsave"
                                                                                                       : "send_bulk",
         .offset = f->acknowledged,
         .lag_seconds = lag.count() / 1000});
  }
  feeder_.note_progress();
  good_replicas_.store(good);
  buffer_bytes_.store(buffers);
  replica_count_.store(p.status.replicas.size());
  replica_offset_.store(p.status.offset.value);
  p.event.offset = p.status.offset;
  p.part.is_replica = is_replica;
  p.part.priority = config->replica_priority;
  p.part.read_only = config->replica_read_only;
  p.part.announced = config->replica_announced;
  p.part.min_replicas_to_write = config->counts_good_replicas() ? config->min_replicas_to_write : 0;
  p.part.good_replicas = good;
  p.part.replid = ids_.id();
  p.part.replid2 = ids_.former_id();
  p.part.offset = p.status.offset.value;
  p.part.second_offset = ids_.former_end();
  p.part.backlog_active = node_.replication_log().active();
  p.part.backlog_size = config->repl_backlog_size;
  p.part.backlog_first_offset = node_.replication_log().active() ? node_.replication_log().first() + 1 : 0;
  p.part.backlog_length =
      node_.replication_log().active() ? static_cast<uint64_t>(head - node_.replication_log().first()) : 0;
  p.part.full_syncs = feeder_.counters().full_syncs;
  p.part.partial_syncs_ok = feeder_.counters().partial_ok;
  p.part.partial_syncs_refused = feeder_.counters().partial_refused;
  p.part.bytes_received = follower_.bytes_received();
  p.part.bytes_sent = feeder_.counters().bytes_sent;
  if (is_replica) {
    const bool up = link()->state() == PrimaryLink::State::kOnline;
    if (up) p.sessions.push_back(link()->describe());
    const auto idle = std::chrono::duration_cast<Millis>(now - link()->last_io());
    p.status.primary_ip = link()->ip();
    p.status.primary_port = link()->port();
    p.status.link_state = link()->role_state();
    p.status.link_idle = idle;
    p.status.sync_error = p.part.sync_error = link()->sync_error();
    p.status.read_offset = ReplOffset(link()->read_offset());
    p.event.link_up = up;
    p.event.full_sync = link()->state() == PrimaryLink::State::kTransfer;
    p.event.last_interaction = link()->last_io();
    p.event.down_since = link()->down_since();
    p.part.master_host = link()->ip();
    p.part.master_port = link()->port();
    p.part.master_link_up = up;
    p.part.master_last_io_seconds = up ? idle.count() / 1000 : -1;
    p.part.sync_in_progress = link()->state() == PrimaryLink::State::kTransfer;
    p.part.replica_read_offset = link()->read_offset();
    p.part.replica_offset = p.status.offset.value;
    p.part.sync_total_bytes = link()->transfer_announced();
    p.part.sync_last_io_seconds = static_cast<uint64_t>(idle.count() / 1000);
    p.part.sync_read_bytes = link()->transfer_read();
    if (link()->down_since()) {
      p.part.link_down_seconds =
          static_cast<uint64_t>(std::chrono::duration_cast<Millis>(now - *link()->down_since()).count() / 1000);
    }
  }
  bool link_changed = false;
  {
    std::lock_guard lock(published_mutex_);
    link_changed = published_.event.link_up != p.event.link_up;
    published_ = std::move(p);
  }
  if (link_changed) node_.tell_core(status_event());
}

commands::ReplicationStatus Replication::status() const {
  std::lock_guard lock(published_mutex_);
  commands::ReplicationStatus s = published_.status;
  s.in_file = ReplOffset(follower_.in_file());
  if (s.is_primary) s.offset = ReplOffset(node_.replication_log().head());
  s.applied = ReplOffset(offset());
  if (const char* cause = follower_.stall_cause()) s.sync_error = cause;
  return s;
}

cluster::ReplicationStatus Replication::status_event() const {
  std::lock_guard lock(published_mutex_);
  cluster::ReplicationStatus e = published_.event;
  e.diverged = follower_.has_diverged();
  e.boot = follower_.boot();
  e.history = node_.timeline_history();
  node_.member_gate().report(e);
  e.offset = ReplOffset(published_.status.is_primary ? node_.replication_log().head() : offset());
  return e;
}

std::pair<uint64_t, uint64_t> Replication::bytes() const {
  std::lock_guard lock(published_mutex_);
  return {published_.part.bytes_received, published_.part.bytes_sent};
}

void Replication::reset_statistics() {
  std::lock_guard lock(published_mutex_);
  for (size_t i = 0; i < kCounters.size(); ++i) at_reset_[i] = published_.part.*kCounters[i];
}

void Replication::measure(metrics::Snapshot& into) const {
  std::lock_guard lock(published_mutex_);
  into.replication = published_.part;
  for (size_t i = 0; i < kCounters.size(); ++i) into.replication.*kCounters[i] -= at_reset_[i];
  if (published_.status.is_primary) into.replication.offset = node_.replication_log().head();
  if (const char* cause = follower_.stall_cause()) into.replication.sync_error = cause;
  into.replication.diverged = follower_.has_diverged();
  into.replication.divergences = follower_.divergences();
  into.replication.waiters = waiters_.size();
  // The link to the primary counts as a client, those to replicas do not.
  if (published_.event.link_up) ++into.workers.connected_clients;
}

std::vector<commands::Session> Replication::sessions() const {
  std::lock_guard lock(published_mutex_);
  return published_.sessions;
}

}  // namespace guccho::replication
