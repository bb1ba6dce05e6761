// How allocators and buffers announce that the process grows, so that it is measured before it reaches its limit.
#pragma once

#include <cstddef>
#include <cstdint>

namespace guccho {

// The answer to a request for memory.
enum class Grant : uint8_t { kGo, kWait, kRefuse };

// The calling thread takes about `bytes` more. An estimate will do: it only decides when to measure.
void note_growth(size_t bytes);
// The free memory that one allocator may keep resident: a 64th of the limit, between 4 MiB and `without_limit`.
size_t most_kept_free(size_t without_limit);

// Decides whether a buffer or a command of its thread may grow.
class GrowthGuard {
 public:
  // `buffer` is to take `bytes` more, so that `wanted` more bytes of content fit. Refuses by an exception.
  virtual void before_growth(const void* buffer, size_t wanted, size_t bytes) = 0;
  // Promises the room until the next question, or the end of the worker's turn.
  virtual bool reserve_for_call(uint64_t bytes) = 0;

 protected:
  ~GrowthGuard() = default;
};

// For the calling thread.
void set_growth_guard(GrowthGuard* guard);
// Asks the thread's guard, if it has one.
void ask_growth_guard(const void* buffer, size_t wanted, size_t bytes);

}  // namespace guccho
