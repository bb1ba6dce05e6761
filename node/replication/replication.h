// The replication thread: feeds replicas from the log, follows a primary, keeps acknowledged offsets, answers WAIT.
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
#include "node/replication/replica_hello.h"

namespace guccho::replication {

class Host;
class ReplicaFeed;
class PrimaryLink;
class FullSync;

class Replication {
 public:
  explicit Replication(Host& node);
  ~Replication();

  // The thread does nothing until begin().
  void start();
  // The files are loaded, and the log is at their end. Up to there it has the history `id`; empty: none that is known.
  // `kept_boot` is the boot ID that the files have kept, or 0.
  void begin(const std::string& id, uint64_t kept_boot);
  // Last of all: what the workers wrote goes to the replicas that take it at once.
  void stop();

  // ---- any thread ----
  // A connection that asked to be fed: `unsent` are answers still owed to it, `unread` came behind the request.
  void adopt_replica(net::Stream stream, std::string unsent, std::string unread, ReplicaHello hello,
                     SyncRequest request, commands::Session session);
  // Our own port changed: the primary must learn it.
  void introduce_again();
  // The control thread: follow this node of the view from now on; again when its address changed. Those who wait for
  // acknowledgements are let go, since what they wrote is ours no more.
  void follow(NodeId primary);
  // The control thread: calls `done` when all that was received is applied and the link is gone, so that the node may
  // write: at once when it follows nobody, otherwise on the replication thread. A new replication id begins.
  void promote(std::function<void()> done);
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
  // A write of the primary's stream could not be applied. Until a full sync has replaced the data, this replica
  // acknowledges nothing and does not stand for election.
  void diverge(std::string_view command, std::string_view why);
  // The view has news for this thread.
  void look_at_view() { wakeup_.notify(); }
  // See dataset::Host.
  void request_cut(std::function<void()> work);

  // The links to replicas and to our primary as CLIENT LIST shows them, as of a tenth of a second ago.
  std::vector<commands::Session> sessions() const;
  // CLIENT KILL of one of them. A replica's link and ours to the primary are made again by who made them.
  void end_session(uint64_t client_id);

  commands::ReplicationStatus status() const;
  void measure(metrics::Snapshot& into) const;
  void reset_statistics();
  // Received and sent since the start, as of a tenth of a second ago.
  std::pair<uint64_t, uint64_t> bytes() const;
  cluster::ReplicationStatus status_event() const;
  bool link_up() const { return link_up_.load(std::memory_order_relaxed); }
  // Replicas that are online and acknowledged within min-replicas-max-lag.
  uint64_t good_replicas() const { return good_replicas_.load(std::memory_order_relaxed); }
  // Any replica (also one that is still syncing) is attached.
  size_t replica_count() const { return replica_count_.load(std::memory_order_relaxed); }
  // Of the output for replicas, beside the log.
  uint64_t buffer_bytes() const { return buffer_bytes_.load(std::memory_order_relaxed); }
  // The position up to which this node's data reaches: produced as a primary, applied as a replica.
  int64_t offset() const;

 private:
  friend class ReplicaFeed;
  friend class PrimaryLink;

  void run();
  void post(std::function<void()> work);
  void set_id(std::string id);
  bool has_posted();
  void take_posted();
  void every_second();
  void feed_all();
  bool feed_online();
  void wake() {
    if (sleeping_.exchange(false, std::memory_order_acq_rel)) wakeup_.notify();
  }
  void serve(ReplicaFeed& feed, const SyncRequest& request);
  bool can_continue(const SyncRequest& request) const;
  static void refuse_for_field_expiry(ReplicaFeed& feed);
  void begin_full_sync();
  void cut(const std::function<void()>& work);
  void begin_transfer();
  void give_up_cut();
  void answer_waiters(Instant now);
  void append_received(std::string_view bytes);
  int64_t needed_from() const;
  void make_room();
  // memory_relief.cc
  void relieve_memory(Instant now);
  bool is_left_to_memory_limit(const ReplicaFeed& feed, Instant now) const;
  void reap();
  // Every replica must start over.
  void drop_feeds(const std::string& why);
  void publish_status();
  // False: this node's log takes nothing of its own now.
  bool may_append() const;
  void append_own(std::string_view request);
  void append_summary();
  void note_member(const cluster::ReplicaProgress& progress);
  void forget_member(const ReplicaFeed& feed);
  void renew_boot();

  Host& node_;
  net::Poller poller_;
  Wakeup wakeup_;
  std::thread thread_;
  std::atomic<bool> stopping_{false};
  std::atomic<bool> sleeping_{false};

  std::mutex mutex_;
  std::vector<std::function<void()>> posted_;

  // Held by the thread while it is awake, and by others while they feed replicas: all that follows belongs to who holds
  // it. Others only try, so nobody waits for the thread, which may wait for workers.
  std::mutex turn_;
  std::vector<std::unique_ptr<ReplicaFeed>> feeds_;
  std::unique_ptr<PrimaryLink> link_;
  std::unique_ptr<FullSync> full_sync_;
  std::string replid_;
  std::string replid2_ = std::string(40, '0');
  int64_t second_offset_ = -1;
  bool positions_changed_ = false;  // of replicas: who waits for them must be looked at
  Instant last_second_{};
  Instant last_ping_{};
  Instant full_since_{};  // the last look at which memory was not full
  int64_t fed_ = 0;  // greatest committed position seen
  uint64_t full_syncs_ = 0;
  uint64_t partial_ok_ = 0;
  uint64_t partial_refused_ = 0;
  uint64_t bytes_sent_ = 0;
  uint64_t bytes_received_ = 0;
  bool restarted_ = false;  // replid2_ is that of the files, and no primary was followed since
  int64_t trimmed_at_ = 0;  // fed_ at the last trim
  std::atomic<bool> begun_{false};
  std::atomic<int64_t> in_file_{-1};

  std::mutex cut_mutex_;      // held during a cut that this thread does not wait for
  uint64_t links_begun_ = 0;  // changed under it

  AckWaiters waiters_;
  std::atomic<bool> acknowledgements_wanted_{false};
  bool follows_ = false;  // of the control thread

  std::atomic<bool> link_up_{false};
  std::atomic<uint64_t> boot_{0};  // see cluster::ReplicationStatus
  std::atomic<bool> diverged_{false};
  std::atomic<uint64_t> divergences_{0};
  std::atomic<std::shared_ptr<const std::string>> divergence_;  // what could not be applied last, and why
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
