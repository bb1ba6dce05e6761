// The order to move slots, on disk beside nodes.conf: so that a node which ended in the middle can say so. Which slots
// moved is no question for this file; that is what nodes.conf says.
//   guccho-migration 1
//   id <text>
//   target <node id>
//   state running|done|ended
//   moved <slots> <of slots> <keys> <bytes>
//   reason <text>
#pragma once

#include <string>
#include <string_view>

#include "node/base/result.h"
#include "node/migration/move_log.h"

namespace guccho::migration {

std::string print_move_record(const SlotProgress& progress);
// One that was running has ended, with the process that wrote it. The error names the line.
Result<SlotProgress> parse_move_record(std::string_view text);

}  // namespace guccho::migration
