// One function for each kind of fault.
#include "tests/sim/whole/mishaps.h"

#include <algorithm>
#include <utility>

namespace guccho::ops {
namespace {

using namespace std::chrono_literals;

constexpr Millis kLongestFault = 4s;

bool has_lost_all_peers(const sim::KeyedNode& node) {
  const cluster::View* view = node.view();
  return view != nullptr && view->cluster_ok && std::ranges::all_of(view->nodes, [view](const auto& peer) {
           return peer.id == view->self().id || !peer.link_up;
         });
}

}  // namespace

std::span<const Mishaps::Kind> Mishaps::all_kinds() {
  static constexpr Kind kKinds[] = {
      {.name = "kill", .strike = &Mishaps::kill},
      {.name = "machine", .strike = &Mishaps::fail_machine},
      {.name = "power-cut", .strike = &Mishaps::cut_all_power},
      {.name = "freeze", .strike = &Mishaps::freeze},
      {.name = "partition", .strike = &Mishaps::isolate},
      {.name = "lost-volume", .strike = &Mishaps::lose_volume},
      {.name = "old-volume", .strike = &Mishaps::return_old_volume, .needs_files = true, .needs_peers = true},
      {.name = "copied-volume", .strike = &Mishaps::start_copied_volume, .is_harmless = true, .needs_peers = true},
      {.name = "deleted-pod", .strike = &Mishaps::delete_pod},
      {.name = "operator", .strike = &Mishaps::kill_operator, .is_harmless = true},
      {.name = "taken-back", .strike = &Mishaps::take_change_back, .is_harmless = true},
      {.name = "quota", .strike = &Mishaps::limit_quota, .is_harmless = true, .is_only_by_name = true},
      {.name = "never-starts", .strike = &Mishaps::misspell_image, .is_harmless = true, .is_only_by_name = true},
      {.name = "missing-class", .strike = &Mishaps::misspell_class, .is_harmless = true, .is_only_by_name = true},
      {.name = "taken-slots", .strike = &Mishaps::take_slots, .is_mistake = true},
      {.name = "moved-back", .strike = &Mishaps::take_slots_and_move_back, .is_mistake = true},
      {.name = "kill-in-load", .strike = &Mishaps::take_slots_and_kill_in_load, .is_mistake = true},
      {.name = "kill-in-set-aside", .strike = &Mishaps::take_slots_and_kill_in_set_aside, .is_mistake = true},
      {.name = "behind-move", .strike = &Mishaps::return_volume_behind_move, .needs_files = true, .is_mistake = true},
  };
  return kKinds;
}

void Mishaps::take_snapshots() {
  for (const SimNode* node : cluster_.world.nodes().all()) snapshots_[node->place] = node->process.snapshot_of_volume();
}

void Mishaps::strike(const Kind& kind, InstanceId victim) {
  nodes_.trace_event("FAULT", -1, -1, 0, 0, std::string(kind.name) + " at " + victim.str());
  harmless_strikes_ += kind.is_harmless ? 1 : 0;
  if (kind.is_harmless) return (this->*kind.strike)(victim);
  checker_.note_fault();
  nodes_.as_fault([&] { (this->*kind.strike)(victim); });
}

Millis Mishaps::time_left() const {
  return std::max(std::chrono::ceil<Millis>(end_ - nodes_.now()), 0ms);
}

void Mishaps::end_after(Micros time, std::function<void()> action) {
  end_ = std::max(end_, nodes_.now() + time);
  nodes_.after(time, std::move(action));
}

std::vector<InstanceId> Mishaps::places() const {
  std::vector<InstanceId> places;
  for (const SimNode* node : cluster_.world.nodes().all()) places.push_back(node->place);
  return places;
}

void Mishaps::keep_down(InstanceId place, Millis time) {
  FakeWorld& world = cluster_.world;
  world.hold_down(place, true);
  world.faults.unknown.insert(place);
  end_after(time, [&world, place] {
    world.faults.unknown.erase(place);
    if (world.has_place(place)) world.hold_down(place, false);
  });
}

void Mishaps::kill(InstanceId victim) {
  if (cluster_.world.nodes().find(victim) != nullptr) cluster_.world.kill(victim);
}

void Mishaps::fail_machine(InstanceId victim) {
  if (cluster_.world.nodes().find(victim) == nullptr) return;
  cluster_.world.cut_power(victim);
  keep_down(victim, std::chrono::ceil<Millis>(nodes_.up_to(kLongestFault)));
}

// The machines return within half a node timeout of each other.
void Mishaps::cut_all_power(InstanceId /*victim*/) {
  for (const InstanceId place : places()) {
    cluster_.world.cut_power(place);
    keep_down(place, std::chrono::ceil<Millis>(nodes_.up_to(nodes_.node_timeout() / 2)));
  }
  cluster_.kill_operator(std::chrono::ceil<Millis>(nodes_.up_to(kLongestFault)));
}

void Mishaps::freeze(InstanceId victim) {
  SimNode* node = cluster_.world.nodes().find(victim);
  if (node == nullptr) return;
  node->process.freeze();
  end_after(nodes_.up_to(kLongestFault), [node] { node->process.thaw(); });
}

void Mishaps::isolate(InstanceId victim) {
  const SimNode* node = cluster_.world.nodes().find(victim);
  if (node == nullptr) return;
  const auto cut = [this, index = node->process.index()](bool is_cut) {
    for (int other = 0; other < sim::KeyedCluster::kMostNodes; ++other) {
      nodes_.network.cut(index, other, is_cut);
      nodes_.network.cut(other, index, is_cut);
    }
  };
  cut(true);
  end_after(nodes_.up_to(kLongestFault), [this, cut] {
    cut(false);
    nodes_.transport.heal();
  });
}

void Mishaps::lose_volume(InstanceId victim) {
  if (cluster_.world.nodes().find(victim) != nullptr) cluster_.world.lose_storage(victim);
}

// The person follows the manual, and removes the in-sync file.
void Mishaps::return_old_volume(InstanceId victim) {
  const SimNode* node = cluster_.world.nodes().find(victim);
  if (node == nullptr || !snapshots_.contains(victim)) return;
  sim::Volume snapshot = snapshots_.at(victim);
  if (!snapshot.state.nodes_conf.contains(node->id().view())) return;
  snapshot.kept_boot = 0;
  checker_.note_rollback(node->process.data().keys() - (snapshot.data ? snapshot.data->copy.keys() : sim::KeySet()));
  if (nodes_.rng.below(2) == 0) cut_all_power(victim);
  cluster_.world.restore_volume(victim, snapshot);
}

void Mishaps::start_copied_volume(InstanceId victim) {
  const SimNode* node = cluster_.world.nodes().find(victim);
  if (node == nullptr) return;
  checker_.note_twin();
  // The peers cannot tell which of two starting processes is the original, so each may serve for a moment.
  const bool both_start = !node->process.is_loaded();
  if (both_start) checker_.note_fault();
  sim::KeyedNode& copy = nodes_.add_node();
  copy.change_address(nodes_.new_address());
  copy.mount(node->process.snapshot_of_volume());
  sim::NodeSettings settings = node->process.settings();
  settings.cluster.announce.ip = copy.ip();
  copy.start(settings);
  end_after(nodes_.up_to(kLongestFault), [this, &copy, both_start, began = nodes_.now()] {
    const auto remove = [&copy] {
      copy.stop(false);
      copy.mount({});
    };
    // A copy that has reached no peer cannot know of the original, so its removal deletes the writes that it took.
    if (both_start || has_lost_all_peers(copy)) {
      const sim::KeySet keys = copy.data().keys();
      nodes_.as_fault(remove);
      return checker_.note_rollback(keys & nodes_.ledger.destroyed());
    }
    // The operator has had the original's ID forgotten, so the copy's last writes have reached nobody.
    if (copy.view() != nullptr && nodes_.is_forgotten(copy.id())) {
      sim::KeySet only_here = copy.data().keys();
      for (const auto& [shard, keys] : nodes_.holdings().anywhere) only_here -= keys;
      nodes_.ledger.note_destroyed(only_here);
    }
    // The peers may have taken the copy while the original had a fault.
    nodes_.as_stop(began, remove);
  });
}

void Mishaps::delete_pod(InstanceId victim) {
  if (cluster_.world.nodes().find(victim) != nullptr) cluster_.world.delete_pod(victim);
}

void Mishaps::kill_operator(InstanceId /*victim*/) {
  const auto pause = std::chrono::ceil<Millis>(nodes_.up_to(kLongestFault));
  cluster_.kill_operator(pause);
  end_after(pause, [] {});
}

void Mishaps::take_change_back(InstanceId /*victim*/) {
  cluster_.edit([this](RedisClusterSpec& spec) { spec = former_spec_; });
  if (last_change_->revert != nullptr) last_change_->revert(cluster_);
}

// The quota has room for one larger pod. Clients fill the memory, and then a person deletes each primary's pod.
void Mishaps::limit_quota(InstanceId /*victim*/) {
  FakeWorld& world = cluster_.world;
  if (!world.pods) return;
  uint64_t used = 0;
  for (const SimNode* node : world.nodes().all()) used += node->process.settings().memory_limit;
  world.pods->memory_quota = used + memory_limit_of(world.resource()) / 2;
  end_after(10s, [this] {
    for (uint64_t keys = 0; keys * nodes_.bytes_per_key < memory_limit_of(cluster_.world.resource()); keys += 50) {
      nodes_.write_at_each_primary(50);
    }
  });
  end_after(15s, [this] {
    for (const SimNode* node : cluster_.world.nodes().all()) {
      if (!node->slots().empty()) cluster_.world.delete_pod(node->place);
    }
  });
  end_after(35s, [&world] { world.pods->memory_quota = 0; });
}

// No claim of the new class gets a volume. A person takes the edit back after a while.
void Mishaps::misspell_class(InstanceId /*victim*/) {
  if (!cluster_.world.pods || cluster_.spec().persistence.storage.size.empty()) return;
  cluster_.world.pods->missing_classes.insert("misspelt");
  const StorageSpec before = cluster_.spec().persistence.storage;
  cluster_.edit([](RedisClusterSpec& spec) { spec.persistence.storage.storage_class = "misspelt"; });
  end_after(15s, [this, before] {
    const auto is_waiting = [](const auto& claim) { return claim.second.storage_class == "misspelt"; };
    if (std::ranges::count_if(cluster_.world.claims(), is_waiting) > 1)
      nodes_.broken("one_canary", "several pods wait for a class that does not exist");
    cluster_.edit([&before](RedisClusterSpec& spec) { spec.persistence.storage = before; });
  });
}

// No pod starts with the new image. A person takes the edit back after a while.
void Mishaps::misspell_image(InstanceId /*victim*/) {
  FakeWorld& world = cluster_.world;
  if (!world.pods) return;
  cluster_.edit([](RedisClusterSpec& spec) { spec.image = "misspelt"; });
  const std::string revision = revision_of(world.resource());
  world.bad_revisions.insert(revision);
  for (Millis time = 0s; time < 15s; time += 100ms) {
    end_after(time, [this, revision] { checker_.check_one_canary(revision); });
  }
  end_after(15s, [this] { cluster_.edit([](RedisClusterSpec& spec) { spec.image.clear(); }); });
}

}  // namespace guccho::ops
