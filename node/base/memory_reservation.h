// The one way to take memory from the node's budget. docs/internals/memory.md has the rules.
#pragma once

#include <cstddef>
#include <cstdint>
#include <new>
#include <optional>

#include "node/base/growth.h"
#include "node/base/memory_limit.h"
#include "node/base/time.h"

namespace guccho {

// The parts of the memory account whose owners come and go.
enum class MemoryUse : uint8_t {
  kSnapshots,
  kLoads,
  kRouter,
  kCursors,
  kIndexing,
  // The stages of a query, in their order. A stage waits only for later ones, so the stages cannot deadlock.
  kQuery,     // at the client's node
  kQuestion,  // at a shard, for all its workers
  kScan,
  kAnswer,
};
uint64_t counted_memory(MemoryUse use);
// What all owners of this use may hold together. Beyond it, only one of them at a time can grow.
uint64_t memory_share(MemoryUse use);

// One owner's part of the budget. One thread at a time.
//
// It *holds* resident bytes, which the account shows. It has a *promise* for bytes that are not resident yet, so that
// two threads cannot count on the same room.
class MemoryReservation {
 public:
  explicit MemoryReservation(MemoryUse use = MemoryUse::kRouter) : use_(use) {}
  MemoryReservation(const MemoryReservation&) = delete;
  MemoryReservation& operator=(const MemoryReservation&) = delete;
  ~MemoryReservation() { release(); }

  // Makes room for `bytes` more, and holds them. After kWait the owner asks again, while a cache evicts keys for it.
  Grant reserve(uint64_t bytes);
  // Runs `work`, reserves each of its allocations first, and holds what it leaves allocated. If there is no room, an
  // exception interrupts the work, and the next call begins only when there is room for more.
  template <class Work>
  Grant run(Work&& work);
  // The owner has freed all that it held, and begins again. Returns the room that its next run() waits for.
  uint64_t start_over();

  // For an owner that decides by itself when to wait. Replaces the promise by one of `bytes`, if all memory then stays
  // below `line`. Otherwise the promise ends.
  bool promise(uint64_t bytes, uint64_t line);
  void shrink_promise(uint64_t by);
  void end_promise() {
    if (promised_ != 0) shrink_promise(promised_);
  }
  uint64_t promised() const { return promised_; }

  // The owner has so many bytes now.
  void hold(uint64_t bytes);
  uint64_t held() const { return held_; }
  void release();

  // For the program's operator new and operator delete. charge() throws to interrupt run().
  static MemoryReservation* running() { return running_; }
  void charge(size_t bytes) {
    allocated_ += static_cast<int64_t>(bytes);
    if (allocated_ > allowed_) extend_run(bytes);
  }
  void credit(size_t bytes) { allocated_ -= static_cast<int64_t>(bytes); }

 private:
  struct Interruption : std::bad_alloc {};
  class Run {
   public:
    explicit Run(MemoryReservation& reservation);
    Run(const Run&) = delete;
    Run& operator=(const Run&) = delete;
    ~Run();

   private:
    MemoryReservation& reservation_;
    MemoryReservation* const outer_;
  };

  Grant ask(uint64_t bytes);
  Grant wait_for(uint64_t bytes);
  void end_wait();
  bool try_promise(uint64_t bytes);
  void extend_run(size_t last_allocation);
  bool is_within_share(uint64_t bytes) const;
  uint64_t line_for(uint64_t bytes) const;
  bool take_turn();
  void end_turn();

  static inline thread_local MemoryReservation* running_ = nullptr;

  const MemoryUse use_;
  bool has_turn_ = false;
  uint64_t held_ = 0;
  uint64_t promised_ = 0;
  int64_t allocated_ = 0;  // by the work that runs
  int64_t allowed_ = 0;
  uint64_t missing_ = 0;  // by the work that was interrupted
  std::optional<Instant> waits_since_;
  AwaitedMemory awaited_;
};

template <class Work>
Grant MemoryReservation::run(Work&& work) {
  if (const Grant grant = missing_ != 0 ? ask(missing_) : Grant::kGo; grant != Grant::kGo) return grant;
  try {
    const Run metered(*this);
    work();
    missing_ = 0;
    return Grant::kGo;
  } catch (const Interruption&) {
    return Grant::kWait;
  }
}

}  // namespace guccho
