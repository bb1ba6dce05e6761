// A worker's interpreters, and the script that runs in them. script.cc says where scripts run.
#pragma once

#include <memory>
#include <span>
#include <string_view>

#include "node/commands/context.h"
#include "node/commands/scripts/scripting.h"
#include "node/scripting/evaluator.h"
#include "node/scripting/function_engine.h"
#include "node/scripting/running.h"

namespace guccho::runtime {

class NodeState;
class Worker;
class ScriptRun;

class ScriptRunner {
 public:
  ScriptRunner(Worker& worker, NodeState& node) : worker_(worker), node_(node) {}

  // The record's flags, for a script with those that its head adds or takes away.
  uint32_t effective_flags(const commands::CommandSpec& spec, std::span<const std::string_view> args);
  bool may_write(const commands::CommandSpec& spec, std::span<const std::string_view> args);
  // Whether it is a script that may touch keys of other workers than that of its first key.
  bool reaches_far(const commands::Caller& caller, commands::Reach reach, const commands::CommandSpec& spec,
                   std::span<const std::string_view> args);
  // Whether it is a script that may touch other slots than those of its keys.
  bool may_use_undeclared_keys(const commands::Caller& caller, const commands::CommandSpec& spec,
                               std::span<const std::string_view> args);
  // As in EffectSink.
  void run_script(commands::Context& context, const commands::ScriptCall& call);
  scripting::Evaluator& evaluator();
  // Null while none runs here.
  const ScriptRun* running() const { return script_; }

  // ---- a script that takes too long (script_busy.cc) ----
  // One turn within its turn.
  void serve_while_busy(Millis timeout);
  // Not null during such a turn, whichever worker runs the script.
  const scripting::BusyScriptPtr& serving_busy() const { return serving_busy_; }

  // The timer's part.
  void count_memory();

 private:
  friend class NestedTurn;
  friend class ScriptRun;

  // Null: the node does not have that script.
  std::shared_ptr<const scripting::Habits> habits_of(const commands::Caller& caller, const commands::CommandSpec& spec,
                                                     std::span<const std::string_view> args);

  Worker& worker_;
  NodeState& node_;
  std::unique_ptr<scripting::Evaluator> evaluator_;  // made for the first script
  std::unique_ptr<scripting::Functions> functions_;
  std::unique_ptr<commands::Session> script_session_;  // what commands called by scripts see
  resp::Buffer script_reply_;
  ScriptRun* script_ = nullptr;            // the script that runs here
  scripting::BusyScriptPtr serving_busy_;  // this is a turn within the turn of that script: all others are refused
};

}  // namespace guccho::runtime
