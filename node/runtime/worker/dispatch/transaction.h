// MULTI, EXEC, DISCARD, WATCH, UNWATCH: queueing, and choosing where a transaction runs.
//
// A transaction runs as one unit on the worker of its connection, which holds the partitions of its keys. One with
// node-wide commands waits for the exclusive section.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/connection/forwarder.h"
#include "node/runtime/worker/connection/waiting_clients.h"
#include "node/runtime/worker/core/dispatched.h"
#include "node/runtime/worker/core/exec_job.h"
#include "node/runtime/worker/core/watch_table.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/execution/execute.h"
#include "node/runtime/worker/execution/section_jobs.h"
#include "node/runtime/worker/execution/transaction_runner.h"
#include "node/runtime/worker/lookup/locate.h"
#include "node/runtime/worker/lookup/lock_gate.h"
#include "node/runtime/worker/lookup/script_inspector.h"

namespace guccho::runtime {

class Transactions {
 public:
  struct Uses {
    ScriptInspector& script_inspector;
    Locator& locator;
    LockGate& lock_gate;
    ConnectionTable& connections;
    WaitingClients& waiting;
    Executor& executor;
    OwnerSteps& owner_steps;
    TransactionRunner& transaction_runner;
    SectionJobs& section_jobs;
    const ForwarderPtr& router;
  };
  Transactions(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  void queue_command(Connection& c, const Dispatch& d);
  // One of the five commands.
  void run_command(Connection& c, const Dispatch& d);
  ExecPlan plan_exec(const Connection& c);
  // EXEC's own flags and those of its queue, as redis-server takes them together.
  static uint32_t exec_flags(const commands::CommandSpec& exec, const commands::Transaction& transaction);

 private:
  // For a client of the router port, whose last queued command has this target.
  Refusal refusal_beside_searches(const commands::Transaction& transaction, const commands::CommandSpec& spec,
                                  uint32_t flags) const;
  Refusal refusal_of_spanning(Connection& c, const Target& target);
  void run_watch(Connection& c, const Dispatch& d);
  void run_exec(Connection& c, std::span<const std::string_view> args, const ExecPlan& plan);
  void forward_exec(Connection& c, std::string_view word, std::unique_ptr<ExecJob> job, const Target& target);
  void run_exec_in_section(Connection& c, const std::shared_ptr<ExecJob>& job, const commands::Caller& caller,
                           const ExecPlan& plan);

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
};

}  // namespace guccho::runtime
