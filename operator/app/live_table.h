// One picture of the live table of `guccho up`: the summary, the nodes and the last events. Pure.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "operator/app/table.h"
#include "operator/app/terminal.h"
#include "operator/backend/backend.h"

namespace guccho::ops::app {

// "! Reason: message" for a warning, and without the mark for another event.
std::string event_text(const Event& event);

// The lines fit into the terminal and leave its last row to the cursor, since a line that wraps or scrolls out cannot
// be drawn over. The newest events get a third of the rows even if that hides nodes. `events` has the oldest first.
std::vector<std::string> live_table(const RedisCluster& cluster, const std::vector<Row>& rows,
                                    const std::deque<Event>& events, TerminalSize size);

}  // namespace guccho::ops::app
