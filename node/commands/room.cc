// The questions of room.h.
#include "node/commands/room.h"

#include "node/base/memory_limit.h"
#include "node/commands/meter.h"
#include "node/store/keyspace.h"

namespace guccho::commands {

bool has_memory_limit(const Context& c) {
  return !c.caller.from_primary && memory_limit() != 0;
}

bool fits(const Context& c, uint64_t bytes) {
  return bytes < kLargeAllocation || c.caller.from_primary || has_room_for(bytes);
}

bool ask_for_room(Context& c, uint64_t bytes) {
  // Nothing else looks at the memory between the commands of a transaction or a script, so smaller sizes add up there.
  thread_local uint64_t unasked = 0;
  const uint64_t total = bytes + (c.caller.in_exec ? unasked : 0);
  if (!fits(c, total)) {
    c.reply.error(kNoRoomForCommand);
    return false;
  }
  if (c.caller.in_exec) unasked = total < kLargeAllocation ? total : 0;
  return true;
}

bool fits_maxmemory(const Context& c, uint64_t full_bytes) {
  return c.config.maxmemory == 0 || full_bytes <= c.config.maxmemory || c.caller.from_primary;
}

bool check_fits_maxmemory(Context& c, uint64_t full_bytes) {
  if (fits_maxmemory(c, full_bytes)) return true;
  c.reply.error("OOM the value would be larger than 'maxmemory'");
  return false;
}

bool check_room_to_pop(Context& c, const store::KeyRef& key, const store::Entry& entry, size_t count, size_t size,
                       uint64_t copies) {
  return count <= 1 || check_room(c, copies * count * (c.data(key).memory_usage(entry) / size + kReplyOverhead));
}

bool RoomMeter::ask() {
  if (refused_) return false;
  next_question_ = total_ + kLargeAllocation;
  if (fits(c_, next_question_)) return true;
  refused_ = true;
  next_question_ = 0;
  c_.reply.buffer().truncate(reply_begin_);
  c_.reply.error(kNoRoomForCommand);
  return false;
}

}  // namespace guccho::commands
