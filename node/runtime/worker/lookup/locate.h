// Where a command runs: by its slots, and while a slot moves by the keys that are here.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "node/runtime/worker/core/exec_job.h"
#include "node/runtime/worker/core/refusal.h"
#include "node/runtime/worker/core/target.h"
#include "node/runtime/worker/core/worker_state.h"
#include "node/runtime/worker/lookup/script_inspector.h"

namespace guccho::runtime {

class Locator {
 public:
  struct Uses {
    ScriptInspector& script_inspector;
  };
  Locator(WorkerState& worker, const Uses& uses) : worker_(worker), uses_(uses) {}

  Target find_target(const commands::Caller& caller, const commands::CommandSpec& spec,
                     std::span<const std::string_view> args, std::optional<Slot> first_slot = {});
  Target find_target(const commands::Caller& caller, std::span<const commands::QueuedCommand> queue,
                     std::span<const commands::WatchedKey> watched);
  // The partitions that a command with this target needs when it begins.
  PartitionSet partitions_of(const commands::CommandSpec& spec, const Target& target) const;
  // Why a command or a transaction may not run now that was let through earlier, or by other routes. The worker must
  // hold the partitions of its keys.
  Refusal recheck_route(const commands::CommandSpec& spec, std::span<const std::string_view> args,
                        const commands::Caller& caller);
  Refusal recheck_route(const ExecJob& job, const commands::Caller& caller);
  // For a command whose slot is moving.
  Refusal route_by_keys(const commands::Caller& caller, const commands::CommandSpec& spec,
                        std::span<const std::string_view> args);
  void collect_keys(const commands::CommandSpec& spec, std::span<const std::string_view> args,
                    std::vector<std::string_view>& keys);

 private:
  Target find_import_target(const commands::CommandSpec& spec, std::span<const std::string_view> args);
  Refusal route_keys(const commands::Caller& caller, std::span<const std::string_view> keys, uint32_t flags);
  Refusal route_in_slot(const commands::Caller& caller, std::span<const std::string_view> keys, uint32_t flags);

  WorkerState& worker_;
  NodeState& node_ = worker_.node();
  const Uses uses_;
  std::vector<commands::KeyPosition> key_scratch_;
};

}  // namespace guccho::runtime
