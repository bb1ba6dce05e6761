// How allocators and buffers announce that the process grows, so that it is measured before it reaches its limit.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

namespace guccho {

// The answer to a request for memory.
enum class Grant : uint8_t { kGo, kWait, kRefuse };

// The calling thread takes about `bytes` more. An estimate will do: it only decides when to measure.
void note_growth(size_t bytes);
// The same for a block that is not written yet, and that the caller can do without. The thread's meter may throw
// std::bad_alloc.
void claim_growth(size_t bytes);
// The free memory that one allocator may keep resident: a 64th of the limit, between 4 MiB and `without_limit`.
size_t most_kept_free(size_t without_limit);

// While it lives, it hears of its thread's growth, in the steps in which the node measures. Meters nest, and only the
// innermost one hears.
class GrowthMeter {
 public:
  GrowthMeter(const GrowthMeter&) = delete;
  GrowthMeter& operator=(const GrowthMeter&) = delete;

  // For code that an exception must not leave: a destructor, or a library that is not prepared for one.
  class Pause {
   public:
    Pause() : paused_(std::exchange(innermost_, nullptr)) {}
    ~Pause() { innermost_ = paused_; }
    Pause(const Pause&) = delete;
    Pause& operator=(const Pause&) = delete;

   private:
    GrowthMeter* const paused_;
  };

  struct Step {
    size_t bytes;
    size_t claimed;  // by claim_growth(), as a part of `bytes`; 0 for note_growth()
    bool is_near_limit;
  };
  static GrowthMeter* innermost() { return innermost_; }
  // May throw only if bytes are claimed.
  virtual void note_step(const Step& step) = 0;
  // has_room_for() has promised so many bytes.
  virtual void note_promise(uint64_t bytes) = 0;

 protected:
  GrowthMeter() : outer_(std::exchange(innermost_, this)) {}
  ~GrowthMeter() { innermost_ = outer_; }

 private:
  static inline thread_local constinit GrowthMeter* innermost_ = nullptr;
  GrowthMeter* const outer_;
};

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
