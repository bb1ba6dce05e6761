// Clears each peer's address and sets its `noaddr` flag, as Redis does for a peer without an address.
#include "node/cluster/saved_addresses.h"

#include "node/cluster/persisted.h"

namespace guccho::cluster {

Result<std::string> without_saved_addresses(std::string_view nodes_conf) {
  Result<NodesConf> conf = parse_nodes_conf(nodes_conf);
  if (!conf) return fail(conf.error().text);
  for (PersistedNode& node : conf->nodes) {
    if ((node.flags & bus::kFlagMyself) != 0) continue;
    node.flags |= bus::kFlagNoAddr;
    node.ip.clear();
    node.hostname.clear();
    node.port = node.bus_port = 0;
  }
  return print_nodes_conf(*conf);
}

}  // namespace guccho::cluster
