// Runs a worker's scripts and functions. script.cc says where scripts run.
#pragma once

#include <memory>
#include <span>
#include <string_view>

#include "node/commands/context.h"
#include "node/commands/scripts/scripting.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/execution/eviction.h"
#include "node/runtime/worker/execution/execute.h"
#include "node/runtime/worker/execution/node_checks.h"
#include "node/runtime/worker/execution/trial.h"
#include "node/runtime/worker/execution/unit_end.h"
#include "node/runtime/worker/lookup/locate.h"
#include "node/runtime/worker/lookup/lock_gate.h"
#include "node/runtime/worker/lookup/script_inspector.h"
#include "node/scripting/evaluator.h"
#include "node/scripting/function_engine.h"
#include "node/scripting/running.h"

namespace guccho::runtime {

class ScriptRun;

class ScriptRunner final : public ScriptHandler {
 public:
  struct Uses {
    ScriptInspector& script_inspector;
    Locator& locator;
    LockGate& lock_gate;
    UnitEnd& unit_end;
    Executor& executor;
    Eviction& eviction;
    NodeChecks& node_checks;
    Trial& trial;
  };
  ScriptRunner(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // As in EffectSink.
  void run_script(commands::Context& context, const commands::ScriptCall& call) override;

  // The timer's part.
  void count_memory();

 private:
  friend class ScriptRun;

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
  std::unique_ptr<scripting::Functions> functions_;
  std::unique_ptr<commands::Session> script_session_;  // what commands called by scripts see
  resp::Buffer script_reply_;
};

}  // namespace guccho::runtime
