// From a client's parsed command to the place where it runs.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/core/dispatched.h"
#include "node/runtime/worker/core/refusal.h"

namespace guccho::runtime {

class NodeState;
class Worker;

class Dispatcher {
 public:
  Dispatcher(Worker& worker, NodeState& node) : worker_(worker), node_(node) {}

  // One command, complete in the query buffer.
  Dispatched dispatch(Connection& connection, std::span<const std::string_view> args);
  Dispatched dispatch(Connection& connection, std::span<const std::string_view> args, const Ahead::Command& known);

  // Answers with an error before execution. A transaction that is being queued is lost by it.
  void refuse(Connection& c, const commands::CommandSpec* spec, const Refusal& refusal);
  // The same. An EXEC is told that its transaction is lost.
  void reject(Connection& c, const commands::CommandSpec* spec, Refusal refusal);

  commands::Caller caller_of(const Connection& c) const;
  // Whether the node as a whole takes a command with these flags now; the error text otherwise.
  std::string_view node_refusal(uint32_t flags);

  // At the beginning of a turn.
  void look_at_files();
  // Once in each turn: the clients that wait for room on the cluster bus go on.
  void release_publishers();
  // The error for writes while the files fail; else empty.
  const std::string& disk_refusal() const { return disk_refusal_; }
  // The AOF, or a member of the shard, is so far behind that writes wait.
  bool is_aof_congested() const { return aof_congested_; }
  // With linearizable-reads: a hand-over has made the log final, so reads wait as writes do.
  bool cannot_probe() const;

 private:
  // The result of one group of checks.
  enum class Check : uint8_t { kPassed, kRefused, kWaits };

  bool is_plain(const Connection& connection, const Ahead::Command& known, size_t argc) const;
  Dispatched dispatch_plain(Connection& c, std::span<const std::string_view> args, const Ahead::Command& known);
  // dispatch() without the states of a connection that last for one command.
  Dispatched dispatch_once(Connection& c, std::span<const std::string_view> args, const Ahead::Command& known);

  // The checks, in redis-server's order.
  Check check_client(Connection& c, const commands::CommandSpec* spec, std::span<const std::string_view> args);
  bool waits_for_bus(uint32_t flags);
  Check check_pauses(Connection& c, const Dispatch& d);
  Check check_intake(Connection& c, const Dispatch& d);
  Check find_way(Connection& c, Dispatch& d, std::optional<Slot> first_slot);
  Check check_node(Connection& c, const Dispatch& d);
  Check check_context(Connection& c, const Dispatch& d);
  Check check_locks(Connection& c, const Dispatch& d);
  Check refused(Connection& c, const commands::CommandSpec* spec, std::string_view error);
  bool is_permitted(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args);
  bool takes_any_keys(const Connection& c) const;

  void note_use_of_data(Connection& c);
  Dispatched run_dispatched(Connection& c, const Dispatch& d);
  Dispatched run_here(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args,
                      Slot slot, const commands::Caller& caller);
  Dispatched run_on_owner(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args,
                          const Target& target);
  void run_at_home(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args);
  void run_exclusive(Connection& c, const commands::CommandSpec& spec, std::span<const std::string_view> args);

  Worker& worker_;
  NodeState& node_;
  std::string disk_refusal_;
  std::string roster_refusal_;
  bool has_waiting_publishers_ = false;
  bool aof_congested_ = false;
  bool memory_wait_ = false;  // node_refusal(): the command must wait until keys are evicted
};

}  // namespace guccho::runtime
