// Whether a node's view is that of a cluster that is already known. Pure. docs/internals/retention.md has the rules.
#pragma once

#include <cstdint>
#include <set>
#include <string>

namespace guccho::transfer {

using NodeIds = std::set<std::string>;
// Each is the first 16 digits of a replication ID. See docs/internals/timelines.md.
using TimelineNames = std::set<std::string>;

struct ClusterIdentity {
  NodeIds nodes = {};
  TimelineNames roots = {};      // of the shards' data
  TimelineNames timelines = {};  // the present one of each shard
};

// The answer of one node.
struct ClusterView {
  NodeIds nodes = {};
  std::string root = {};  // of its own data; empty: not known
  bool is_bare = false;   // it is alone, and has no slots
};

enum class Kinship : uint8_t {
  kStranger,
  kSameData,  // other nodes, which have loaded the cluster's files
  kMinority,  // as after a scale-in
  kMajority,
};

Kinship kinship_of(const ClusterIdentity& known, const ClusterView& view);
size_t count_shared(const std::set<std::string>& one, const std::set<std::string>& other);

}  // namespace guccho::transfer
