// The thread of the moves of whole slots: from this node (slot_move.h) and to it (slot_import.h). A node takes part in
// one move at a time.
#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "node/base/result.h"
#include "node/base/wakeup.h"
#include "node/commands/host.h"
#include "node/migration/move_log.h"
#include "node/migration/slot_import.h"
#include "node/migration/slot_move.h"

namespace guccho::migration {

class Migrations;
class Host;

// Any thread, but for start() and stop().
class SlotMoves {
 public:
  SlotMoves(Host& node, Migrations& migrations) : node_(node), migrations_(migrations) {}
  ~SlotMoves() { stop(); }

  void start();
  // While the workers still run.
  void stop();

  // NodeAdmin's Migrate. Answers when the target takes keys and the order is on disk, or why that cannot be. The
  // running one again is no error.
  using Done = std::function<void(Result<std::string>)>;
  void begin(SlotOrder order, Done done);
  // As commands::ClusterHost::export_slots().
  Status enqueue(const std::vector<commands::SlotExport>& moves);
  // The move with this name, or all. One whose claim is with the voters goes on. False: there is none.
  bool cancel(const std::string& id = {});
  const MoveLog& log() const { return log_; }

  // A step of the source, or of the primary. Completes with its reply.
  void import(commands::SlotImport import, commands::Deferred reply_to);
  void connection_closed(uint64_t client);
  void keys_removed() { importer_.keys_removed(); }

 private:
  struct Job {
    SlotOrder order;
    Done done;  // null: nobody waits for the beginning
    MoveLog::Handle entry = 0;
    std::atomic<bool> begun{false};
    std::atomic<bool> cancelled{false};
  };

  void run();
  // These two need the lock.
  void post(std::function<void()> task);
  void add_job(SlotOrder order, Done done);
  void perform(Job& job);
  Status move(Job& job);
  Status record(const SlotProgress& progress) const;
  std::string record_file() const;
  void read_record();

  Host& node_;
  Migrations& migrations_;
  std::thread thread_;
  Wakeup stop_;  // ends all waiting
  MoveLog log_;
  SlotImporter importer_{node_, log_, stop_};

  std::mutex mutex_;
  std::condition_variable news_;
  bool stopping_ = false;
  std::deque<std::function<void()>> tasks_;  // each client has one at most, and each job
  std::deque<std::shared_ptr<Job>> jobs_;    // the first one runs
};

}  // namespace guccho::migration
