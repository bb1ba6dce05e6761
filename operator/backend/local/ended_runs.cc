// The proofs of death of the local world.
#include "operator/backend/local/ended_runs.h"

#include <algorithm>
#include <optional>
#include <string_view>

#include "node/base/words.h"
#include "node/supervise/files.h"

namespace guccho::ops::local {
namespace {

std::optional<EndedRun> end_of(const StateDir& state, const PlaceFacts& place, const NodeSummary& node) {
  const Incarnation last = incarnation_of(place);
  if (last.value.empty()) return std::nullopt;
  const bool none_runs = place.process == supervise::Presence::kGone;
  if (!node.run.value.empty() && node.run == last && !none_runs) return std::nullopt;
  const auto owner = owner_of(state.data_path(place.id));
  const bool replaced = owner && *owner != node.id;
  const Evidence evidence = replaced ? Evidence::kStorageDeleted : Evidence::kProcessReaped;
  if (!node.run.value.empty()) return EndedRun{node.id, node.run, evidence};
  // A status of the first release names no run. The one that runs may be this node's, unless the data is another's.
  if (none_runs) return EndedRun{node.id, last, evidence};
  if (!replaced || !place.record->last_exit) return std::nullopt;
  return EndedRun{node.id, {place.record->last_exit->process.str()}, evidence};
}

}  // namespace

std::optional<NodeId> owner_of(const std::string& data_directory) {
  const auto text = supervise::read_file_if_there(data_directory + "/nodes.conf");
  if (!text || !*text) return std::nullopt;
  std::string_view rest = **text;
  while (!rest.empty()) {
    const size_t end = std::min(rest.find('\n'), rest.size());
    const auto words = split_line(rest.substr(0, end));
    rest.remove_prefix(std::min(end + 1, rest.size()));
    // "ID ADDRESS FLAGS ...", flags separated by commas.
    if (words && words->size() > 2 && (*words)[2].contains("myself")) return NodeId::parse((*words)[0]);
  }
  return std::nullopt;
}

std::vector<EndedRun> ended_runs(const StateDir& state, const std::vector<PlaceFacts>& places,
                                 const RedisClusterStatus& status) {
  std::vector<EndedRun> out;
  for (const NodeSummary& node : status.nodes) {
    const auto place = std::ranges::find(places, node.instance, &PlaceFacts::id);
    if (place == places.end()) continue;
    if (auto ended = end_of(state, *place, node)) out.push_back(std::move(*ended));
  }
  return out;
}

}  // namespace guccho::ops::local
