// Finds, reads and removes the files that the nodes of a cluster have set aside, by CLUSTER SETASIDE.
#pragma once

#include <string>
#include <vector>

#include "operator/transfer/attempt.h"
#include "operator/transfer/client/cluster.h"
#include "operator/transfer/store/store.h"

namespace guccho::transfer {

struct SetAsideFile {
  ListedNode node;
  std::string name;
  uint64_t bytes = 0;
  UnixMillis written{};   // by the node's clock, in whole seconds if the file's header tells it
  UnixMillis modified{};  // orders the files of one second

  std::string node_name() const { return node.host_name.empty() ? node.address.str() : node.host_name; }
  // Release 0.4.0 kept only the commands of a tail.
  bool has_only_commands() const { return name.ends_with(".aof"); }
};

struct SetAsideFiles {
  std::vector<SetAsideFile> files;  // the newest first
  size_t nodes = 0;                 // that have answered
  std::vector<std::string> gaps;    // one sentence for each node whose files are not listed
};

// With `names`, only those files. A name that no node has is an error.
Result<SetAsideFiles> find_set_aside_files(Cluster& cluster, const std::vector<std::string>& names, const Run& run);
Status read_set_aside_file(const Cluster& cluster, const SetAsideFile& file, Attempt& attempt, const TakeBytes& take);
Status discard_set_aside_file(const Cluster& cluster, const SetAsideFile& file, const Run& run);

}  // namespace guccho::transfer
