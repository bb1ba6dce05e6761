// The partitions that one worker holds, and for how long it keeps them.
//
// Invariant: before a worker releases a partition, its writes are in the log, and its messages are in their receivers'
// mailboxes. So both have the order in which the commands ran.
//
// A worker with idle time keeps its partitions from one brief command to the next, and other workers sleep meanwhile.
// That costs the least CPU. A *saturated* worker releases them after each command, so that all workers run side by
// side.
#pragma once

#include <utility>
#include <vector>

#include "node/runtime/worker/core/partition.h"
#include "node/runtime/worker/core/partition_locks.h"

namespace guccho::runtime {

class WorkerState;

class HeldPartitions {
 public:
  // Whether the next command certainly ends within microseconds.
  enum class Length : bool { kUnknown, kBrief };

  HeldPartitions(WorkerState& worker, PartitionLocks& locks, const uint64_t& command_start, uint16_t count);
  // Before any worker's thread runs.
  void connect(std::vector<Partition*> partitions) { partitions_ = std::move(partitions); }

  // Without the lock, only the partition's counters may be read.
  Partition& at(uint16_t index) const { return *partitions_[index]; }
  PartitionSet all() const { return all_; }
  // Inside the exclusive section, all partitions may be used without their locks.
  PartitionSet usable() const;
  bool has(PartitionSet set) const { return state_.held.includes(set) || usable().includes(set); }
  template <class Visit>
  void for_each(const Visit& visit) const {
    usable().for_each(count_, [&](uint16_t index) { visit(at(index)); });
  }

  // ---- between two commands ----
  // True: the next command may run without exchange_for().
  bool fits(PartitionSet needed, Length length) const {
    const bool has_no_more = (needed | state_.pinned).includes(state_.held);
    return state_.held.includes(needed) && !state_.is_unsettled && (has_no_more || keeps_more(length)) && !must_yield();
  }
  // Takes these, and releases those that other workers need. False: one is busy, and none is held now.
  bool exchange_for(PartitionSet needed, Length length);
  // The same, but the thread sleeps for up to `patience`.
  bool wait_for(PartitionSet needed, PartitionLocks::Nanos patience);
  void end_command() {
    if (is_saturated_) release(state_.held);
  }
  // The worker turns to other work than commands.
  void rest();

  // ---- within a command, or before a batch ----
  bool try_add(PartitionSet more, Length length = Length::kUnknown);
  // A script must check for newer routes itself (Partition::routes_version). Only one that cannot be undone has any
  // patience, since it may wait for a worker that waits for this one.
  bool add_for_script(PartitionSet more, PartitionLocks::Nanos patience);
  // Only between two commands.
  void release(PartitionSet set);

  // A held partition may be unsettled.
  bool is_unsettled() const { return state_.is_unsettled; }
  void set_unsettled(bool is_unsettled) { state_.is_unsettled = is_unsettled; }
  // Gives the worker's time and routes to the partitions that it has held since an earlier turn.
  void update_held();
  void note_turn(uint64_t start, uint64_t end);
  bool is_saturated() const { return is_saturated_; }

  // While it lives, the partitions that are held now are not released.
  class Pin {
   public:
    explicit Pin(HeldPartitions& held) : held_(held), before_(std::exchange(held.state_.pinned, held.state_.held)) {}
    ~Pin() { held_.state_.pinned = before_; }
    Pin(const Pin&) = delete;
    Pin& operator=(const Pin&) = delete;

   private:
    HeldPartitions& held_;
    const PartitionSet before_;
  };

  // For a nested turn, to which the script's partitions are as busy as those of another worker.
  struct State {
    PartitionSet held;
    PartitionSet pinned;
    bool is_unsettled = false;
  };
  State put_aside() { return count_ == 1 ? state_ : std::exchange(state_, {}); }
  void put_back(const State& state) {
    if (count_ != 1) state_ = state;
  }

 private:
  bool keeps_more(Length length) const { return length == Length::kBrief && !is_saturated_; }
  bool must_yield() const { return locks_.must_yield(state_.held, command_start_) && command_start_ >= keeps_until_; }
  // False: the locks are released again.
  bool begin_use_if_current(PartitionSet set);
  bool lock_within(PartitionSet set, PartitionLocks::Nanos patience);
  void begin_use(PartitionSet set);
  void update(Partition& partition);

  WorkerState& worker_;
  PartitionLocks& locks_;
  const uint64_t& command_start_;
  const uint16_t count_;
  const PartitionSet all_;
  std::vector<Partition*> partitions_;
  State state_;
  bool is_saturated_ = false;
  uint64_t keeps_until_ = 0;  // by nanos_now(): after a wait, the worker has its own grace time
  PartitionSet keepers_to_wake_;
  uint64_t window_start_ = 0;  // by nanos_now()
  uint64_t busy_nanos_ = 0;    // since then
};

}  // namespace guccho::runtime
