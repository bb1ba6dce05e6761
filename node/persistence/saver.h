// The thread that writes snapshots to disk, one at a time: the snapshot file, bases of the AOF, and copies that
// are set aside.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

#include "node/metrics/snapshot.h"
#include "node/persistence/aof_writer.h"
#include "node/persistence/host.h"
#include "node/persistence/known_dumps.h"
#include "node/persistence/rdb_file.h"
#include "node/persistence/schedule.h"
#include "node/persistence/set_aside.h"

namespace guccho::persistence {

// Any thread. Only the functions that return a Status wait for the disk.
class Saver {
 public:
  using Done = std::function<void(const Status&)>;
  enum class Reason : uint8_t {
    kOwn,      // a save point, FLUSHALL
    kCommand,  // SAVE, BGSAVE
    kReload,   // DEBUG RELOAD: the node stands still, saves, and loads the file
    kExit      // writes have ended
  };
  // A snapshot that waits so long for one call of the disk gives up its turn.
  static constexpr Millis kHungAfter{30'000};

  Saver(Host& node, files::Disk& disk, AofWriter& aof, SetAsideFolder& set_aside);
  ~Saver() { stop(); }
  void start();
  void stop();

  // A save that is under way begins again. False: `reason` is a command, and one that a command ordered is under way.
  bool save(Reason reason, Done done = {});
  // BGSAVE CANCEL. False: no save is under way, or somebody waits for it.
  bool cancel_save();
  // False: one is under way.
  bool rewrite();
  // After SetAsideFolder::order_copy().
  void wake() { wakeup_.notify(); }

  // From suspend() to resume() no snapshot is written. One that is under way begins again afterwards.
  void suspend();
  void resume();
  // While suspended: this RDB file holds the data, and a copy becomes the base, or the snapshot file.
  Status copy_as_base(int fd, const std::function<void()>& between);
  Status copy_as_dump(int fd, const std::function<void()>& between);
  // At the start, after the load. See Sources::known_dump.
  void note_start(const std::string& known_dump, bool from_aof);
  // At the start: there is no data.
  Status write_empty_base();
  // Before start(). With save points the node keeps the lock; without, it has it only during a save.
  Status lock_dump();

  // Several times a second: notices a disk that hangs.
  void watch();
  bool last_save_failed() const { return save_failed_.load(); }
  void measure(metrics::PersistencePart& into) const;

 private:
  bool is_unused() const;
  void run();
  void order_what_is_due();
  void run_save();
  void run_rewrite();
  void run_set_aside();
  Status write_copy(const SetAsideFolder::Order& order);
  Status write_dump(const std::function<Status(RdbFile&)>& fill);
  // `fill` writes the data of a cut that it makes, and gets the mark by calling its second argument at that cut.
  Status write_marked_dump(bool complete, const std::function<Status(RdbFile&, const std::function<Mark()>&)>& fill);
  Status write_base(const std::function<Status(RdbFile&)>& fill);
  Status write_snapshot(RdbFile& file, const std::function<Mark()>& at_cut, rdb::AuxFields more = {});
  Status reload();
  Status wait_for_cut(const std::shared_ptr<dataset::Snapshot>& snapshot);
  void begin_job(JobHistory& job);
  void end_job(JobHistory& job, const Status& outcome);

  Host& node_;
  files::Disk& disk_;
  AofWriter& aof_;
  SetAsideFolder& set_aside_;
  Wakeup wakeup_;
  std::thread thread_;
  std::atomic<bool> stopping_{false};
  std::atomic<bool> interrupted_{false};  // the job that runs is to end
  std::atomic<bool> save_failed_{false};

  std::mutex job_mutex_;  // held by the thread that writes a file
  Descriptor dump_lock_;
  std::string locked_dump_;
  KnownDumps known_dumps_{disk_};
  uint64_t writes_at_cut_ = 0;

  mutable std::mutex mutex_;
  bool suspended_ = false;
  JobHistory saves_;
  JobHistory rewrites_;
  Reason reason_ = Reason::kOwn;
  std::vector<Done> waiting_;
  UnixMillis last_save_;
  uint64_t writes_saved_ = 0;
  std::shared_ptr<dataset::Snapshot> snapshot_;  // that is being written
  std::optional<Instant> last_sign_;             // of life from the job that runs
};

}  // namespace guccho::persistence
