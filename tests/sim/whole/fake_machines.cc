// The fake world's machines: drained, silent, or out of service.
#include <algorithm>

#include "tests/sim/whole/fake_world.h"

namespace guccho::ops {

void FakeWorld::drain_machine(const std::string& machine) {
  ++changes_;
  pods->machines.erase(machine);
  drained_.insert(machine);
}

// A shard's budget lets one of its pods be unready, and never its only one.
void FakeWorld::evict_drained_pods() {
  const auto is_ready = [this](const Place& place) {
    SimNode* node = place.ending == Ending::kNone ? nodes_.find(place.instance.id) : nullptr;
    const std::optional<NodeStatus> status = node != nullptr ? node->status() : std::nullopt;
    return status && status->cluster_ok && (status->role == Role::kReplica ? status->in_sync : !status->slots.empty());
  };
  for (auto& [id, place] : places_) {
    if (place.instance.absent || !drained_.contains(place.instance.host_name) || place.ending != Ending::kNone)
      continue;
    int size = 0;
    int others_ready = 0;
    for (const auto& [other_id, other] : places_) {
      if (other_id.shard != id.shard) continue;
      ++size;
      others_ready += other_id != id && is_ready(other) ? 1 : 0;
    }
    if (others_ready < std::max(1, size - 1)) continue;
    // For a node that reports a loss, the eviction is a second fault: the operator may never read the report.
    SimNode* node = nodes_.find(id);
    if (const auto status = node != nullptr ? node->status() : std::nullopt; status && status->last_loss)
      nodes_.cluster.as_fault([] {});
    terminate(place, Ending::kRestart);
  }
}

void FakeWorld::silence_machine(const std::string& machine) {
  pods->machines.erase(machine);
  silent_since_.try_emplace(machine, now());
  for (auto& [id, place] : places_) {
    if (is_on_silent_machine(place) && nodes_.find(id) != nullptr) cut_power(id);
  }
}

void FakeWorld::lose_machine(const std::string& machine) {
  silence_machine(machine);
  silent_since_.erase(machine);
  drained_.erase(machine);
  for (auto& [id, place] : places_) {
    if (place.instance.absent || place.instance.host_name != machine) continue;
    if (place.instance.keeps_files) bound_to_[id] = machine;
    terminate(place, Ending::kRestart);
  }
}

void FakeWorld::restore_machine(const std::string& machine) {
  ++changes_;
  pods->machines.insert(machine);
  drained_.erase(machine);
  silent_since_.erase(machine);
}

bool FakeWorld::is_on_silent_machine(const Place& place) const {
  return !place.instance.absent && silent_since_.contains(place.instance.host_name);
}

bool FakeWorld::is_hidden(InstanceId place) const {
  return faults.unknown.contains(place) || (has_place(place) && is_on_silent_machine(places_.at(place)));
}

void FakeWorld::add_machines(World& world) const {
  for (const std::string& machine : pods->machines)
    world.open_machines[machine] = pods->zones.contains(machine) ? pods->zones.at(machine) : "";
  for (Instance& instance : world.instances) {
    const Place& place = places_.at(instance.id);
    if (is_on_silent_machine(place)) {
      instance.stranded_since = silent_since_.at(instance.host_name);
      instance.end_is_ordered = place.ending != Ending::kNone;
    }
    instance.evicting |= !instance.absent && drained_.contains(instance.host_name);
    const auto bound = bound_to_.find(instance.id);
    instance.machine_may_return =
        bound != bound_to_.end() && (drained_.contains(bound->second) || silent_since_.contains(bound->second));
  }
}

}  // namespace guccho::ops
