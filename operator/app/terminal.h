// Text for a terminal: its size, lines that fit into it, and users' text that cannot control it.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/encoding.h"  // printable()

namespace guccho::ops::app {

struct TerminalSize {
  size_t columns = 80;
  size_t rows = 24;
};

// Nothing if standard output is not a terminal.
std::optional<TerminalSize> terminal_size();

// Breaks a line at spaces, so that each part fits into `columns`. It indents the parts after the first.
std::vector<std::string> folded(std::string_view line, size_t columns);

// A line that does not fit into `columns` loses its end, and ends with '>'.
std::string shortened(std::string_view line, size_t columns);

}  // namespace guccho::ops::app
