// MULTI, EXEC, DISCARD, WATCH, UNWATCH: queueing, and choosing where a transaction runs.
//
// A transaction runs as one unit on the worker that owns its keys. When it needs more than one worker, that of its
// connection seizes the exclusive section (section.h). One with node-wide commands waits for a section of its own.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/core/dispatched.h"
#include "node/runtime/worker/core/watch_table.h"
#include "node/runtime/worker/core/worker_message.h"

namespace guccho::runtime {

class NodeState;
class Worker;

class Transactions {
 public:
  Transactions(Worker& worker, NodeState& node) : worker_(worker), node_(node) {}

  // ---- on the connection's worker ----
  void queue_command(Connection& c, const Dispatch& d);
  // One of the five commands.
  void run_command(Connection& c, const Dispatch& d);
  ExecPlan plan_exec(const Connection& c);
  // EXEC's own flags and those of its queue, as redis-server takes them together.
  static uint32_t exec_flags(const commands::CommandSpec& exec, const commands::Transaction& transaction);

  // ---- on the keys' worker ----
  // Runs a whole transaction here.
  void execute_exec(const ExecJob& job, commands::Caller caller, commands::Session* session, resp::Buffer& out);
  // Registers a client's watch on keys of this worker, or of any while the section is held.
  void execute_watch(const WatchJob& job, Database db, std::span<const std::string_view> keys);
  // The watches on this worker's keys.
  WatchTable& watches() { return watches_; }

 private:
  // For a client of the router port, whose last queued command has this target.
  Refusal refusal_of_spanning(Connection& c, const Target& target);
  void run_watch(Connection& c, const Dispatch& d);
  void run_exec(Connection& c, std::span<const std::string_view> args, const ExecPlan& plan);
  void run_queue(const ExecJob& job, commands::Caller& caller, commands::Session* session, resp::Buffer& out);
  // For each queued command: the error if the connection's user may no longer run it, else an empty text.
  std::vector<std::string> exec_denials(Connection& c, std::span<const commands::QueuedCommand> queue);
  void forward_exec(Connection& c, std::string_view word, std::unique_ptr<ExecJob> job, const Target& target);
  void run_exec_in_section(Connection& c, const std::shared_ptr<ExecJob>& job, const commands::Caller& caller,
                           const ExecPlan& plan);

  Worker& worker_;
  NodeState& node_;
  WatchTable watches_;
  std::vector<commands::KeyPosition> key_scratch_;
};

}  // namespace guccho::runtime
