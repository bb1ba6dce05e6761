// The text of the file in which a node keeps its shared settings. docs/internals/shared-settings.md has the format.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/base/result.h"
#include "node/settings/setting.h"

namespace guccho::settings {

inline constexpr std::string_view kJournalHead = "guccho-settings 1\n";

// Hashes of the value that the node's own configuration gives to a setting. If the configuration has neither value at
// the next start, an administrator has edited it.
struct Configured {
  uint64_t at_start = 0;
  uint64_t as_written = 0;  // by the last CONFIG REWRITE, ACL SAVE or ACL LOAD
  friend bool operator==(const Configured&, const Configured&) = default;
};

struct Record {
  Setting setting;
  Configured configured;
  friend bool operator==(const Record&, const Record&) = default;
};

void append_record(std::string& text, const Record& record);

// Returns the last record of each name. A crash may have torn the last lines, so these are dropped if they are damaged.
// Any other damage is an error that names the line.
Result<std::vector<Record>> read_journal(std::string_view text);

}  // namespace guccho::settings
