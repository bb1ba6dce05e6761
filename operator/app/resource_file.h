// The resources in the file that `-f FILE` names.
#pragma once

#include <string>
#include <vector>

#include "node/base/result.h"
#include "operator/model/redis_cluster.h"

namespace guccho::ops::app {

struct LocalResources {
  RedisCluster cluster;
  std::vector<RedisUser> users;
  std::vector<std::string> store_flags;  // of the archive; empty: there is none

  // Where the file names no mode, a new cluster gets the AOF, and `present` keeps the mode that it has.
  void choose_persistence_mode(const RedisCluster* present);
};

// Reads it, and checks that nodes of this machine can run by it. The file "-" is standard input. A relative path in the
// resource begins at the file's directory, or for standard input at the working directory. An error names the file.
Result<LocalResources> read_local_resource(const std::string& file);

}  // namespace guccho::ops::app
