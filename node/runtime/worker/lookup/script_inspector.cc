// Looks a script up by its body, its SHA-1 or its name.
#include "node/runtime/worker/lookup/script_inspector.h"

#include "node/commands/scripts/scripting.h"
#include "node/runtime/worker/core/exec_plan.h"
#include "node/runtime/worker/core/target.h"
#include "node/scripting/shebang.h"

namespace guccho::runtime {

using commands::CommandSpec;

namespace {

// What a script of these flags is as a command, for the checks before it runs.
uint32_t command_flags(uint32_t flags, uint32_t script) {
  if ((script & scripting::kCompatible) != 0) return flags;
  flags &= ~(commands::kStale | commands::kDenyOom | commands::kWrite | commands::kMayReplicate);
  if ((script & (scripting::kAllowOom | scripting::kNoWrites)) == 0) flags |= commands::kDenyOom;
  if ((script & scripting::kNoWrites) == 0) flags |= commands::kWrite;
  if ((script & scripting::kAllowStale) != 0) flags |= commands::kStale;
  return flags;
}

bool is_function(const CommandSpec& spec) {
  return spec.role == commands::Role::kCallFunction;
}

bool is_by_sha(const CommandSpec& spec) {
  return spec.role == commands::Role::kEvalSha;
}

}  // namespace

uint32_t ScriptInspector::effective_flags(const CommandSpec& spec, std::span<const std::string_view> args) {
  if (!spec.has(commands::kSkipMonitor) || !commands::is_script_call(spec)) return spec.flags;
  if (is_function(spec)) {
    const auto function = node_.functions.find(args[1]);
    return function ? command_flags(spec.flags, function->info().flags) : spec.flags;
  }
  if (is_by_sha(spec)) {
    const scripting::Evaluator::Compiled* script = evaluator().by_sha(args[1]);
    return script == nullptr ? spec.flags : command_flags(spec.flags, script->script->head.flags);
  }
  if (!args[1].starts_with("#!")) return spec.flags;
  const Result<scripting::ScriptHead> head = scripting::parse_script_head(args[1]);
  return head ? command_flags(spec.flags, head->flags) : spec.flags;
}

bool ScriptInspector::may_write(const CommandSpec& spec, std::span<const std::string_view> args) {
  return has_effect(effective_flags(spec, args));
}

bool ScriptInspector::needs_all_partitions(const commands::Caller& caller, const CommandSpec& spec,
                                           std::span<const std::string_view> args) {
  if (!node_.has_far_scripts() || !commands::is_script_call(spec)) return false;
  const auto habits = habits_of(caller, spec, args);
  return habits && habits->needs_all_partitions();
}

bool ScriptInspector::may_use_undeclared_keys(const commands::Caller& caller, const CommandSpec& spec,
                                              std::span<const std::string_view> args) {
  const auto habits = commands::is_script_call(spec) && !has_trials(caller) ? habits_of(caller, spec, args) : nullptr;
  return habits && (habits->uses_undeclared_slots() || (habits->is_new() && is_script_without_keys(spec, args)));
}

bool ScriptInspector::begins_with_locks(const CommandSpec& spec, std::span<const std::string_view> args) {
  const auto habits = commands::is_script_call(spec) && has_trials() ? habits_of({}, spec, args) : nullptr;
  return habits && habits->begins_with_locks();
}

std::shared_ptr<scripting::Habits> ScriptInspector::habits_of(const commands::Caller& caller, const CommandSpec& spec,
                                                              std::span<const std::string_view> args) {
  if (is_function(spec)) {
    const auto function = node_.functions.find(args[1]);
    return function ? function->library->habits : nullptr;
  }
  const scripting::Evaluator::Compiled* script =
      is_by_sha(spec) ? evaluator().by_sha(args[1]) : evaluator().by_body(args[1], origin_of(caller)).value_or(nullptr);
  return script != nullptr ? script->script->habits : nullptr;
}

scripting::Evaluator& ScriptInspector::evaluator() {
  if (!evaluator_) evaluator_ = std::make_unique<scripting::Evaluator>(node_.scripts);
  return *evaluator_;
}

}  // namespace guccho::runtime
