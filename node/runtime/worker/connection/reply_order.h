// The order of a connection's replies: what leaves is in the order of the commands, though some are answered by other
// nodes, or later. A reply that is to come has a place; replies that are made here meanwhile wait behind the places
// before them, side by side in one buffer.
//
// Replies that come out of order share one buffer. Only those that do not fit there are allocated.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "node/resp/buffer.h"

namespace guccho::runtime {

class ReplyOrder {
 public:
  // Whether the bytes of a reply are read again afterwards (see Buffer::pour).
  enum class Source : uint8_t { kKept, kSpent };

  // No place is reserved: replies go straight to what is sent.
  bool empty() const { return count_ == 0; }
  // Places.
  size_t size() const { return count_; }
  // Of all that waits.
  size_t bytes() const { return behind_.size() + filled_bytes_; }

  // Where the reply of a command that runs now goes, while a place is reserved. Must be written before the next call.
  resp::Buffer& behind() { return behind_; }
  // The next place; `drop`: the reply is to be thrown away when it comes.
  uint64_t reserve(bool drop);
  uint64_t first() const { return first_; }
  // What reserve() would return.
  uint64_t next() const { return first_ + count_; }
  // The reply for a place. Places that are not reserved (any more), and those that have theirs, are passed over. True
  // when something could leave: it was appended to `out`, with what waited behind it.
  bool fill(uint64_t place, std::string_view reply, resp::Buffer& out, Source source = Source::kKept);
  // Forgets a reply that still waits behind an earlier place. Its place gets another one later.
  void revoke(uint64_t place);
  // Gives memory back that only many places or early replies needed.
  void shrink();

 private:
  struct Place {
    uint64_t start = 0;                  // of this place in behind_, counted from the first byte ever put there
    std::unique_ptr<resp::Buffer> text;  // a reply that does not fit into early_
    uint16_t offset = 0;                 // of its reply in early_
    uint16_t size = 0;
    bool done = false;
    bool drop = false;
  };

  Place& at(uint64_t place) { return ring_[place & (ring_.size() - 1)]; }
  void grow();
  void leave(resp::Buffer& out);

  std::vector<Place> ring_;  // a power of two, or none
  uint64_t first_ = 0;       // the first place
  size_t count_ = 0;
  resp::Buffer behind_;
  uint64_t passed_ = 0;  // bytes that have left behind_
  size_t filled_bytes_ = 0;
  resp::Buffer early_;      // replies that came before their turn; it is cleared when all of them have left
  size_t early_bytes_ = 0;  // of those that still wait
};

}  // namespace guccho::runtime
