// The list of the files of an AOF, as Redis 7 writes it. A line is "file NAME seq NUMBER type b|i|h".
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/result.h"

namespace guccho::persistence {

struct Manifest {
  struct Entry {
    std::string name;
    int64_t sequence = 0;
  };
  std::optional<Entry> base;
  std::vector<Entry> parts;    // the incremental files, oldest first
  std::vector<Entry> history;  // replaced by the base, to be removed

  bool lists(std::string_view name) const;
};

// The error names the line.
Result<Manifest> parse_manifest(std::string_view text);
std::string print_manifest(const Manifest& manifest);

}  // namespace guccho::persistence
