// The overview of `guccho top` as text and as JSON. Pure.
#pragma once

#include <string>
#include <vector>

#include "operator/app/terminal.h"
#include "operator/top/overview.h"

namespace guccho::ops::app {

// The lines fit into the terminal, and leave its last row to the cursor.
std::vector<std::string> top_lines(const top::Overview& overview, TerminalSize size);

// One line.
std::string top_json(const top::Overview& overview);

}  // namespace guccho::ops::app
