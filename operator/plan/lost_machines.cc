// A machine that is not ready may still run its pods, so only a person can say that they have ended.
#include "operator/plan/lost_machines.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "operator/plan/death.h"

namespace guccho::ops {
namespace {

// The message names at most this many pods.
constexpr size_t kMostNamedPods = 10;

// Pairs of a place and its machine, ascending.
std::set<std::pair<InstanceId, std::string>> places_on_lost_machines(const Picture& picture) {
  const std::set<std::string>& unready = picture.observed.world.unready_machines;
  std::set<std::pair<InstanceId, std::string>> places;
  for (const Member& member : picture.members) {
    if (member.instance == nullptr || member.instance->absent || member.answers()) continue;
    if (unready.contains(member.instance->host_name)) places.emplace(member.place, member.instance->host_name);
  }
  // If the pod was deleted by force, only the status knows where its node ran.
  for (const NodeSummary& node : picture.memory.nodes) {
    if (!unready.contains(node.machine) || picture.by_id(node.id) != nullptr || death_of(picture, node.id)) continue;
    places.emplace(node.instance, node.machine);
  }
  return places;
}

}  // namespace

std::set<std::string> lost_machines(const Picture& picture, std::optional<int> shard) {
  std::set<std::string> machines;
  for (const auto& [place, machine] : places_on_lost_machines(picture)) {
    if (!shard || place.shard == *shard) machines.insert(machine);
  }
  return machines;
}

std::string out_of_service_command(const std::set<std::string>& machines) {
  return fmt::format("kubectl taint node {} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute",
                     fmt::join(machines, " "));
}

std::optional<Hold> describe_lost_machines(const Picture& picture) {
  const auto places = places_on_lost_machines(picture);
  if (places.empty()) return std::nullopt;
  std::vector<std::string> pods;
  for (const auto& [place, machine] : places | std::views::take(kMostNamedPods))
    pods.push_back(picture.words.place(place));
  if (places.size() > pods.size()) pods.push_back(fmt::format("and {} more", places.size() - pods.size()));
  const std::set<std::string> machines = lost_machines(picture);
  const char* const text =
      machines.size() == 1
          ? "Node {} is not ready, and the operator gets no answer from {} there. Bring the Node back. Its pods may "
            "still run, so the operator gives them up only with proof. If the Node is powered off, say so: {}"
          : "Nodes {} are not ready, and the operator gets no answer from {} there. Bring the Nodes back. Their pods "
            "may still run, so the operator gives them up only with proof. If the Nodes are powered off, say so: {}";
  return Hold{"NodeNotReady", fmt::format(fmt::runtime(text), fmt::join(machines, ", "), fmt::join(pods, ", "),
                                          out_of_service_command(machines))};
}

}  // namespace guccho::ops
