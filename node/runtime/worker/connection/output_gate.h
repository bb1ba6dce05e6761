// The one gate that replies pass on their way to the sockets. It opens at the end of a turn, when the replication log
// has the turn's writes. It keeps replies back for four reasons:
//
// - The node's fence is up (state/fence.h). If slots are lost when it falls, the replies may tell of lost writes. Their
//   connections then end without them, since the client cannot know the outcome.
// - The AOF has not passed their position (persistence/reply_gate.h). Output leaves in stretches, each with its own
//   position, so a client that never stops sending still gets its earlier replies.
// - A member of the shard lacks their position (replication/member_gate.h), likewise. Their connections end if
//   this node loses slots meanwhile, or after router-max-wait. Replies that tell nothing of this node's data do not
//   wait.
// - Other nodes have not confirmed a message or a subscription of the connection (state/bus_outbox.h), likewise. Their
//   connections end after router-max-wait too.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <vector>

#include "node/persistence/reply_gate.h"
#include "node/replication/member_gate.h"
#include "node/runtime/worker/connection/client_limits.h"
#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/slots/slots.h"

namespace guccho::runtime {

class OutputGate {
 public:
  struct Uses {
    ConnectionTable& connections;
    ClientLimits& client_limits;
  };
  OutputGate(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  void flush();
  // Whether the connection's output may leave in the middle of this turn, since flush() would wait for nothing.
  bool is_open_for(Connection& c);
  // At each timer: the replies leave that have waited for a later one (ClientState::unhurried_bytes).
  void release_unhurried();
  // The worker ends: all output leaves that the sockets take.
  void flush_for_exit();

  // Whether a failover could still lose a write that the connection has made at this node.
  bool has_unsafe_writes(const Connection& c) const;
  // The same, at the end of a turn and before flush(). After true, the worker wakes when the answer may have changed.
  // The connection is closed if its writes may be lost, or if they have waited for too long since `since`.
  bool awaits_own_writes(Connection& c, uint64_t since);
  // Whether the worker's last turn has had such an answer.
  bool has_awaited_writes() const { return awaited_position_ != INT64_MAX; }
  void forget_awaited_writes() { awaited_position_ = INT64_MAX; }

  // Whether the fence was up at the last look.
  bool was_fenced() const { return fenced_; }
  void note_fenced() { fenced_ = true; }
  // The fence has fallen, and the worker has its newest routes.
  void end_absence();
  // Any thread: other nodes have confirmed a message or a subscription.
  void bus_advanced();
  // Any thread: the AOF or a member has moved. True if a waiting reply may leave now, so that flush() is due.
  bool take_released();
  size_t waiting_connections() const { return waiters_.size(); }

 private:
  bool keeps_unhurried(Connection& c);
  void withhold();
  void schedule_waiters();
  void end_doubtful_connections();
  // Sends about `most` bytes. `all_logged`: the replication log has all writes of the connection. False: the connection
  // is to be closed.
  bool pass(Connection& c, bool all_logged, size_t most = ClientSocket::kMostWritten) {
    if (waits_for_copies(c)) return pass_with_copies(c, all_logged, most);
    c.durability = {.wrote = c.durability.wrote && !all_logged};
    c.end_use_of_data();
    return c.flush(most);
  }
  bool waits_for_copies(const Connection& c) const {
    return aof_.is_active() || members_.is_active() || c.durability.waiting != 0 || c.bus_tickets.any();
  }
  // As pass(), but false also if the connection is at rest afterwards.
  bool pass_last(Connection& c, bool all_logged);
  bool pass_with_copies(Connection& c, bool all_logged, size_t most);
  persistence::ReplyGate::Verdict judge_by_bus(Connection& c) const;
  void add_waiter(const Connection& c);
  bool has_released(int64_t position) const;
  persistence::ReplyGate::Verdict judge(const Connection::Durability& d) const;
  persistence::ReplyGate::Verdict judge_writes(const Connection& c, uint64_t since) const;

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
  std::vector<Connection*>& flush_list_ = uses_.connections.scheduled();
  std::vector<Connection*> later_;   // scratch
  std::vector<uint64_t> unhurried_;  // connections

  bool fenced_ = false;
  std::vector<uint64_t> withheld_;         // connections; may repeat
  std::optional<SlotSet> withheld_slots_;  // served when their replies were made

  const persistence::ReplyGate& aof_ = node_.host.aof_gate();
  const replication::MemberGate& members_ = node_.member_gate;
  std::vector<uint64_t> waiters_;  // may repeat
  // At the beginning of the last flush().
  uint64_t aof_version_ = 0;
  int64_t released_ = 0;
  uint64_t losses_ = 0;
  BusTickets confirmed_;
  UnixMillis looked_at_{};  // at all waiters
  std::atomic<bool> wants_news_{false};
  // No waiting reply can leave before both the AOF and the members have reached this position.
  int64_t first_position_ = INT64_MAX;
  int64_t awaited_position_ = INT64_MAX;  // likewise for awaits_own_writes()
  std::atomic<int64_t> published_position_{INT64_MAX};
};

}  // namespace guccho::runtime
