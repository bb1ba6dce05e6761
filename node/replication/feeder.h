// The primary's end of replication, which a replica also has for its own replicas: the answer to PSYNC, full syncs, the
// feeds, and how much of the log they keep. Only the holder of Replication's turn uses it.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "node/replication/archive_news.h"
#include "node/replication/full_sync.h"
#include "node/replication/replica_feed.h"
#include "node/replication/thread_context.h"

namespace guccho::replication {

class Feeder {
 public:
  struct Counters {
    uint64_t full_syncs = 0;
    uint64_t partial_ok = 0;
    uint64_t partial_refused = 0;
    uint64_t bytes_sent = 0;
  };

  explicit Feeder(const ThreadContext& thread) : thread_(thread), node_(thread.node) {}

  const std::vector<std::unique_ptr<ReplicaFeed>>& feeds() const { return feeds_; }
  Counters& counters() { return counters_; }
  // Any thread.
  ArchiveNews& archive() { return archive_; }
  // The greatest committed position of the log that was seen.
  int64_t fed() const { return fed_; }
  void note_log_grew() { fed_ = std::max(fed_, node_.replication_log().committed()); }
  void restart_at(int64_t position) { fed_ = position; }

  // ---- feeding ----
  // `unsent` are replies that the connection still gets.
  void adopt(std::unique_ptr<ReplicaFeed> feed, std::string_view unsent);
  void feed_all();
  // A worker may call it. False: something is left for the thread.
  bool feed_online();
  // Once a second.
  void check_timeouts(Instant now);

  // ---- the end of feeds ----
  // Every replica must start over.
  void drop_feeds(const std::string& why);
  void drop_full_sync() { full_sync_.reset(); }
  void give_up_cut();
  void reap();
  // Sends the replicas what their sockets take at once.
  void stop();

  // ---- the log's room (log_room.cc) ----
  void make_room();
  void relieve_memory(Instant now);

  // ---- the progress of replicas ----
  void note_member(const cluster::ReplicaProgress& progress);
  void forget_member(const NodeId& replica, uint64_t boot);
  // Clients that wait for replicas must be looked at.
  void note_progress() { has_progress_ = true; }
  bool take_progress() { return std::exchange(has_progress_, false); }

 private:
  void publish_unknown_features();
  void serve(ReplicaFeed& feed, const SyncRequest& request);
  bool can_continue(const SyncRequest& request) const;
  static void refuse(ReplicaFeed& feed, std::string_view reason);
  void begin_full_sync();
  void begin_transfer();
  int64_t needed_from() const;
  int64_t kept_bytes() const;
  bool is_left_to_memory_limit(const ReplicaFeed& feed, Instant now) const;

  const ThreadContext& thread_;
  Host& node_;
  std::vector<std::unique_ptr<ReplicaFeed>> feeds_;
  std::unique_ptr<FullSync> full_sync_;
  Counters counters_;
  ArchiveNews archive_;
  int64_t fed_ = 0;
  int64_t trimmed_at_ = 0;  // fed_ at the last trim
  Instant full_since_{};    // the last look at which memory was not full
  bool has_progress_ = false;
};

}  // namespace guccho::replication
