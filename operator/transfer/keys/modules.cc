// Sums and messages.
#include "operator/transfer/keys/modules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace guccho::transfer {

void SkippedModules::add_name(const std::string& name) {
  constexpr size_t kMostNames = 20;
  if (names.size() < kMostNames) names.insert(name);
}

SkippedModules& SkippedModules::operator+=(const SkippedModules& other) {
  keys += other.keys;
  records += other.records;
  commands += other.commands;
  for (const std::string& name : other.names) add_name(name);
  return *this;
}

std::string SkippedModules::text() const {
  return fmt::format("left out of modules: {} keys, {} other records and {} commands ({})", keys, records, commands,
                     fmt::join(names, ", "));
}

std::unexpected<Error> module_refusal(const std::string& what) {
  return fail(what + ", and Guccho lacks that module. --skip-modules leaves such data out");
}

}  // namespace guccho::transfer
