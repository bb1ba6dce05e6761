// An administrator forms these clusters by hand.
#include "tests/sim/keyed/identities.h"

#include <fmt/core.h>

#include <algorithm>

namespace guccho::sim {
namespace {

using namespace std::chrono_literals;
namespace request = cluster::request;
using Nodes = std::vector<KeyedNode*>;

constexpr uint16_t kPort = 6379;
constexpr uint16_t kBusPort = 16379;

KeyedNode& start_node(KeyedCluster& cluster, NodeSettings settings, Volume volume = {}) {
  KeyedNode& node = cluster.add_node();
  node.change_address(cluster.new_address());
  node.mount(std::move(volume));
  settings.cluster.announce = {.ip = node.ip(), .tcp_port = kPort, .bus_port = kBusPort};
  node.start(settings);
  return node;
}

void meet(KeyedNode& node, const KeyedNode& other) {
  node.request(request::Meet{other.ip(), kPort, kBusPort, {}}, nullptr);
}

// Returns the primaries, and then one replica for each.
Nodes form(KeyedCluster& cluster) {
  const size_t primaries = 2 + cluster.rng.below(2);
  const Persistence persistence = cluster.rng.below(2) == 0 ? Persistence::kAlways : Persistence::kEverySecond;
  Nodes nodes;
  while (nodes.size() < 2 * primaries) nodes.push_back(&start_node(cluster, {.persistence = persistence}));
  cluster.run_for(300ms);
  for (size_t i = 0; i < primaries; ++i) {
    nodes[i]->request(request::SetConfigEpoch{ConfigEpoch(i + 1)}, nullptr);
    nodes[i]->request(request::AddSlots{SlotSet::where([&](Slot s) { return s.value * primaries / kSlotCount == i; })},
                      nullptr);
  }
  for (size_t i = 1; i < nodes.size(); ++i) meet(*nodes[i], *nodes[0]);
  cluster.run_for(3s);
  for (size_t i = 0; i < primaries; ++i) nodes[primaries + i]->request(request::Replicate{nodes[i]->id()}, nullptr);
  cluster.run_for(4s);
  const auto is_ready = [](const KeyedNode* node) {
    return node->view()->cluster_ok &&
           (node->view()->self().slot_count > 0 || node->link.state() == ReplicaLink::State::kOnline);
  };
  if (!std::ranges::all_of(nodes, is_ready)) cluster.broken("cluster_forms", "a node neither serves nor replicates");
  return nodes;
}

void expect_all_served(KeyedCluster& cluster, const char* invariant) {
  cluster.write_every(0ms);
  const KeySet missing = cluster.ledger.acknowledged() - cluster.served_keys();
  if (!missing.empty()) cluster.broken(invariant, fmt::format("{} acknowledged keys are not served", missing.size()));
}

void start_a_copy(KeyedCluster& cluster) {
  const Nodes nodes = form(cluster);
  const KeyedNode& original = *nodes[cluster.rng.below(nodes.size())];
  const Volume volume = original.snapshot_of_volume();
  cluster.run_for(cluster.up_to(2s));
  cluster.on_view = [&](int node, const cluster::View* old) {
    const cluster::View& view = *cluster.process(node).view();
    if (node >= std::ssize(nodes)) {
      if (view.cluster_ok && view.self().is_primary()) cluster.broken("original_undisturbed", "the copy serves");
    } else if (view.self().primary_id != old->self().primary_id || view.find(original.id())->ip != original.ip()) {
      cluster.broken("original_undisturbed", fmt::format("n{} takes the copy for n{}", node, original.index()));
    }
  };
  KeyedNode& copy = start_node(cluster, original.settings(), volume);
  cluster.run_for(3s + cluster.up_to(15s));
  copy.stop(false);
  cluster.run_for(3s);
  cluster.on_view = nullptr;
  expect_all_served(cluster, "original_undisturbed");
}

// The replica is down, so only the other shards' nodes see the copy's writes.
void replace_a_frozen_primary_for_a_while(KeyedCluster& cluster) {
  const Nodes nodes = form(cluster);
  KeyedNode& original = *nodes.front();
  nodes[nodes.size() / 2]->stop(false);
  cluster.run_for(3s);
  original.freeze();
  KeyedNode& copy = start_node(cluster, original.settings(), original.snapshot_of_volume());
  cluster.run_for(15s);
  const bool has_written = !(copy.data().keys() - original.data().keys()).empty();
  copy.stop(false);
  original.thaw();
  cluster.run_for(5s);
  if (has_written == (original.view()->loss.kind != cluster::DataLoss::Kind::kNone)) return;
  cluster.broken(has_written ? "loss_is_reported" : "no_false_alarm", "the original has returned after its copy");
}

void move_a_volume(KeyedCluster& cluster) {
  const Nodes nodes = form(cluster);
  KeyedNode& original = *nodes[cluster.rng.below(nodes.size())];
  cluster.write_every(0ms);
  cluster.run_for(200ms);
  original.stop(cluster.rng.below(2) == 0);
  cluster.run_for(cluster.up_to(1s));
  KeyedNode& moved = start_node(cluster, original.settings(), original.snapshot_of_volume());
  cluster.run_for(15s);
  for (const KeyedNode* node : cluster.nodes()) {
    if (node->alive() && (node->view()->find(moved.id())->ip != moved.ip() || !node->view()->cluster_ok)) {
      cluster.broken("moved_node_returns", fmt::format("n{} has not taken n{}", node->index(), moved.index()));
    }
  }
  expect_all_served(cluster, "moved_node_returns");
}

void meet_another_cluster(KeyedCluster& cluster) {
  const Nodes first = form(cluster);
  const Nodes second = form(cluster);
  meet(*first[cluster.rng.below(first.size())], *second[cluster.rng.below(second.size())]);
  cluster.run_for(8s);
  expect_all_served(cluster, "clusters_stay_apart");
}

}  // namespace

void play_identities(KeyedCluster& cluster, uint64_t seed) {
  constexpr void (*kExecutions[])(KeyedCluster&) = {start_a_copy, move_a_volume, meet_another_cluster,
                                                    replace_a_frozen_primary_for_a_while};
  cluster.write_every(50ms);
  kExecutions[seed % std::size(kExecutions)](cluster);
}

}  // namespace guccho::sim
