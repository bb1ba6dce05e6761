// The dispatcher's answers, and its findings about a command.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "node/commands/command.h"
#include "node/runtime/worker/core/exec_plan.h"

namespace guccho::runtime {

enum class Dispatched : uint8_t {
  kTaken,  // it ran, was refused, or is on its way: its bytes may go
  kLater,  // the connection is held or closed, and the same bytes are dispatched again
};

struct Dispatch {
  const commands::CommandSpec& spec;
  std::span<const std::string_view> args;
  std::optional<Slot> first_slot = {};  // of args[1], if it is known already
  uint32_t flags = 0;
  bool queueing = false;
  bool runs_queue = false;
  bool about_transaction = false;
  ExecPlan plan = {};  // of any command: its target, and whether it is forwarded
};

inline bool uses_data(const Dispatch& d) {
  return d.spec.where == commands::Where::kOwner || d.runs_queue || d.spec.has(commands::kWrite) ||
         d.spec.has(commands::kReadonly);
}

}  // namespace guccho::runtime
