// The thread that copies the replication log into the AOF. No worker touches the disk, so reads go on when it hangs.
//
// A part holds the log's bytes as they are, behind one mark. So each change of the mark (replication ID, generation,
// whether replies wait for the disk) is a "cut": a position in the log at which a new part begins.
//
// A failed write is cut back and tried again each second. After any other failure the writer stops following the log,
// and only a new base from memory helps: a sync is never repeated.
#pragma once

#include <atomic>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

#include "node/base/wakeup.h"
#include "node/oplog/replication_log.h"
#include "node/persistence/aof_files.h"
#include "node/persistence/background_sync.h"
#include "node/persistence/reply_gate.h"

namespace guccho::persistence {

// Any thread. Only the functions that return a Status wait for the disk.
class AofWriter {
 public:
  // With so much of the log not written, new writes wait.
  static constexpr int64_t kCongestedBytes = int64_t{32} << 20;
  // With so much not written to a disk that fails, the writer stops following the log.
  static constexpr int64_t kMostBytes = int64_t{256} << 20;
  // A disk that takes so long for one call counts as failed until the call returns.
  static constexpr Millis kHungAfter{5000};

  // `advanced` is called when the gate or synced() has changed.
  AofWriter(files::Disk& disk, const AofNames& names, oplog::ReplicationLog& log, std::function<void()> advanced);
  ~AofWriter() { stop(); }

  void start();
  // Once the log has stopped growing: writes the rest and marks the orderly end.
  void stop();

  // ---- the mark ----

  // `kernel`: see Mark.
  void configure(bool wanted, config::Fsync policy, uint64_t kernel = 0);
  // With the policy `auto`, replies wait for the disk while `sync_order` is not 0 (cluster/in_sync/machines.cc).
  void set_role(const Origin& origin, bool is_replica, uint64_t sync_order);
  // The last such order for which the whole log is on disk.
  uint64_t done_sync_order() const { return done_sync_order_.load(); }
  void set_timestamps(bool wanted) { timestamps_.store(wanted); }
  void change_mark(const std::function<void(Mark&)>& change);
  // With the offset of the log's head.
  Mark mark() const;

  // ---- beginning, and new bases ----

  Status open();
  // At the start, when the AOF was loaded. `end` is the offset of the log that the files reach.
  Status resume(uint64_t last_part_size, int64_t end);
  // The same when the node does not go on with it.
  Status note_loaded();
  // At a moment when the data is what the log holds. One of the next two must follow.
  Mark cut_for_base();
  Status install_base(files::NewFile& base);
  void base_failed();
  // The log is about to begin anew. The files keep the old data until the next base.
  void abandon();
  bool needs_base() const;

  // ---- while it runs ----

  void log_grew() {
    if (log_.head() >= wake_at_.load() && wake_at_.exchange(kNever) != kNever) wakeup_.notify();
  }
  void request_sync();
  // Waits until the AOF has all that the replication log has now. Succeeds at once without an AOF.
  Status wait_until_synced();
  // Several times a second: notices a disk that hangs.
  void watch();

  const ReplyGate& gate() const { return gate_; }
  // A restart would load the log up to here; -1 without an AOF.
  int64_t synced() const { return published_synced_.load(); }
  bool is_congested() const { return log_.pinned_bytes() > kCongestedBytes && !gate_.stuck_.load(); }
  // Nothing reaches the disk.
  bool is_stuck() const { return gate_.stuck_.load(); }
  bool refuses_writes() const { return refuses_writes_.load(); }

  struct Facts {
    std::string error;
    uint64_t size = 0;
    uint64_t base_size = 0;
    size_t parts = 0;
    uint64_t delayed_syncs = 0;  // that took more than a second
  };
  Facts facts() const;

 private:
  static constexpr int64_t kNever = INT64_MAX;
  using Lock = std::unique_lock<std::mutex>;

  struct Cut {
    enum class Kind : uint8_t { kContinue, kFresh, kEnd };
    Kind kind = Kind::kContinue;
    Mark mark;
    bool for_base = false;
  };

  // All of these need the lock. Those that are given it release it while the disk works.
  void run();
  Status call(const std::function<Status(Lock&)>& work);
  Status on_disk(Lock& lock, const std::function<Status()>& work);
  Status beside_sync(Lock& lock, const std::function<Status()>& work);
  void catch_up(Lock& lock);
  bool write_until(Lock& lock, int64_t end);
  void take_cut(Lock& lock);
  bool is_sync_due() const;
  void sync(Lock& lock);
  void end_background_sync();
  void update_mark(const Origin& origin);
  bool is_hung() const;
  Status slow_on_disk(Lock& lock, const std::function<Status()>& work);
  void sleep(Lock& lock);
  Status install(Lock& lock, files::NewFile& base);
  void add_cut(Cut::Kind kind, bool for_base = false) { add_cut_at(log_.head(), kind, for_base); }
  void add_cut_at(int64_t offset, Cut::Kind kind, bool for_base);
  void stop_following(const std::string& error);
  bool is_strict() const { return mark_.complete || part_is_complete_; }
  std::string error() const;
  void publish();

  files::Disk& disk_;
  oplog::ReplicationLog& log_;
  const std::function<void()> advanced_;
  Wakeup wakeup_;
  std::thread thread_;
  ReplyGate gate_;
  std::atomic<int64_t> wake_at_{kNever};
  std::atomic<int64_t> published_synced_{-1};
  std::atomic<uint64_t> done_sync_order_{0};
  std::atomic<bool> refuses_writes_{false};
  std::atomic<bool> timestamps_{false};
  std::atomic<uint64_t> busy_since_{0};

  // The thread's own.
  AofFiles files_;
  std::string buffer_;
  BackgroundSync background_{wakeup_};
  int64_t syncing_until_ = 0;
  uint64_t syncing_attempt_ = 0;

  mutable std::mutex mutex_;
  std::deque<std::function<void(Lock&)>> calls_;
  bool stopping_ = false;
  bool wanted_ = false;  // appendonly
  config::Fsync policy_ = config::Fsync::kEverysec;
  uint64_t kernel_ = 0;
  bool is_replica_ = false;
  uint64_t sync_order_ = 0;
  Mark mark_;
  std::deque<Cut> cuts_;
  bool following_ = false;  // what the log gets from now on goes into a part
  bool writing_ = false;    // a part is open, at written_
  bool attached_ = false;   // and a restart would load it
  bool promised_ = false;   // replies wait for the AOF
  bool part_is_complete_ = false;
  uint64_t attempt_ = 0;   // counts stop_following(), which makes void what the disk is doing
  int64_t base_part_ = 0;  // that began at the last cut for a base; 0: none
  int64_t written_ = 0;
  int64_t synced_ = 0;
  int64_t sync_wanted_ = 0;
  Instant last_write_{};
  Instant last_sync_{};
  Micros sync_took_{0};
  int64_t group_bytes_ = 0;  // what the clients of `always` wrote in the last round
  Instant retry_at_{};
  std::string failure_;   // nothing reaches the disk
  std::string shortage_;  // of room: what is under way still fits
  bool hung_ = false;
  Facts facts_;
};

}  // namespace guccho::persistence
