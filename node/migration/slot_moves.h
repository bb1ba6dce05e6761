// Moves of whole slots, from this node (NodeAdmin's Migrate, slot_move.h) and to it (CLUSTER IMPORTSLOTS, which the
// source sends). One at a time in all.
//
// A copy that arrives here belongs to the source's connection: when that ends before the slots were claimed, the copy
// is removed. Nobody is sent to it meanwhile.
#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

#include "node/base/result.h"
#include "node/base/wakeup.h"
#include "node/commands/host.h"
#include "node/migration/slot_move.h"

namespace guccho::migration {

class Migrations;
class Host;

struct SlotProgress {
  enum class State : uint8_t { kUnknown, kRunning, kDone, kEnded };
  std::string id;
  NodeId target;
  State state = State::kUnknown;
  uint32_t slots_moved = 0;  // of these, some may have been there before
  uint32_t slots_total = 0;
  uint64_t keys_moved = 0;
  uint64_t bytes_moved = 0;
  std::string reason;  // why it ended early
};

class SlotMoves {
 public:
  SlotMoves(Host& node, Migrations& migrations) : node_(node), migrations_(migrations) {}
  ~SlotMoves() { stop(); }

  void start();
  // While the workers still run.
  void stop();

  // Any thread. Answers when the target is engaged and the order is on disk, or why that cannot be. The running one
  // again is no error.
  using Done = std::function<void(Result<std::string>)>;
  void begin(SlotOrder order, Done done);
  // Any thread: the one that runs, or the last one since this process started.
  SlotProgress progress() const;
  // Likewise, of one by its name; also of the last one before this process started.
  SlotProgress progress_of(const std::string& id) const;

  // Any thread: a step of the source. Completes with its reply.
  void import(commands::SlotImport import, commands::Deferred reply_to);
  // Any thread.
  void connection_closed(uint64_t client) {
    if (importer_.load(std::memory_order_relaxed) == client) end_import(client);
  }
  // After start(): whether the last move from here, or to here, of the process before this one was with that node.
  bool was_last_partner(const NodeId& id) const { return id == recorded_.target || id == recorded_source_; }
  // All keys of this node are removed, and with them what has arrived.
  void keys_removed() { flushes_.fetch_add(1); }

 private:
  // What arrives, or arrived last.
  struct Import {
    uint64_t client = 0;  // whose connection it belongs to; 0: none
    uint16_t worker = 0;  // that has the connection
    NodeId from;
    std::string token;
    SlotSet slots;
    uint64_t flushes = 0;  // flushes_ when it began
    bool claimed = false;
  };

  void run();
  void post(std::function<void()> task);
  void move(const SlotOrder& order, const Done& done);
  void finish(const Status& outcome);
  Status record(const SlotProgress& progress) const;
  std::string record_file() const;
  void read_record();
  Status record_source(const NodeId& source) const;

  std::string answer(const commands::SlotImport& import, commands::Deferred asking);
  std::string begin_import(const commands::SlotImport& import, commands::Deferred asking);
  std::string claim_import(const commands::SlotImport& import);
  std::string import_outcome(const commands::SlotImport& import);
  void end_import(uint64_t client);
  void drop_import();
  void cut_off(const Import& import);
  bool is_source_alive(const NodeId& source) const;

  Host& node_;
  Migrations& migrations_;
  std::thread thread_;
  Wakeup stop_;                        // ends all waiting
  std::atomic<uint64_t> importer_{0};  // Import::client
  std::atomic<uint64_t> flushes_{0};

  mutable std::mutex mutex_;
  std::condition_variable news_;
  bool stopping_ = false;
  std::deque<std::function<void()>> tasks_;  // each client has one at most
  SlotProgress progress_;
  SlotProgress recorded_;  // by the process before this one
  NodeId recorded_source_;
  bool begun_ = false;     // the running order was answered
  Import import_;          // changed by the thread only
};

}  // namespace guccho::migration
