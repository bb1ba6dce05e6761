// The nodes compare the directives and users that clients have set. Each tells which members differ from it.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "operator/plan/behaviours.h"

namespace guccho::ops {
namespace {

constexpr size_t kMostNamed = 5;

// For each node, the number of answering nodes that it differs from. One side of a pair may report before the other.
std::map<NodeId, size_t> count_differences(const Picture& picture) {
  std::map<NodeId, size_t> out;
  for (const Member& member : picture.members) {
    if (!member.answers()) continue;
    for (const NodeId& other : member.status->settings_differ_from) ++out[other];
  }
  const auto answers = [&](const NodeId& id) { return picture.by_id(id) != nullptr; };
  for (const Member& member : picture.members) {
    if (!member.answers()) continue;
    const auto own = static_cast<size_t>(std::ranges::count_if(member.status->settings_differ_from, answers));
    if (own != 0) out[member.id] = std::max(out[member.id], own);
  }
  return out;
}

}  // namespace

std::optional<Hold> unequal_client_settings(const Picture& picture) {
  const std::map<NodeId, size_t> differences = count_differences(picture);
  if (differences.empty()) return std::nullopt;
  const size_t most = std::ranges::max_element(differences, {}, [](const auto& entry) { return entry.second; })->second;
  std::vector<std::string> names;
  for (const auto& [id, count] : differences) {
    const size_t others = picture.observed.nodes.size() - (picture.by_id(id) != nullptr ? 1 : 0);
    // Nodes of 0.5.0 do not compare, so it may be that no node differs from a majority.
    if (2 * count > others || count == most) names.push_back(picture.words.node(id));
  }
  std::ranges::sort(names);
  const std::string rest = names.size() > kMostNamed ? fmt::format(" and {} more", names.size() - kMostNamed) : "";
  names.resize(std::min(names.size(), kMostNamed));
  return Hold{"NodesDiffer",
              fmt::format("the directives or users that clients have set differ between {}{} and other nodes. Set "
                          "them again through the router port",
                          fmt::join(names, ", "), rest)};
}

}  // namespace guccho::ops
