// The rare checks of a budget.
#include "node/types/json/budget.h"

#include <utility>

namespace guccho::json {

bool Budget::fail(std::string_view code, std::string_view text) {
  if (!failed()) error_.append(code).append(" ").append(text);
  steps_left_ = 0;
  checked_reply_bytes_ = 0;
  return false;
}

bool Budget::check_room() {
  const uint64_t bytes = std::exchange(unchecked_bytes_, 0);
  if (!failed() && (has_room_ == nullptr || has_room_(bytes))) return true;
  return fail("OOM", "the command needs more memory than the node has left");
}

// A reply exists twice while its buffer grows, so all of it must fit once more.
bool Budget::check_reply(size_t bytes) {
  if (has_room_ != nullptr && bytes > kMostReplyBytes) return fail("ERR", "the reply would be longer than 512 MiB");
  if (!take(bytes + kBytesPerCheck)) return false;
  checked_reply_bytes_ = bytes + kBytesPerCheck;
  return true;
}

}  // namespace guccho::json
