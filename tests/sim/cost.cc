// Counts the bytes that each node would send, with messages shortened as on a real link.
#include "tests/sim/cost.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "node/bus/delta.h"
#include "tests/sim/convergence.h"

namespace guccho::sim {
namespace {

// The last changes of a new cluster may cause a sweep.
constexpr Millis kSettling{10'000};
// Longer than the pause between two sweeps of 1,000 nodes, so that repeated sweeps count.
constexpr std::chrono::seconds kMeasured{22};
// The headers of IP and TCP for the message, and for an acknowledgement without data.
constexpr uint64_t kPacketBytes = 2 * uint64_t{52};
// In bytes a second. A voter hears every node.
constexpr uint64_t kBudget = 20'000;
constexpr uint64_t kVotersBudgetForEachNode = 500;

struct Traffic {
  uint64_t bytes = 0;
  uint64_t messages = 0;
};

constexpr Millis kLongestRecovery{30'000};

std::string shards_down(const World& world) {
  int serving = 0;
  for (int i = 0; i < world.size(); ++i) serving += world.process(i).data.serves() ? 1 : 0;
  return serving == world.shape().primaries ? "" : fmt::format("only {} shards serve", serving);
}

}  // namespace

bool check_idle_cost(World& world) {
  world.set_writes(true);
  const std::string reason = world.wait(Millis(60'000), [&world]() -> std::string {
    const bus::VoterList& list = world.process(0).view()->electorate.voters;
    return !list.chosen || list.joint ? "no voters are chosen" : several_electorates(world);
  });
  if (!reason.empty()) world.broken("cluster_forms", reason);
  std::map<std::pair<int, uint64_t>, bus::Delta> links;
  std::vector<Traffic> sent(static_cast<size_t>(world.size()));
  world.on_send = [&](int from, cluster::LinkId link, const bus::Message& message) {
    sent[static_cast<size_t>(from)].bytes += links[{from, link.value}].shorten(message).size() + kPacketBytes;
    ++sent[static_cast<size_t>(from)].messages;
  };
  // A link that is first used after this counts its first heartbeat in full, which errs on the safe side.
  world.run_for(kSettling);
  std::ranges::fill(sent, Traffic());
  world.run_for(kMeasured);
  world.on_send = nullptr;
  for (const bool voters : {false, true}) {
    Traffic most;
    for (int i = 0; i < world.size(); ++i) {
      const Traffic& own = sent[static_cast<size_t>(i)];
      if (world.process(i).view()->electorate.is_voter == voters && own.bytes > most.bytes) most = own;
    }
    const uint64_t rate = most.bytes / kMeasured.count();
    const std::string text =
        fmt::format("of {} nodes, the busiest {} sends {} bytes in {} messages a second", world.size(),
                    voters ? "voter" : "other one", rate, most.messages / kMeasured.count());
    fmt::print("{}\n", text);
    if (rate > kBudget + (voters ? kVotersBudgetForEachNode * sent.size() : 0)) world.broken("bus_is_flat", text);
  }
  return world.ok();
}

bool check_zone_loss(World& world) {
  if (world.shape().replicas == 0) return true;
  std::vector<uint64_t> messages(static_cast<size_t>(world.size()));
  std::set<std::pair<NodeId, uint64_t>> candidacies;
  std::vector<Instant> asked;
  world.on_send = [&](int from, cluster::LinkId, const bus::Message& message) {
    ++messages[static_cast<size_t>(from)];
    const bus::Header& header = message.header;
    if (header.type != bus::MessageType::kFailoverAuthRequest) return;
    if (candidacies.emplace(header.sender, header.current_epoch.value).second) asked.push_back(world.now());
  };
  int lost = 0;
  for (int i = 0; i < world.size(); ++i) {
    if (world.shape().zone_of(i) != 0) continue;
    lost += world.process(i).view()->self().is_primary() ? 1 : 0;
    world.process(i).stop(true);
  }
  const Instant began = world.now();
  const std::string reason = world.wait(kLongestRecovery, [&world] { return shards_down(world); });
  world.on_send = nullptr;
  if (!reason.empty()) world.broken("zone_is_replaced", reason);
  if (!world.ok()) return false;
  fmt::print("a zone with {} primaries falls silent: all slots serve after {} ms; the busiest node sends {} messages\n",
             lost, std::chrono::ceil<Millis>(world.now() - began).count(), std::ranges::max(messages));
  if (asked.empty()) return true;
  const auto after = [began](Instant at) { return std::chrono::ceil<Millis>(at - began).count(); };
  fmt::print("of {} elections, the first begins after {} ms, the middle one after {} and the last after {}\n",
             asked.size(), after(asked.front()), after(asked[asked.size() / 2]), after(asked.back()));
  return true;
}

}  // namespace guccho::sim
