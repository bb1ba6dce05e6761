// Reads a file of text as a whole: a configuration, the users, nodes.conf, a manifest.
#pragma once

#include <cstddef>
#include <string>

#include "node/base/result.h"

namespace guccho::files {

// A larger file is a data file that was named by mistake, and may not fit into memory.
inline constexpr size_t kMostTextBytes = size_t{64} << 20;

// Reads to the end. The error does not name the file.
Result<std::string> read_text(int fd);

}  // namespace guccho::files
