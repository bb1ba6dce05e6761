// `guccho compare`: all keys of two servers or clusters, whatever their shards.
#pragma once

#include "operator/transfer/attempt.h"
#include "operator/transfer/client/cluster.h"

namespace guccho::transfer {

struct Difference {
  Database db;
  std::string key;
  std::string_view kind;  // "missing" at the target, "extra" there, "value" or "expiry"
};

struct IndexDifference {
  std::string name;       // of an index or an alias
  std::string_view kind;  // "missing" at the target, "extra" there, or "definition"
};

struct Compared {
  uint64_t keys = 0;  // of either side
  uint64_t different = 0;
  std::vector<Difference> examples;
  bool libraries_differ = false;
  std::vector<IndexDifference> indexes;
};

// Keys that differ are read again a few times, so that most writes under way do not count.
Result<Compared> compare(Cluster& source, Cluster& target, const Run& run);

}  // namespace guccho::transfer
