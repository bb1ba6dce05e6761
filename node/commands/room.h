// Whether the node's memory limit leaves room for a command that makes much out of a small request.
//
// The meter (meter.h) interrupts a handler that does not ask, but never within one change of a value. So a handler must
// ask before a single change that can be large. Elsewhere a question only spares the work.
//
// A handler asks before it changes anything. After a no, the OOM error is its whole reply. A command from the primary's
// stream or the AOF is never refused.
#pragma once

#include <cstddef>
#include <cstdint>

#include "node/commands/context.h"

namespace guccho::commands {

// A command takes less than this without a question.
inline constexpr uint64_t kLargeAllocation = uint64_t{1} << 20;
// A reply exists twice while its buffer grows, or while it goes to another worker.
inline constexpr uint64_t kReplyCopies = 2;
// The overhead of an element, in bytes: in a reply, and in a stored collection.
inline constexpr uint64_t kReplyOverhead = 8;
inline constexpr uint64_t kElementOverhead = 48;

// False when nothing would be refused, so that a costly estimate is not needed.
bool has_memory_limit(const Context& c);
// Writes no reply.
bool fits(const Context& c, uint64_t bytes);
bool ask_for_room(Context& c, uint64_t bytes);

// For a size that is known beforehand. False after the error reply.
inline bool check_room(Context& c, uint64_t bytes) {
  constexpr uint64_t kOrdinary = 4096;
  return bytes < kOrdinary || ask_for_room(c, bytes);
}

// For a value that takes its memory by and by, up to `full_bytes`. A cache would evict all other keys for a value that
// exceeds `maxmemory`. False after the error reply.
bool check_fits_maxmemory(Context& c, uint64_t full_bytes);
bool fits_maxmemory(const Context& c, uint64_t full_bytes);

// For a string that is about to have at least `size` bytes.
inline bool check_room_to_grow(Context& c, uint64_t old_size, uint64_t size) {
  return size <= old_size || check_room(c, size - old_size);
}

// For the reply of a command that takes `count` of the `size` elements of a value; it goes by their average size. The
// elements exist `copies` times. One element costs no more than a plain read of it.
bool check_room_to_pop(Context& c, const store::KeyRef& key, const store::Entry& entry, size_t count, size_t size,
                       uint64_t copies = kReplyCopies);

// For a size that shows only during the work.
class RoomMeter {
 public:
  explicit RoomMeter(Context& c) : c_(c), reply_begin_(c.reply.buffer().size()) {}

  // Adds to the bytes that must fit beside all that the node holds by now. False once they do not: the error has then
  // replaced all that the handler replied since the meter was made.
  bool add(uint64_t bytes) {
    total_ += bytes;
    return total_ < next_question_ || ask();
  }
  bool refused() const { return refused_; }

 private:
  bool ask();

  Context& c_;
  const size_t reply_begin_;
  uint64_t total_ = 0;
  uint64_t next_question_ = kLargeAllocation;
  bool refused_ = false;
};

}  // namespace guccho::commands
