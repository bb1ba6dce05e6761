// Takes the partitions for a command, and keeps the commands that wait for a partition.
//
// A command that meets a busy partition stays in its connection's buffer, and the worker turns to other connections.
// Only when it has nothing else to do, or when a command has waited for 5 ms, does its thread sleep for the
// oldest command's partitions. If these stay busy, the worker watches them and goes back to its event loop.
#pragma once

#include <algorithm>
#include <deque>

#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/execution/unit_end.h"

namespace guccho::runtime {

class PartitionGate {
 public:
  using Length = HeldPartitions::Length;
  struct Uses {
    ConnectionTable& connections;
    UnitEnd& unit_end;
  };
  PartitionGate(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  static Length length_of(const commands::CommandSpec& spec) {
    return spec.has(commands::kFast) || spec.has(commands::kShort) ? Length::kBrief : Length::kUnknown;
  }
  // True: the worker holds these partitions, and their blocked clients have been served.
  bool take(PartitionSet needed, Length length) { return held_.fits(needed, length) || take_anew(needed, length); }
  // After take() has failed: the partitions that it needed. The blocked clients may have added some.
  PartitionSet missed() const { return missed_; }

  // The connection's next command is dispatched again when these partitions are free.
  void hold(Connection& c, PartitionSet needed);
  // In a nested turn: it is dispatched again when the script has ended, or has become busy.
  void hold_for_script(Connection& c);
  // The keeper's own work waits for missed().
  void hold_upkeep();
  void end_upkeep_wait() {
    std::erase_if(waiters_, [](const Waiter& waiter) { return waiter.client == kUpkeep; });
  }

  bool has_waiters() const { return !waiters_.empty(); }
  bool is_upkeep_waiting() const { return std::ranges::contains(waiters_, kUpkeep, &Waiter::client); }
  // False: each waiter needs a partition that is watched, so the event loop may sleep.
  bool has_active_waiters() const;
  // Sleeps for the oldest waiter if that is due. `is_idle`: the turn has found no other work. True: the worker now
  // holds the partitions for its upkeep.
  bool wait(bool is_idle);
  // Dispatches the commands whose partitions are free.
  void retry();

 private:
  static constexpr uint64_t kUpkeep = 0;  // no client has this ID
  struct Waiter {
    uint64_t client = kUpkeep;
    PartitionSet needed;
    uint64_t since = 0;  // by nanos_now()
    bool awaits_script = false;
  };

  bool take_anew(PartitionSet needed, Length length);

  WorkerState& worker_;
  HeldPartitions& held_ = worker_.held();
  PartitionLocks& locks_ = worker_.node().partition_locks;
  const Uses uses_;
  PartitionSet missed_;
  std::deque<Waiter> waiters_;
  bool has_progressed_ = false;  // in the last retry()
};

}  // namespace guccho::runtime
