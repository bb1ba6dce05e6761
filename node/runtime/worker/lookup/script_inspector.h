// What a script's head and its earlier runs say before it runs. It owns the worker's compiled scripts.
#pragma once

#include <memory>

#include "node/commands/command.h"
#include "node/commands/session.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/scripting/evaluator.h"

namespace guccho::runtime {

inline scripting::Origin origin_of(const commands::Caller& caller) {
  return caller.from_primary ? scripting::Origin::kPrimary : scripting::Origin::kEval;
}

class ScriptInspector {
 public:
  explicit ScriptInspector(WorkerState& worker) : worker_(worker) {}

  // The record's flags, for a script with those that its head adds or takes away.
  uint32_t effective_flags(const commands::CommandSpec& spec, std::span<const std::string_view> args);
  bool may_write(const commands::CommandSpec& spec, std::span<const std::string_view> args);
  // Whether it is a script that was undone for a busy partition before.
  bool needs_all_partitions(const commands::Caller& caller, const commands::CommandSpec& spec,
                            std::span<const std::string_view> args);
  // Whether it is a script that may touch other slots than those of its keys.
  bool may_use_undeclared_keys(const commands::Caller& caller, const commands::CommandSpec& spec,
                               std::span<const std::string_view> args);
  // Null: the node does not have that script.
  std::shared_ptr<scripting::Habits> habits_of(const commands::Caller& caller, const commands::CommandSpec& spec,
                                               std::span<const std::string_view> args);
  // Whether the caller's scripts run as trials (execution/trial.h).
  bool has_trials(const commands::Caller& caller) const {
    return (caller.router || caller.of_router) && caller.lock == 0 && has_trials();
  }
  bool has_trials() const {
    return worker_.routes().shard_slots.size() > 1 && !worker_.routes().has_other_server &&
           worker_.config().router_span_primaries;
  }
  // Whether it is a script whose trial would probably be undone.
  bool begins_with_locks(const commands::CommandSpec& spec, std::span<const std::string_view> args);

  scripting::Evaluator& evaluator();
  size_t memory() const { return evaluator_ ? evaluator_->memory() : 0; }

 private:
  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  std::unique_ptr<scripting::Evaluator> evaluator_;  // made for the first script
};

}  // namespace guccho::runtime
