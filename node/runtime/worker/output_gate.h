// The one gate that replies pass on their way to the sockets. It opens at the end of a turn, when the replication log
// has the turn's writes. It keeps replies back for two reasons:
//
// - The node's fence is up (state/fence.h). If slots are lost when it falls, the replies may tell of lost writes. Their
//   connections then end without them, since the client cannot know the outcome.
// - The AOF has not passed their position (persistence/reply_gate.h). Output leaves in stretches, each with its own
//   position, so a client that never stops sending still gets its earlier replies.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <vector>

#include "node/persistence/reply_gate.h"
#include "node/runtime/worker/connection.h"
#include "node/slots/slots.h"

namespace guccho::runtime {

class NodeState;
class Worker;

class OutputGate {
 public:
  OutputGate(Worker& worker, NodeState& node);

  // The next flush() looks at the connection.
  void schedule(Connection& c) {
    if (c.in_flush_list || c.closing()) return;
    c.in_flush_list = true;
    flush_list_.push_back(&c);
  }
  // The connection ends before the next flush().
  void unschedule(Connection& c) {
    if (c.in_flush_list) std::erase(flush_list_, &c);
  }
  bool has_scheduled() const { return !flush_list_.empty(); }
  void flush();
  // Whether the connection's output may leave in the middle of this turn, since flush() would wait for nothing.
  bool is_open_for(Connection& c);
  // The worker ends: all output leaves that the sockets take.
  void flush_for_exit();

  // Whether the fence was up at the last look.
  bool was_fenced() const { return fenced_; }
  void note_fenced() { fenced_ = true; }
  // The fence has fallen.
  void end_absence();
  // Any thread: the AOF has moved.
  void aof_advanced();

 private:
  void withhold();
  void schedule_aof_waiters();
  // Sends about `most` bytes. `all_logged`: the replication log has all writes of the connection. False: the connection
  // is to be closed.
  bool pass(Connection& c, bool all_logged, size_t most = Connection::kMostWritten) {
    if (aof_.is_active() || c.durability.waiting != 0) return pass_with_aof(c, all_logged, most);
    c.durability = {.wrote = c.durability.wrote && !all_logged};
    return c.flush(most);
  }
  bool pass_with_aof(Connection& c, bool all_logged, size_t most);

  Worker& worker_;
  NodeState& node_;
  std::vector<Connection*> flush_list_;
  std::vector<Connection*> later_;  // scratch

  bool fenced_ = false;
  std::vector<uint64_t> withheld_;         // connections; may repeat
  std::optional<SlotSet> withheld_slots_;  // served when their replies were made

  const persistence::ReplyGate& aof_;
  std::vector<uint64_t> aof_waiters_;  // may repeat
  uint64_t aof_version_ = 0;           // at the beginning of the last flush()
  std::atomic<bool> wants_aof_news_{false};
};

}  // namespace guccho::runtime
