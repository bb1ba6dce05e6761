// The calls for steps that carry no commands. Coordinators send them, and so do owners that settle a transaction.
#pragma once

#include <optional>

#include "node/locks/lock.h"
#include "node/runtime/router/forwarding/job.h"

namespace guccho::runtime {

// For Job::at_owner().
Call step_at_owner(Slot slot, const commands::Part& part);
// For Job::at_node().
Call step_at_node(const Job& job, const NodeId& node, commands::Part::Step step, uint64_t lock,
                  std::string detail = {});

// For Job::at_node(), to the present primary of the decider's shard.
Call question_to(const Job& job, const locks::Decider& decider, std::string_view option = "");
// Nullopt: the call got no answer.
std::optional<locks::Decision> decision_in(const Call& question);

}  // namespace guccho::runtime
