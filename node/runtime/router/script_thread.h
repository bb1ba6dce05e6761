// Runs a script whose keys lie on several primaries. Lua cannot yield across pcall, so the script has a thread and an
// interpreter of its own. Each of its commands goes to the worker, and the thread waits for the reply.
#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include "node/acl/users.h"
#include "node/base/time.h"
#include "node/commands/scripts/scripting.h"
#include "node/scripting/evaluator.h"
#include "node/scripting/function_engine.h"

namespace guccho::runtime {

class NodeState;

class ScriptThread final : private scripting::ScriptHost {
 public:
  struct Run {
    commands::ScriptCall call;  // a body or a function. Its views last until the script has ended
    resp::Version version = resp::Version::kResp2;
    acl::UserRef user = nullptr;
    Millis longest{0};
    std::function<void()> notify;  // on this thread, when has_news() becomes true
  };
  struct Command {
    std::span<const std::string_view> args;
    resp::Version version = resp::Version::kResp2;
  };

  explicit ScriptThread(NodeState& node);
  // Ends a script that still runs.
  ~ScriptThread() override;

  // ---- the worker ----
  void begin(Run run);
  bool has_news();
  // With has_news(). Null: the script has ended.
  const Command* command() const { return stage_ == Stage::kAsks ? &command_ : nullptr; }
  // With `ends`, the script is ended as soon as possible.
  void answer(std::string_view reply, bool ends);
  std::string take_reply();

 private:
  enum class Stage : uint8_t { kIdle, kRuns, kAsks };

  void serve();
  void run_script(resp::ReplyWriter& reply);
  void tell(Stage stage);

  // ---- ScriptHost ----
  void call(std::span<const std::string_view> args, resp::Version version, resp::Buffer& reply) override;
  scripting::Permission may_call(std::span<const std::string_view> args) override;
  void log(int level, std::string_view text) override;
  void set_replication(unsigned /*targets*/) override {}
  std::string_view interrupt() override;

  scripting::Evaluator evaluator_;
  scripting::Functions functions_;
  std::mutex mutex_;
  std::condition_variable changed_;
  Stage stage_ = Stage::kIdle;
  bool stops_ = false;
  std::atomic<bool> is_cancelled_{false};
  Run run_;
  Instant deadline_{};
  Command command_;
  std::string reply_;  // of a command, or of the script
  std::thread thread_;
};

}  // namespace guccho::runtime
