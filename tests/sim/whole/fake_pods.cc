// The fake world with pods: a pod keeps its revision and machine through restarts of its container, and a scheduler
// places the next one.
#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "tests/sim/whole/fake_world.h"

namespace guccho::ops {

// As the pods' rules have it: apart from its shard first, by machine before zone, then on the emptiest machine. The
// shard's pods ignore a successor, and that ignores the member that it replaces.
std::string FakeWorld::machine_for(InstanceId place) const {
  const Place& own = places_.at(place);
  const Replacement* replacement = replacement_in(resource_.status.replacements, place.shard);
  const bool follows_successor =
      replacement != nullptr && replacement->place == place && replacement->why == Replacement::Why::kPlacement;
  const auto load = [&](const std::string& machine) {
    int of_shard = 0;
    int in_zone = 0;
    int attraction = 0;
    int all = 0;
    for (const auto& [id, other] : places_) {
      const Instance& pod = other.instance;
      if (pod.absent || id == place || (own.instance.is_successor && id == own.replaced)) continue;
      const bool repels = id.shard == place.shard && !pod.is_successor;
      in_zone += repels && pods->zones.contains(machine) && pod.zone == pods->zones.at(machine) ? 1 : 0;
      if (pod.host_name != machine) continue;
      of_shard += repels ? 1 : 0;
      attraction += id.shard == place.shard && pod.is_successor && follows_successor ? 1 : 0;
      ++all;
    }
    return std::tuple(of_shard, in_zone, -attraction, all);
  };
  const auto best = std::ranges::min_element(pods->machines, {}, load);
  if (best == pods->machines.end()) return "";
  return templates_.at(own.made_as).spec.placement.required && std::get<0>(load(*best)) != 0 ? "" : *best;
}

bool FakeWorld::schedule(Place& place) {
  Instance& instance = place.instance;
  if (instance.absent) {
    const uint64_t memory_limit = memory_limit_of(templates_.at(place.revision));
    if (pods->refused.contains(place.revision) || !fits_quota(place, memory_limit)) return false;
    place.memory_limit = memory_limit;
    place.resize_began.reset();
    place.resize_refusal.clear();
    instance.absent = instance.crash_loop = instance.restart_asked = instance.replacement_asked = false;
    instance.stranded_since.reset();
    place.made_as = instance.revision = place.revision;
    instance.incarnation = Incarnation{fmt::format("pending-{}/0", ++starts_)};
    instance.life = Pending{"Unschedulable"};
    instance.host_name.clear();
    move_ports(instance.id);
  }
  if (!instance.host_name.empty()) return true;
  if (!bind_claim(place)) return false;
  const auto bound = bound_to_.find(instance.id);
  const std::string machine = bound == bound_to_.end() ? machine_for(instance.id) : bound->second;
  if (pods->unschedulable.contains(place.made_as) || !pods->machines.contains(machine)) {
    if (bound != bound_to_.end() && !instance.stranded_since) instance.stranded_since = now();
    return false;
  }
  instance.host_name = machine;
  instance.stranded_since.reset();
  if (pods->zones.contains(machine)) instance.zone = pods->zones.at(machine);
  if (pods->local_volumes && instance.keeps_files) bound_to_[instance.id] = machine;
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
    erase_claim(place.instance.id);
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

Answer FakeWorld::start_successor(const RedisCluster& cluster, InstanceId id, InstanceId replaced, const CallContext&) {
  return perform("start_successor " + id.str(), [&] {
    if (has_place(id)) return Answer::accepted();
    if (size_of(id.shard) != id.ordinal) return Answer::conflict("the shard has another size");
    claims_.try_emplace(
        id, replaces_volumes(cluster.status) ? cluster.spec.persistence.storage : claim_templates_[id.shard]);
    add_place(cluster.key, id, places_.lower_bound({id.shard, 0})->second.revision);
    Place& place = places_.at(id);
    place.instance.is_successor = true;
    place.instance.keeps_files = pods->claims || !claims_.at(id).size.empty();
    place.replaced = replaced;
    ++changes_;
    return Answer::accepted();
  });
}

}  // namespace guccho::ops
