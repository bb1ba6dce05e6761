// Runs a transaction, or registers a watch. The worker holds the partitions of their keys.
#pragma once

#include <vector>

#include "node/runtime/worker/core/exec_job.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/execution/execute.h"
#include "node/runtime/worker/execution/owner_steps.h"
#include "node/runtime/worker/execution/trial.h"
#include "node/runtime/worker/lookup/script_inspector.h"

namespace guccho::runtime {

class TransactionRunner {
 public:
  struct Uses {
    ScriptInspector& script_inspector;
    Executor& executor;
    OwnerSteps& owner_steps;
    Trial& trial;
  };
  TransactionRunner(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  // Runs a whole transaction here.
  void execute_exec(const ExecJob& job, commands::Caller caller, commands::Session* session, resp::Buffer& out);
  void execute_watch(const std::shared_ptr<Watch>& watch, Database db, std::span<const std::string_view> keys);

 private:
  void run_trial(const ExecJob& job, commands::Caller& caller, commands::Session* session, resp::Buffer& out,
                 bool is_for_router);
  void run_queue(const ExecJob& job, commands::Caller& caller, commands::Session* session, resp::Buffer& out);

  WorkerState& worker_;
  const Uses uses_;
  std::vector<commands::KeyPosition> key_scratch_;
};

}  // namespace guccho::runtime
