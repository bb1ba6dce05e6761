// The life of one order to move slots: its size and name, its waits, its failures and the pauses after them.
#pragma once

#include <cstdint>
#include <optional>

#include "operator/plan/behaviours.h"

namespace guccho::ops {

// The most bytes of one order. A single slot may exceed them.
uint64_t order_limit(const Picture& picture, const Member& target);

// Adds the step, and notes the order for the status.
void order_move(const Picture& picture, const Member& source, const Member& target, const SlotSet& slots, Draft& draft);
// The last order between these nodes has failed, and the pause after it is not over.
bool must_pause(const Draft& draft, const NodeId& source, const NodeId& target, UnixMillis now);

// The order's migration while its source says that it runs; else null.
const Migration* running_migration_of(const Picture& picture, const MoveOrder& order);
// An operator gave this order, and not a person.
bool is_operators(const MoveOrder& order);
// spec.slotMoves.bytesPerSecond; 0: no limit.
uint64_t wanted_rate(const Picture& picture);

std::optional<Hold> failure_of(const Picture& picture, const MoveOrder& order);
// Nothing until the order has waited for longer than a healthy switch takes.
std::optional<Hold> wait_of(const Picture& picture, const MoveOrder& order, UnixMillis now);

}  // namespace guccho::ops
