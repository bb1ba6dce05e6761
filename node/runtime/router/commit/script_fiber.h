// Runs a script of a span. Lua cannot yield across pcall, so the script has a stack and an interpreter of its own. It
// returns to its job for each command, and after each 100,000 instructions.
#pragma once

#include <optional>
#include <string>

#include "node/acl/users.h"
#include "node/commands/scripts/scripting.h"
#include "node/runtime/router/commit/fiber.h"
#include "node/runtime/router/forwarding/job.h"
#include "node/scripting/evaluator.h"
#include "node/scripting/function_engine.h"

namespace guccho::runtime {

class ScriptFiber final : private scripting::ScriptHost {
 public:
  struct Run {
    commands::ScriptCall call;  // by SHA-1, or a function. Its views last until the script has ended
    std::string_view body = {};
    resp::Version version = resp::Version::kResp2;
    acl::UserRef user = nullptr;
  };
  struct Command {
    std::span<const std::string_view> args;
    resp::Version version = resp::Version::kResp2;
  };

  explicit ScriptFiber(NodeState& node);
  ~ScriptFiber() override { cancel(); }

  bool is_usable() const { return fiber_.is_usable(); }
  void begin(Run run);
  bool runs() const { return runs_; }
  // Nullopt: the script only lets others have a turn.
  const std::optional<Command>& command() const { return command_; }
  void resume(std::string_view reply);
  // Ends a script that still runs.
  void cancel();
  std::string take_reply() { return std::exchange(result_, {}); }

 private:
  void run_script(resp::ReplyWriter& reply);

  // ---- ScriptHost ----
  void call(std::span<const std::string_view> args, resp::Version version, resp::Buffer& reply) override;
  scripting::Permission may_call(std::span<const std::string_view> args) override;
  void log(int level, std::string_view text) override;
  void set_replication(unsigned /*targets*/) override {}
  std::string_view interrupt() override;

  scripting::Evaluator evaluator_;
  scripting::Functions functions_;
  Run run_;
  bool runs_ = false;
  bool is_cancelled_ = false;
  std::optional<Command> command_;
  std::string_view reply_;
  std::string result_;
  Fiber fiber_;
};

// A worker's pool of them.
class ScriptFibers {
 public:
  // Returns null if all are in use, and the script then waits.
  std::unique_ptr<ScriptFiber> take(const Job& job);
  void give_back(const Job& job, std::unique_ptr<ScriptFiber> fiber);

 private:
  static constexpr size_t kMostFibers = 16;

  std::vector<std::unique_ptr<ScriptFiber>> idle_;
  size_t in_use_ = 0;
};

}  // namespace guccho::runtime
