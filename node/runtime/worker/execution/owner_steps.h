// An owner's steps in a transaction over several primaries (commands/part.h). locks/participant.h has the rules.
//
// A step runs where an EXEC of its keys would. One that may end a lock needs the workers of all its slots. Only the
// first request for a lock may wait. Any later step is refused instead, since others wait for its lock.
#pragma once

#include <functional>
#include <string>

#include "node/locks/participant.h"
#include "node/runtime/worker/core/exec_job.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/execution/execute.h"
#include "node/runtime/worker/execution/node_checks.h"
#include "node/runtime/worker/lookup/lock_gate.h"

namespace guccho::runtime {

// The node that answers for a decider: the primary of its shard, or else the owner of its slot. Null: there is none.
const cluster::NodeView* primary_for(const cluster::View& view, const locks::Decider& decider);

class OwnerSteps {
 public:
  // A coordinator gets copies of values up to this size, and so many bytes of them for one step.
  static constexpr size_t kLargestCopy = size_t{4} << 10;
  static constexpr size_t kMostCopiedBytes = size_t{4} << 20;
  // A decider logs its replies up to this size. With more, it refuses to decide at once.
  static constexpr size_t kMostLoggedReplyBytes = size_t{16} << 10;

  struct Uses {
    LockGate& lock_gate;
    Executor& executor;
    NodeChecks& node_checks;
  };
  OwnerSteps(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // The flags that the step adds to those of its commands.
  uint32_t flags_of(const commands::Part& part);
  // The partitions that the step needs beside those of its keys.
  PartitionSet partitions_of(const commands::Part& part, bool has_keys);
  // No unit of the log may be open. `run_queue` runs the commands and writes their reply to `out`.
  void execute(const ExecJob& job, const commands::Caller& caller, resp::Buffer& out,
               const std::function<void()>& run_queue);

  // It does nothing while the log must stand still.
  void forget(std::vector<locks::LockId> decisions);

 private:
  // Each returns the error, or an empty text.
  std::string take_lock(const ExecJob& job, const commands::Caller& caller, resp::ReplyWriter& reply);
  std::string_view add_lock(const ExecJob& job, const commands::Caller& caller);
  std::string run_at_once(const ExecJob& job, const commands::Caller& caller, resp::ReplyWriter& reply,
                          const std::function<void()>& run_queue);
  std::string_view grant(SharedLocks::State& state, const commands::Part& part, const std::vector<Slot>& slots) const;
  std::string run(const ExecJob& job, const commands::Caller& caller, resp::ReplyWriter& reply,
                  const std::function<void()>& run_queue);
  std::string run_commands(const ExecJob& job, Tentative& tentative, const resp::Buffer& out,
                           const std::function<void()>& run_queue);
  void log_lineage(SharedLocks::State& state);
  std::string_view write_refusal() const;
  void write_copies(const ExecJob& job, Database db, resp::ReplyWriter& reply);

  // owner_commit.cc
  std::string_view confirm(const commands::Part& part);
  std::string_view prepare(const commands::Part& part, Tentative& tentative);
  std::string_view decide(const commands::Part& part, const Tentative& tentative, std::string_view replies);
  std::string_view finish(const commands::Part& part);
  std::string_view answer_question(const commands::Part& part, resp::ReplyWriter& reply);
  std::string_view list_prepared(const commands::Part& part, resp::ReplyWriter& reply);
  // `rule` runs under the mutex of the locks.
  std::string_view carry_out(locks::LockId id, const std::function<locks::Ruling(locks::Participant&)>& rule);
  std::string_view obstacle_to_log() const;
  std::string_view obstacle_to_answer() const;
  void redo(std::string_view writes);
  void log(Database db, std::span<const std::string_view> request);
  void log_probe();

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
};

}  // namespace guccho::runtime
