// Blocking commands. Each waits in the partitions of its keys, and the worker that changes a key serves it.
#pragma once

#include <span>
#include <string>
#include <utility>

#include "node/commands/context.h"
#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/core/blocked_clients.h"
#include "node/runtime/worker/core/worker_message.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/execution/execute.h"
#include "node/runtime/worker/execution/node_checks.h"
#include "node/runtime/worker/lookup/locate.h"
#include "node/runtime/worker/lookup/lock_gate.h"

namespace guccho::runtime {

class Blocking final : public BlockHandler, public PerWorker<Blocking> {
 public:
  struct Uses {
    Locator& locator;
    LockGate& lock_gate;
    Executor& executor;
    NodeChecks& node_checks;
  };
  Blocking(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // ---- on the connection's worker ----
  void run(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args, Slot slot,
           const commands::Caller& caller);
  void block(const commands::Context& context, const commands::Block& block) override;
  // Ends the connection's blocking command if that still waits. The connection then ends without a reply.
  void cancel(const Connection& c);

  // For all partitions that the worker holds.
  void serve_ready();

  // ---- on the keeper, with its partition ----
  // Removes the commands that have ended while the partition was busy.
  void sweep();
  // The keys whose waiters needed a locked slot are ready again.
  void retry_locked();
  // ... and those whose waiters met a pause of writes.
  void retry_paused();
  void time_out();
  void recheck(bool was_primary);
  // CLIENT UNBLOCK; false when the client does not wait here.
  bool unblock(uint64_t client, bool with_error);

 private:
  using Ticket = BlockedClients::Ticket;

  bool execute_with_receipt(const commands::CommandSpec& spec, std::span<const std::string_view> args, Slot slot,
                            const commands::Caller& caller, commands::Session* session, resp::Buffer& out);
  void end_reservations(const commands::CommandSpec& spec, std::span<const std::string_view> args, uint64_t link);
  void reserve(const commands::Caller& caller, std::string_view key);
  void add(Partition& partition, BlockedCommand command);
  BlockedCommand remove(Partition& partition, Ticket ticket);
  void publish_counts(Partition& partition);
  // Removes the client's entry from that partition if it is over: now, or by the partition's keeper.
  void sweep_client(uint16_t partition, uint64_t client);
  void remove_if_over(Partition& partition, uint64_t client);
  void serve_waiters_of(Partition& partition, const std::string& key);
  bool is_paused(Slot slot) const;
  // False: the command waits for a lock. `partition` has the key that is ready.
  bool passes_locks(Partition& partition, const BlockedCommand& command);
  void serve(Partition& partition, Ticket ticket);
  void end_block(Partition& partition, Ticket ticket, std::string_view reply,
                 ReplyBatch::Kind kind = ReplyBatch::Kind::kReply);
  void send_reply(const ReplyPlace& place, std::string_view reply, ReplyBatch::Kind kind);
  void send_elsewhere(Partition& partition, Ticket ticket);
  std::string why_not_here(const BlockedCommand& command) const;

  WorkerState& worker_;
  const Uses uses_;
  HeldPartitions& held_ = worker_.held();
  Partition& own_ = worker_.partition();
  std::vector<uint64_t> to_sweep_;  // clients
  Connection* running_ = nullptr;   // its command may begin to wait
  bool serving_ = false;            // a waiting command runs again
  resp::Buffer served_reply_;
};

}  // namespace guccho::runtime
