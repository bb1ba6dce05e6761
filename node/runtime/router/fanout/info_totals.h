// Joins the counters of several nodes' INFO. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace guccho::runtime {

// The texts of the same sections, this node's among them.
struct NodeInfos {
  std::vector<std::string_view> of_primaries;  // that own slots
  std::vector<std::string_view> of_others;
};

// `own`, with the cluster's figures for lookups, expiry, eviction, commands and files. A field that no node tells
// stays.
std::string with_totals(std::string_view own, const NodeInfos& infos);

}  // namespace guccho::runtime
