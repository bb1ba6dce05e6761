// Tells the archivers that write into the same place and series from those that keep another archive of the cluster.
#pragma once

#include <map>

#include "node/base/archiver_report.h"
#include "operator/transfer/backups/catalog.h"

namespace guccho::transfer {

// A place has many names, so only the chains in it show whether two archivers share it.
class Rivals {
 public:
  // `own` has this archiver's ID and series. `cluster` is its --cluster-id, and may be empty.
  Rivals(Store& store, ArchiverReport own, std::string cluster)
      : store_(store), own_(std::move(own)), cluster_(std::move(cluster)) {}

  // Lists the place once for each chain that is new to it.
  std::vector<ArchiverReport> among(std::vector<ArchiverReport> archivers);

 private:
  bool is_here(const std::string& chain);

  Store& store_;
  const ArchiverReport own_;
  const std::string cluster_;
  std::map<std::string, bool> is_here_;  // by chain
};

}  // namespace guccho::transfer
