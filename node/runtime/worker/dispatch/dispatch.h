// From a client's parsed command to the place where it runs.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/connection/connection_table.h"
#include "node/runtime/worker/connection/forwarder.h"
#include "node/runtime/worker/connection/memory_gate.h"
#include "node/runtime/worker/connection/waiting_clients.h"
#include "node/runtime/worker/core/dispatched.h"
#include "node/runtime/worker/core/refusal.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/dispatch/admission.h"
#include "node/runtime/worker/dispatch/transaction.h"
#include "node/runtime/worker/execution/blocking.h"
#include "node/runtime/worker/execution/execute.h"
#include "node/runtime/worker/execution/node_checks.h"
#include "node/runtime/worker/execution/partition_gate.h"
#include "node/runtime/worker/execution/section_jobs.h"
#include "node/runtime/worker/execution/unit_end.h"
#include "node/runtime/worker/lookup/locate.h"
#include "node/runtime/worker/lookup/lock_gate.h"
#include "node/runtime/worker/lookup/script_inspector.h"

namespace guccho::runtime {

class Dispatcher final : public CommandHandler {
 public:
  struct Uses {
    ScriptInspector& script_inspector;
    Locator& locator;
    LockGate& lock_gate;
    ConnectionTable& connections;
    MemoryGate& memory_gate;
    WaitingClients& waiting;
    Executor& executor;
    NodeChecks& node_checks;
    Blocking& blocking;
    UnitEnd& unit_end;
    SectionJobs& section_jobs;
    PartitionGate& partitions;
    Transactions& transactions;
    Admission& admission;
    const ForwarderPtr& router;
  };
  Dispatcher(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  Dispatched dispatch(Connection& c, std::span<const std::string_view> args, const Ahead::Command& known) override;
  bool run_out_of_turn(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args,
                       Slot slot, resp::Buffer& out) override;
  void end_wait(Connection& c) override;

 private:
  Dispatched dispatch_plain(Connection& c, std::span<const std::string_view> args, const Ahead::Command& known);
  // dispatch() without the states of a connection that last for one command.
  Dispatched dispatch_once(Connection& c, std::span<const std::string_view> args, const Ahead::Command& known);

  void note_use_of_data(Connection& c);
  // Notes what the command's reply must wait for, and returns its caller.
  commands::Caller begin_plain(Connection& c, const commands::CommandSpec& spec);
  Dispatched run_dispatched(Connection& c, const Dispatch& d);
  Dispatched run_here(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args,
                      Slot slot, const commands::Caller& caller);
  Dispatched run_on_keys(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args,
                         const Target& target);
  void run_at_home(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args);
  void run_on_all_keys(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args);
  void run_exclusive(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args);

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
};

}  // namespace guccho::runtime
