// A source's stream. While the target is busy with the snapshot, the stream waits in a file, and not at the source.
#pragma once

#include "operator/transfer/client/connection.h"
#include "operator/transfer/store/spool.h"

namespace guccho::transfer {

class Inflow {
 public:
  explicit Inflow(Connection link) : link_(std::move(link)) {}

  Connection& link() { return link_; }
  // Moves the bytes that have arrived into the file. Only an error of the file counts here.
  Status put_aside();
  // Appends the next bytes to pending(), if some come within `wait`.
  Status fetch(Millis wait);
  resp::Buffer& pending() { return pending_; }
  // The source's WAIT counts this offset. Unless `at_once`, it is sent ten times a second at most.
  void acknowledge(int64_t applied, bool at_once = false);

 private:
  Connection link_;
  Spool aside_;
  uint64_t fetched_ = 0;  // of aside_
  resp::Buffer pending_;
  Instant acknowledged_{};
};

}  // namespace guccho::transfer
