// The checks that a client's command passes before it runs.
#pragma once

#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/connection/forwarder.h"
#include "node/runtime/worker/connection/memory_gate.h"
#include "node/runtime/worker/connection/output_gate.h"
#include "node/runtime/worker/connection/waiting_clients.h"
#include "node/runtime/worker/core/dispatched.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/dispatch/transaction.h"
#include "node/runtime/worker/execution/eviction.h"
#include "node/runtime/worker/execution/node_checks.h"
#include "node/runtime/worker/execution/partition_gate.h"
#include "node/runtime/worker/lookup/locate.h"
#include "node/runtime/worker/lookup/lock_gate.h"
#include "node/runtime/worker/lookup/script_inspector.h"

namespace guccho::runtime {

enum class Admitted : uint8_t {
  kPassed,
  kRefused,  // the client has its error
  kWaits,    // the connection is held or closed
};

class Admission {
 public:
  struct Uses {
    ScriptInspector& script_inspector;
    Locator& locator;
    LockGate& lock_gate;
    MemoryGate& memory_gate;
    OutputGate& output;
    WaitingClients& waiting;
    Eviction& eviction;
    NodeChecks& node_checks;
    PartitionGate& partitions;
    Transactions& transactions;
    const ForwarderPtr& router;
  };
  Admission(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // True for nearly every command: no check applies to it, so it runs or is forwarded at once.
  bool is_plain(const Connection& c, const Ahead::Command& known, size_t argc) const;
  // The same for a command of one slot that was admitted before, and has waited in the router since.
  bool is_still_plain(const Connection& c, const commands::CommandSpec& spec, Slot slot) const;
  // Whether the command exists, and its arguments fit its record.
  static Admitted check_form(Connection& c, const commands::CommandSpec* spec, std::span<const std::string_view> args);
  // After check_form(): runs the checks, which also fill in `d`.
  Admitted admit(Connection& c, Dispatch& d) const;

 private:
  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
};

}  // namespace guccho::runtime
