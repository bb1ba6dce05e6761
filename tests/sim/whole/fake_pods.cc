// The fake world with pods: a pod keeps its revision and machine through restarts of its container, and a scheduler
// places the next one.
#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "tests/sim/whole/fake_world.h"

namespace guccho::ops {

// As the pods' soft rules have it: apart from its shard first, then on the emptiest machine.
std::string FakeWorld::machine_for(InstanceId place) const {
  if (const auto steered = steered_.find(place.shard); steered != steered_.end()) return steered->second;
  const auto load = [&](const std::string& machine) {
    int of_shard = 0;
    int all = 0;
    for (const auto& [id, other] : places_) {
      if (other.instance.absent || other.instance.host_name != machine || id == place) continue;
      of_shard += id.shard == place.shard ? 1 : 0;
      ++all;
    }
    return std::tuple(of_shard, all);
  };
  const auto best = std::ranges::min_element(pods->machines, {}, load);
  return best == pods->machines.end() ? "" : *best;
}

bool FakeWorld::schedule(Place& place) {
  Instance& instance = place.instance;
  if (instance.absent) {
    const uint64_t memory_limit = memory_limit_of(templates_.at(place.revision));
    if (pods->refused.contains(place.revision) || !fits_quota(place, memory_limit)) return false;
    place.memory_limit = memory_limit;
    place.resize_began.reset();
    place.resize_refusal.clear();
    instance.absent = instance.crash_loop = instance.restart_asked = false;
    place.made_as = instance.revision = place.revision;
    instance.incarnation = Incarnation{fmt::format("pending-{}/0", ++starts_)};
    instance.life = Pending{"Unschedulable"};
    instance.host_name.clear();
    move_ports(instance.id);
  }
  if (!instance.host_name.empty()) return true;
  if (!bind_claim(place)) return false;
  const std::string machine = place.bound_to.empty() ? machine_for(instance.id) : place.bound_to;
  if (pods->unschedulable.contains(place.made_as) || !pods->machines.contains(machine)) return false;
  instance.host_name = machine;
  return true;
}

void FakeWorld::end_pod(Place& place) {
  const bool never_ran = std::holds_alternative<Pending>(place.instance.life);
  end(place, "deleted");
  if (never_ran) place.instance.life = Pending{"its pod is not there yet"};
  place.instance.absent = true;
  if (const auto decided = std::exchange(place.claim_deleted_at, {}); decided || !place.instance.keeps_files) {
    // Kubernetes cannot take a claim's deletion back, whatever has happened since.
    const auto forget = [&] { forget_volume(place.instance.id); };
    decided ? nodes_.cluster.as_stop(*decided, forget) : forget();
    claims_.erase(place.instance.id);
    place.bound_to.clear();
  }
}

void FakeWorld::delete_pod(InstanceId place) {
  terminate(places_.at(place), Ending::kRestart);
}

void FakeWorld::scale_by_hand(int shard, int size) {
  for (auto& [id, place] : places_) {
    if (id.shard == shard && id.ordinal >= size) terminate(place, Ending::kRemoval);
  }
  const auto first = places_.find({shard, 0});
  if (first == places_.end() || size <= size_of(shard)) return;
  const std::string revision = first->second.revision;
  (void)ensure_shard(resource_, shard, size, revision, {});  // a lost call is a person who did nothing
}

void FakeWorld::restart_by_hand(int shard) {
  for (auto& [id, place] : places_) {
    if (id.shard == shard) place.instance.restart_asked = true;
  }
}

void FakeWorld::lose_machine(const std::string& machine) {
  pods->machines.erase(machine);
  for (auto& [id, place] : places_) {
    if (place.instance.absent || place.instance.host_name != machine) continue;
    if (SimNode* node = nodes_.find(id)) node->process.cut_power();
    end_pod(place);
    if (pods->claims) place.bound_to = machine;
  }
}

}  // namespace guccho::ops
