// The keys that --match and --db select. Pure.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "node/base/glob.h"
#include "node/slots/slots.h"

namespace guccho::transfer {

// An empty list allows all.
struct Selection {
  std::vector<std::string> patterns = {};
  std::vector<uint16_t> databases = {};

  bool is_given() const { return !patterns.empty() || !databases.empty(); }
  bool has_name(std::string_view key) const {
    return patterns.empty() || std::ranges::any_of(patterns, [&](const auto& each) { return matches(each, key); });
  }
  bool has_database(Database db) const { return databases.empty() || std::ranges::count(databases, db.value) != 0; }
  // As in KEYS, a single star also matches the empty name.
  static bool matches(std::string_view pattern, std::string_view key) {
    return pattern == "*" || glob_match(pattern, key);
  }
};

}  // namespace guccho::transfer
