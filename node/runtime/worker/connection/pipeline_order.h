// Whether a pipeline's next command must wait for the earlier ones that other nodes still run. Pure.
//
// Commands of one slot keep their order by themselves. The directive pipeline-order says what holds between slots.
#pragma once

#include <functional>
#include <optional>

#include "node/commands/command.h"
#include "node/commands/scripts/scripting.h"
#include "node/config/config.h"
#include "node/slots/slots.h"

namespace guccho::runtime {

// All commands of a run have the same kind. Two different scripts have different kinds.
struct CommandKind {
  const commands::CommandSpec* spec = nullptr;
  size_t script = 0;  // a hash of its text or name

  static CommandKind of(const commands::CommandSpec& spec, std::span<const std::string_view> args) {
    return {&spec, !spec.plain && commands::is_script_call(spec) ? std::hash<std::string_view>()(args[1]) : 0};
  }
  friend bool operator==(const CommandKind&, const CommandKind&) = default;
};

class CommandsUnderWay {
 public:
  void clear() { *this = {}; }
  // `slot` is nullopt for a command with several slots, or with none.
  void add(CommandKind kind, std::optional<Slot> slot, bool writes) {
    all_.add(kind, slot);
    if (writes) writes_.add(kind, slot);
  }

  // A run of one command, such as a thousand RPUSH to different lists, does not wait for itself.
  bool precede(config::PipelineOrder order, CommandKind kind, std::optional<Slot> slot) const {
    const commands::CommandSpec& spec = *kind.spec;
    if (order == config::PipelineOrder::kStrict) return all_.has_other_slot(slot);
    if (order == config::PipelineOrder::kSlot || !(spec.may_release || spec.wakes_clients)) return false;
    // A read under a lock must not see the next holder's write, so a release waits for reads too.
    const Common& earlier = spec.may_release ? all_ : writes_;
    return earlier.command != kind && earlier.has_other_slot(slot);
  }
  // Messages of one channel keep their order, so a script that publishes waits for other scripts too.
  bool precede_publisher(config::PipelineOrder order, std::optional<Slot> slot) const {
    return order != config::PipelineOrder::kSlot && writes_.has_other_slot(slot);
  }

 private:
  // The command and the slot that all of a group have in common.
  struct Common {
    CommandKind command;
    std::optional<Slot> slot;
    bool is_empty = true;

    void add(CommandKind kind, std::optional<Slot> its_slot) {
      command = is_empty || command == kind ? kind : CommandKind();
      slot = is_empty || slot == its_slot ? its_slot : std::nullopt;
      is_empty = false;
    }
    bool has_other_slot(std::optional<Slot> other) const { return !is_empty && (!slot || slot != other); }
  };

  Common all_;
  Common writes_;
};

}  // namespace guccho::runtime
