// One run of a script on a worker: what it may do, what it did, and what happens when it takes too long.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "node/commands/context.h"
#include "node/commands/scripts/scripting.h"
#include "node/runtime/worker/execution/script_runner.h"
#include "node/scripting/call_room.h"
#include "node/scripting/host.h"
#include "node/scripting/running.h"
#include "node/scripting/shebang.h"

namespace guccho::runtime {

// Serves the clients of a thread's worker while a script takes long (nested_turn.h).
class BusyServer {
 public:
  virtual ~BusyServer() = default;
  virtual void serve_beside_script(Nesting nesting, Millis timeout) = 0;
};
// Null on threads that are no worker's. In the exclusive section, the script may be another worker's.
extern thread_local BusyServer* busy_server;

// The rules of a script's commands that hold wherever it runs. `spec` is null for an unknown command. Empty: it may.
std::string why_script_may_not(NodeState& node, const commands::Caller& caller, const commands::CommandSpec* spec,
                               std::span<const std::string_view> args, bool read_only, bool is_stale = false);
// As in ScriptHost. `user` is null for one who may do everything.
scripting::Permission permission_to_call(const acl::User* user, std::span<const std::string_view> args);
void log_for_script(int level, std::string_view text);

class ScriptRun final : public scripting::ScriptHost {
 public:
  ScriptRun(ScriptRunner& runner, commands::Context& context, const commands::ScriptCall& call, uint32_t flags,
            scripting::Habits& habits);
  ~ScriptRun() override;

  // Why it may not run at all; empty when it may.
  std::string_view refusal() const;
  // Ends what a long run began, and closes the unit of what it replicated. Call before the reply is handed out.
  void finish();

  // ---- ScriptHost ----
  void call(std::span<const std::string_view> args, resp::Version version, resp::Buffer& reply) override;
  scripting::Permission may_call(std::span<const std::string_view> args) override {
    return permission_to_call(context_.caller.user.get(), args);
  }
  void log(int level, std::string_view text) override { log_for_script(level, text); }
  void set_replication(unsigned targets) override {
    worker_.running().replicates = (targets & scripting::kReplicateToReplicas) != 0;
  }
  std::string_view interrupt() override;
  bool limits_memory() const override { return !from_primary_; }

 private:
  std::string why_not(const commands::CommandSpec* spec, std::span<const std::string_view> args) const;
  bool is_stale() const;
  // Whether its caller takes this node for a server without slots.
  void note_undeclared(const Target& target);
  // Takes these partitions too. False: the script must not go on.
  bool take(PartitionSet needed);
  // Parks the other workers.
  bool take_section();
  // The script is undone if it can be, and runs again with all partitions.
  bool start_over();
  // The error when take() fails.
  std::string_view keys_are_busy() const;
  void publish_partitions();
  // Returns whether the run will be undone, so that no client sees its errors.
  bool fail_trial();
  // For a command that a span could run.
  void refuse_for_lock(resp::Buffer& reply, resp::Version version);
  void refuse_here(resp::Buffer& reply, resp::Version version, std::string_view error);
  void enter_busy();

  static constexpr std::string_view kTrialFailed = "ERR The script runs again with locks";

  ScriptRunner& runner_;
  WorkerState& worker_;
  const ScriptRunner::Uses& uses_;
  NodeState& node_;
  commands::Context& context_;
  const commands::ScriptCall& call_;
  const uint32_t flags_;
  scripting::Habits& habits_;
  Database db_;  // SELECT lasts until the script ends
  const bool compatible_;
  const bool read_only_;
  const bool from_primary_;
  const bool out_of_memory_;  // when it began
  std::optional<Slot> slot_;  // of its keys
  bool written_ = false;
  const uint64_t started_;  // nanoseconds
  const uint64_t command_start_;
  const UnixMillis now_;
  scripting::CallRoom call_room_;
  bool finished_ = false;

  bool counted_cross_slot_ = false;

  scripting::BusyScriptPtr busy_;
  bool holds_section_ = false;  // busy, and all others are parked
};

}  // namespace guccho::runtime
