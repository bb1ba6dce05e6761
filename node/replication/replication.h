// The replication thread: it runs the primary's end (feeder.h) and the replica's end (follower.h), answers WAIT, and
// takes the requests of other threads.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "node/base/time.h"
#include "node/base/types.h"
#include "node/cluster/events.h"
#include "node/commands/host.h"
#include "node/metrics/snapshot.h"
#include "node/net/poller.h"
#include "node/net/stream.h"
#include "node/replication/ack_waiters.h"
#include "node/replication/feeder.h"
#include "node/replication/follower.h"
#include "node/replication/replica_hello.h"

namespace guccho::replication {

class Replication {
 public:
  explicit Replication(Host& node);
  ~Replication();

  // The thread does nothing until begin().
  void start();
  // The files are loaded, and end at this offset. Replicas know their log by `id`, or cannot continue it if that is
  // empty. Call it before the AOF goes on, since its next mark has the history.
  void continue_files(const std::string& id, int64_t end, const timelines::TimelineHistory& history);
  // The log is at the end of the files. `kept_boot` is the boot ID that they have kept, or 0.
  void begin(uint64_t kept_boot);
  // Last of all: what the workers wrote goes to the replicas that take it at once.
  void stop();

  // ---- any thread ----
  // A connection that asked to be fed: `unsent` are answers still owed to it, `unread` came behind the request.
  void adopt_replica(net::Stream stream, std::string unsent, std::string unread, ReplicaHello hello,
                     SyncRequest request, commands::Session session);
  // The control thread: follow this node of the view from now on; again when its address changed. Those who wait for
  // acknowledgements are let go, since what they wrote is ours no more.
  void follow(NodeId primary);
  // The control thread: calls `done` when all that was received is applied and the link is gone, so that the node may
  // write: at once when it follows nobody, otherwise on the replication thread. A new replication id begins.
  void promote(std::function<void()> done);
  // The node has erased its data and left its shard. Its next data has another root.
  void begin_root();
  // WAIT, WAITAOF: completes when `replicas` acknowledged the log up to `position`, or at the timeout (0:
  // never).
  void wait(commands::Acknowledged what, int64_t position, int64_t replicas, Millis timeout,
            commands::Deferred reply_to);
  // Ends a client's WAIT or WAITAOF early; false when it has none. Waits for nobody.
  bool unblock(uint64_t client_id, bool with_error);
  // This node's AOF is synced up to `position` (-1: there is none); appendonly was switched off.
  void aof_synced(int64_t position);
  void aof_ended();
  // The client is gone.
  void forget_waiter(uint64_t client_id) { waiters_.forget(client_id); }
  // Asks the replicas how far they are.
  void ask_for_acknowledgements();
  // The replicas that lack something of what is before `position`, in words. `reachable_only`: but for those that have
  // no data set yet and will not get one soon. Nothing when the thread is at work: ask again.
  std::optional<std::vector<std::string>> lagging(int64_t position, bool reachable_only);
  // The log grew. Whoever made it grow, about to let its replies go, sends it to the replicas itself: when a reply is
  // there, the write is on its way to them. What the sockets do not take at once, and what else there is to do, is the
  // thread's.
  void log_grew();
  // The view has news for this thread.
  void look_at_view() { wakeup_.notify(); }
  // Somebody asks how far this replica is, so it reads what has collected (read_pacer.h).
  void end_pause();
  // See dataset::Host.
  void request_cut(std::function<void()> work);

  // The links to replicas and to our primary as CLIENT LIST shows them, as of a tenth of a second ago.
  std::vector<commands::Session> sessions() const;
  // CLIENT KILL of one of them. A replica's link and ours to the primary are made again by who made them.
  void end_session(uint64_t client_id);

  ArchiveNews& archive() { return feeder_.archive(); }
  commands::ReplicationStatus status() const;
  void measure(metrics::Snapshot& into) const;
  void reset_statistics();
  // Received and sent since the start, as of a tenth of a second ago.
  std::pair<uint64_t, uint64_t> bytes() const;
  cluster::ReplicationStatus status_event() const;
  bool is_stalled() const { return follower_.stall_cause() != nullptr; }
  bool link_up() const { return follower_.is_link_up(); }
  // Replicas that are online and acknowledged within min-replicas-max-lag.
  uint64_t good_replicas() const { return good_replicas_.load(std::memory_order_relaxed); }
  // Any replica (also one that is still syncing) is attached.
  size_t replica_count() const { return replica_count_.load(std::memory_order_relaxed); }
  // Of the output for replicas, beside the log.
  uint64_t buffer_bytes() const { return buffer_bytes_.load(std::memory_order_relaxed); }
  // The position up to which this node's data reaches: produced as a primary, applied as a replica.
  int64_t offset() const;

 private:
  PrimaryLink* link() const { return follower_.link(); }
  void run();
  void pause();
  void post(std::function<void()> work);
  bool has_posted();
  void take_posted();
  void every_second();
  void wake() {
    if (sleeping_.exchange(false, std::memory_order_acq_rel)) wakeup_.notify();
  }
  void cut(const std::function<void()>& work);
  void answer_waiters(Instant now);
  void publish_status();
  // False: this node's log takes nothing of its own now.
  bool may_append() const;
  void append_own(std::string_view request);
  void append_summary();

  Host& node_;
  net::Poller poller_;
  Wakeup wakeup_;
  std::thread thread_;
  std::atomic<bool> stopping_{false};
  std::atomic<bool> sleeping_{false};
  std::atomic<bool> is_pausing_{false};

  std::mutex mutex_;
  std::vector<std::function<void()>> posted_;

  // Held by the thread while it is awake, and by others while they feed replicas: all that follows belongs to who holds
  // it. Others only try, so nobody waits for the thread, which may wait for workers.
  std::mutex turn_;
  ReplicationIds ids_{node_};
  const ThreadContext context_{.node = node_,
                               .poller = poller_,
                               .wakeup = wakeup_,
                               .ids = ids_,
                               .stopping = stopping_,
                               .publish_status = [this] { publish_status(); },
                               .report_to_core = [this] { node_.tell_core(status_event()); }};
  Feeder feeder_{context_};
  Follower follower_{context_, feeder_};
  Instant last_second_{};
  Instant last_ping_{};
  std::atomic<bool> begun_{false};

  std::mutex cut_mutex_;      // held during a cut that this thread does not wait for
  uint64_t links_begun_ = 0;  // changed under it

  AckWaiters waiters_;
  std::atomic<bool> acknowledgements_wanted_{false};
  bool follows_ = false;  // of the control thread

  std::atomic<uint64_t> good_replicas_{0};
  std::atomic<size_t> replica_count_{0};
  std::atomic<uint64_t> buffer_bytes_{0};
  std::atomic<int64_t> replica_offset_{0};

  // A copy of what others may read.
  struct Published {
    commands::ReplicationStatus status;
    cluster::ReplicationStatus event;
    metrics::ReplicationPart part;
    std::vector<commands::Session> sessions;
  };
  mutable std::mutex published_mutex_;
  Published published_;
  // What CONFIG RESETSTAT takes back to 0, and its values then.
  static constexpr std::array kCounters = {
      &metrics::ReplicationPart::full_syncs, &metrics::ReplicationPart::partial_syncs_ok,
      &metrics::ReplicationPart::partial_syncs_refused, &metrics::ReplicationPart::bytes_received,
      &metrics::ReplicationPart::bytes_sent};
  std::array<uint64_t, kCounters.size()> at_reset_{};
};

}  // namespace guccho::replication
