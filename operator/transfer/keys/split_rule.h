// Finds a compaction rule of a time series whose two keys lie in different slots. Only a cluster with one primary can
// run such a rule. Any other cluster refuses each write to its source.
#pragma once

#include <optional>
#include <string>

#include "node/rdb/record.h"
#include "operator/transfer/client/connection.h"

namespace guccho::transfer {

struct SplitRule {
  std::string source;
  std::string destination;
};

std::optional<SplitRule> find_split_rule(const rdb::Record& record);
// For a logged command that makes a rule, or restores a series with its rules.
std::optional<SplitRule> find_split_rule(Arguments command);

}  // namespace guccho::transfer
