// How near this process is to its memory limit. Any thread.
//
// The measure is the kernel's count of resident memory, so no allocation escapes it. A thread measures again each time
// that it has announced some growth (growth.h), but only near the limit.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>

#include "node/base/memory_lines.h"

namespace guccho {

enum class Pressure : uint8_t {
  kNone,
  kTight,  // above MemoryLines::tight
  kHold,   // above the write line: writers wait
  kFull,   // above MemoryLines::ceiling
};

namespace detail {
// Commands read these, and they seldom change.
struct alignas(64) MemoryGauge {
  std::atomic<uint64_t> limit{0};
  std::atomic<size_t> reply_allowance{SIZE_MAX};
  std::atomic<Pressure> pressure{Pressure::kNone};
};
inline MemoryGauge memory_gauge;
// For MemoryReservation::promise().
bool replace_promise(uint64_t old_bytes, uint64_t bytes, uint64_t line);
}  // namespace detail

// 0: no limit.
void set_memory_limit(uint64_t bytes);
inline uint64_t memory_limit() {
  return detail::memory_gauge.limit.load(std::memory_order_relaxed);
}
inline MemoryLines memory_lines() {
  return MemoryLines::of(memory_limit());
}

// As of the last measurement.
inline Pressure memory_pressure() {
  return detail::memory_gauge.pressure.load(std::memory_order_relaxed);
}
// Unsent replies that one client may have before its commands wait: a sixteenth of the room that is left.
inline size_t reply_allowance() {
  return detail::memory_gauge.reply_allowance.load(std::memory_order_relaxed);
}

// An empty buffer of up to this size may be kept for its next use, which saves the page faults. While writers
// wait, only small ones are kept: a reply asks for room only when its buffer grows.
inline size_t most_spare_bytes() {
  if (memory_pressure() >= Pressure::kHold) return size_t{16} << 10;
  return std::clamp<size_t>(reply_allowance(), size_t{1} << 20, size_t{16} << 20);
}

// The kernel's count for this process. One system call.
struct Resident {
  uint64_t anonymous = 0;
  uint64_t files = 0;  // the program and its libraries, which the kernel can drop and read again
};
Resident read_resident();
uint64_t resident_memory();

// Measures, and returns the bytes that count against the limit.
uint64_t measure_memory();
// For a step that cannot be taken back: measures again if the last result was kFull.
bool is_memory_full();
// Whether the process can take `bytes` more and stay below the ceiling. True without a limit. On a worker, the room is
// reserved for the running call. Takes a system call, so ask for 64 KiB or more at a time.
bool has_room_for(uint64_t bytes);

// Memory that the kernel holds for this container, such as the buffers of sockets.
void set_kernel_memory(uint64_t bytes);
// Above it the pressure is kHold. MemoryLines::stop until it is set.
void set_write_line(uint64_t bytes);
uint64_t write_line();

// The room that all reservations were granted, and that is not resident yet.
uint64_t promised_memory();
// Whether MemoryReservation::promise() would succeed, by the last measurement.
bool would_fit(uint64_t bytes, uint64_t line);

// The node's memory once all buffers have emptied.
struct MemoryAtRest {
  uint64_t bytes = 0;
  bool can_evict = false;
};
void set_memory_at_rest(MemoryAtRest rest);
MemoryAtRest memory_at_rest();
// Evictions are to make room for so many bytes. The wish holds for half a second.
// Returns false if a wish of this size was there already.
bool want_memory(uint64_t bytes);
// Returns the largest wish since the last call.
uint64_t take_wanted_memory();

uint64_t awaited_memory();
// Writers wait, or a request or a reply does. A large one does so before the pressure rises.
inline bool is_memory_short() {
  return memory_pressure() >= Pressure::kHold || awaited_memory() != 0;
}
// The node should give back all memory that it can spare.
inline bool is_memory_tight() {
  return memory_pressure() != Pressure::kNone || is_memory_short();
}
// Memory is tight, or a promise was refused in the last second. Holes and free pages should then go back to the system.
bool needs_compaction();

// The memory that one owner waits for. One thread at a time.
class AwaitedMemory {
 public:
  AwaitedMemory() = default;
  AwaitedMemory(const AwaitedMemory&) = delete;
  AwaitedMemory& operator=(const AwaitedMemory&) = delete;
  ~AwaitedMemory() { set(0); }

  void set(uint64_t bytes);

 private:
  uint64_t bytes_ = 0;
};

}  // namespace guccho
