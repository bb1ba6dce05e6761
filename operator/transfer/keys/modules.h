// The data of Redis modules, which a transfer refuses, or leaves out and counts.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "node/base/result.h"

namespace guccho::transfer {

struct SkippedModules {
  uint64_t keys = 0;
  uint64_t records = 0;  // data without a key, such as index definitions
  uint64_t commands = 0;
  std::set<std::string> names = {};  // of types and commands

  // Keeps the first few names only.
  void add_name(const std::string& name);
  SkippedModules& operator+=(const SkippedModules& other);
  bool empty() const { return keys + records + commands == 0; }
  // One line for a person.
  std::string text() const;
};

// `what` is a clause that names the data.
std::unexpected<Error> module_refusal(const std::string& what);

}  // namespace guccho::transfer
