// The parts of HOTKEYS that its handlers share with the router.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include "node/acl/user.h"
#include "node/base/result.h"
#include "node/cluster/view.h"
#include "node/commands/command.h"
#include "node/hotkeys/ranking.h"
#include "node/resp/writer.h"
#include "node/slots/slots.h"

namespace guccho::commands {

// Of HOTKEYS TOP. The error is a whole reply.
Result<size_t> count_of_top_keys(std::span<const std::string_view> args);

// Writes the first `most` keys that the user may read, as the command's reply has them. A null user may read all.
void write_ranking(resp::ReplyWriter& reply, hotkeys::Ranking keys, size_t most, const CommandSpec& command,
                   const acl::User* user);

SlotSet slots_of_own_shard(const cluster::View& view);
void write_selected_slots(resp::ReplyWriter& reply, const SlotSet& slots);

}  // namespace guccho::commands
