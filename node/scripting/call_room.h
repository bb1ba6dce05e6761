// Whether the node has room for a script's next command.
//
// A script that has written goes on beyond `maxmemory`, and its worker holds all its writes for the log until it ends.
// So a loop of commands could take any memory. The refused command does not run, and the caller undoes the earlier
// ones.
#pragma once

#include <algorithm>
#include <cstddef>
#include <span>
#include <string_view>

#include "node/scripting/heap.h"

namespace guccho::scripting {

class CallRoom {
 public:
  // `log_bytes`: the size of the worker's writes that wait for the log.
  explicit CallRoom(size_t log_bytes) : log_bytes_(log_bytes) {}

  // `stores`: the command may keep its arguments, in a key or in a message.
  bool admits(std::span<const std::string_view> args, bool stores, size_t log_bytes) {
    size_t bytes = 0;
    for (const std::string_view arg : args) bytes += arg.size() + kPerArgument;
    if (stores) stored_ += bytes + kPerCommand;
    const size_t logged = log_bytes - std::min(log_bytes, log_bytes_);
    if (std::max(stored_ + logged, bytes) < Heap::kStep) return true;
    // The arguments go into the data, the waiting writes and the log. The log also copies the earlier writes, and their
    // buffer is copied when it grows. The margin ends a script before its undo journal lacks room.
    if (!has_room_for(3 * bytes + log_bytes + kMargin)) return false;
    stored_ = 0;
    log_bytes_ = log_bytes;
    return true;
  }

 private:
  static constexpr size_t kPerArgument = 32;
  static constexpr size_t kPerCommand = 256;
  static constexpr size_t kMargin = size_t{1} << 20;

  size_t stored_ = 0;  // since the last question
  size_t log_bytes_;   // at the last question
};

}  // namespace guccho::scripting
