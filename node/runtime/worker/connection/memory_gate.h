// A worker's part in keeping the node within its memory limit: which commands run, wait or are refused.
// docs/memory.md has the rules.
#pragma once

#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "node/base/growth.h"
#include "node/base/memory_reservation.h"
#include "node/base/relaxed.h"
#include "node/commands/command.h"
#include "node/commands/context.h"
#include "node/resp/buffer.h"
#include "node/runtime/state/running_handler.h"
#include "node/runtime/worker/core/worker_state.h"

namespace guccho::runtime {

class Connection;
class ConnectionTable;

inline constexpr std::string_view kNoRoomToWrite = "OOM command not allowed when the node is at its memory limit.";
inline constexpr std::string_view kNoRoomForRequest = "OOM the request does not fit the node's memory limit.";
inline constexpr std::string_view kNoRoomForReply = "OOM the reply does not fit the node's memory limit.";

// Leaves a command's handler when its reply cannot grow. The command has changed nothing.
struct ReplyTooLarge {
  uint64_t bytes;  // at least
};

class MemoryGate final : public GrowthGuard {
 public:
  using Verdict = Grant;

  struct Uses {
    ConnectionTable& connections;
  };
  MemoryGate(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // For a command with these flags, while the pressure is kHold or more.
  Verdict judge_write(uint32_t flags) const;
  void hold_writer(Connection& c, uint32_t flags);

  // A request of `size` bytes is arriving, of which `present` are there. On kGo, `room` is promised for all its
  // copies. On kWait, the connection is held.
  Verdict admit_request(Connection& c, const commands::CommandSpec* spec, uint64_t size, uint64_t present,
                        MemoryReservation& room);
  // False: requests that store so much would be refused, however long they wait.
  bool has_room_for_writes(uint64_t size) const;
  // From this size on, a request keeps its room until it is answered, and evictions make room for it.
  static uint64_t large_request() { return memory_lines().band / 8; }

  // For a reply of `bytes` that has waited since `since`, by nanos_now().
  Verdict judge_reply(uint64_t bytes, uint64_t since) const;
  bool promise_reply(MemoryReservation& room, uint64_t bytes) const {
    return room.promise(bytes, line_of(Waiter::Kind::kReply, bytes));
  }
  // False: the command is to be refused.
  bool hold_for_reply(Connection& c, uint64_t bytes);

  void before_growth(const void* buffer, size_t wanted, size_t bytes) override;
  bool reserve_for_call(uint64_t bytes) override { return call_room_.promise(bytes, memory_lines().ceiling); }

  // ---- the worker's loop ----
  bool has_waiters() const { return !waiters_.empty(); }
  // Thousands of clients may begin a request that then has to wait.
  bool reads_little() const { return memory_pressure() >= Pressure::kHold || has_waiters(); }
  bool needs_turn() const {
    return memory_pressure() != Pressure::kNone || seen_ != Pressure::kNone || has_waiters() ||
           call_room_.promised() != 0;
  }
  // Returns the pressure.
  Pressure begin_turn();
  void look_at_waiters(uint64_t now);
  void end_turn() { call_room_.end_promise(); }

 private:
  struct Waiter {
    enum class Kind : uint8_t { kWrite, kWriteRequest, kReadRequest, kReply };
    Kind kind = Kind::kWrite;
    uint64_t client = 0;
    uint32_t flags = 0;
    uint64_t bytes = 0;
    uint64_t since = 0;
    bool evicts = false;
  };

  void hold(Connection& c, const Waiter& waiter);
  uint64_t line_of(Waiter::Kind kind, uint64_t bytes) const;
  uint64_t room_at_rest(uint64_t line) const;
  uint64_t copies_of_write() const;
  bool may_evict_for(uint64_t bytes) const;
  bool may_be_refused(const RunningHandler& command) const;
  bool is_ready(const Waiter& waiter) const;
  void release_waiters();

  WorkerState& worker_;
  const Uses uses_;
  MemoryReservation call_room_;  // until the next growth, or the end of the turn
  std::vector<Waiter> waiters_;
  AwaitedMemory awaited_;
  Pressure seen_ = Pressure::kNone;
  uint64_t next_look_ = 0;
};

}  // namespace guccho::runtime
