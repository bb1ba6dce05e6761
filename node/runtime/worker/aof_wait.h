// The replies of one worker that wait for the AOF (persistence/reply_gate.h says which).
#pragma once

#include <atomic>
#include <optional>
#include <vector>

#include "node/persistence/reply_gate.h"
#include "node/runtime/worker/connection.h"

namespace guccho::runtime {

class AofWait {
 public:
  AofWait(Worker& worker, const persistence::ReplyGate& gate) : worker_(worker), gate_(gate) {}

  // Before connections are flushed: schedules those that waited, when the AOF has moved.
  void begin_round();
  // Sends what may leave of the connection's output, about `most` bytes. `all_logged`: the replication log has all
  // that the connection has written. False: the connection is to be closed.
  bool flush(Connection& c, bool all_logged, size_t most = Connection::kMostWritten) {
    if (gate_.is_active() || c.durability.waiting != 0) return flush_through_gate(c, all_logged, most);
    c.durability = {.wrote = c.durability.wrote && !all_logged};
    return c.flush(most);
  }
  void end_round();
  // Any thread: the AOF has moved.
  void notify();

 private:
  bool flush_through_gate(Connection& c, bool all_logged, size_t most);

  Worker& worker_;
  const persistence::ReplyGate& gate_;
  std::vector<uint64_t> clients_;  // may repeat
  uint64_t version_ = 0;           // of the gate, at the beginning of the round
  std::atomic<bool> wants_news_{false};
};

}  // namespace guccho::runtime
