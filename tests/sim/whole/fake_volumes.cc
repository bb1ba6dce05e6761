// The fake world's claims: their classes, their replacement, and the hibernation that leaves only them.
#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "operator/model/render.h"
#include "tests/sim/whole/fake_world.h"

namespace guccho::ops {
namespace {

bool is_unlike(const StorageSpec& made, const StorageSpec& wanted) {
  return !wanted.size.empty() && (made.size.empty() || made.storage_class != wanted.storage_class ||
                                  quantity_millis(made.size) > quantity_millis(wanted.size));
}

}  // namespace

void FakeWorld::add_volumes(World& world, const RedisCluster& cluster) const {
  const StorageSpec& wanted = cluster.spec.persistence.storage;
  for (const auto& [shard, made] : claim_templates_) {
    if (world.revisions.contains(shard) && is_unlike(made, wanted)) world.outdated_claim_templates.insert(shard);
  }
  for (Instance& instance : world.instances) {
    if (instance.absent || !claims_.contains(instance.id)) continue;
    instance.has_outdated_volume = is_unlike(claims_.at(instance.id), wanted);
    instance.storage.size = static_cast<uint64_t>(quantity_millis(claims_.at(instance.id).size) / 1000);
  }
}

// As the real backend does, it waits until one claim of the new kind is bound, and replaces those that never were.
Answer FakeWorld::keep_claim_templates(const RedisCluster& cluster) {
  const StorageSpec& wanted = cluster.spec.persistence.storage;
  if (!replaces_volumes(cluster.status) || cluster.status.hibernation) return Answer::accepted();
  const bool works = !pods->missing_classes.contains(wanted.storage_class) &&
                     std::ranges::any_of(claims_, [&](const auto& claim) { return !is_unlike(claim.second, wanted); });
  for (auto& [shard, made] : claim_templates_) {
    if (!works || !is_unlike(made, wanted)) continue;
    return perform(fmt::format("replace_template {}", shard), [&, &replaced = made] {
      replaced = wanted;
      std::erase_if(claims_,
                    [this](const auto& claim) { return pods->missing_classes.contains(claim.second.storage_class); });
      return Answer::accepted();
    });
  }
  return Answer::accepted();
}

bool FakeWorld::bind_claim(Place& place) {
  const InstanceId id = place.instance.id;
  const StorageSpec& claim = claims_.try_emplace(id, claim_templates_[id.shard]).first->second;
  place.instance.keeps_files = pods->claims || !claim.size.empty();
  if (place.instance.keeps_files && foreign_claims.contains(id))
    nodes_.cluster.broken("own_volumes", id.str() + " mounts the claim of an earlier cluster");
  return !pods->missing_classes.contains(claim.storage_class);
}

void FakeWorld::erase_claim(InstanceId place) {
  claims_.erase(place);
  bound_to_.erase(place);
}

void FakeWorld::give_storage_up(InstanceId place) {
  if (nodes_.find(place) != nullptr) return;
  ++changes_;
  forget_volume(place);
  std::erase_if(left_, [&](const StorageInfo& storage) { return storage.place == place; });
  if (!has_place(place)) return erase_claim(place);
  places_.at(place).claim_deleted_at = nodes_.cluster.now();
  terminate(places_.at(place), Ending::kRestart);
}

// A fault may strike the successor between the operator's look and its act, so this asks only for a pod with a machine.
void FakeWorld::check_release(InstanceId place) {
  const auto successor = places_.find({place.shard, resource_.spec.shard_size()});
  const bool is_spec_changing = resource_.status.observed_generation != resource_.generation;
  if (place.ordinal < resource_.spec.shard_size() && !is_spec_changing &&
      (successor == places_.end() || successor->second.instance.host_name.empty()))
    nodes_.cluster.broken("successor_first", place.str() + " is released before a successor runs");
  if (is_on_silent_machine(places_.at(place)))
    nodes_.cluster.broken("successor_first", place.str() + " is released without proof of its end");
}

Answer FakeWorld::replace_volume(const RedisCluster& /*cluster*/, InstanceId id, const Incarnation& incarnation,
                                 const std::string& /*volume*/, const CallContext& /*call*/) {
  return perform("replace_volume " + id.str(), [&] {
    const auto found = places_.find(id);
    if (found == places_.end() || found->second.instance.incarnation != incarnation)
      return Answer::conflict("another incarnation runs");
    check_release(id);
    found->second.claim_deleted_at = nodes_.cluster.now();
    terminate(found->second, Ending::kRestart);
    return Answer::accepted();
  });
}

Answer FakeWorld::hibernate(const ObjectKey& /*cluster*/, int shard, const CallContext& /*call*/) {
  return perform(fmt::format("hibernate {}", shard), [&] {
    if (size_of(shard) == 0 || hibernated_.contains(shard)) return Answer::accepted();
    hibernated_[shard] = {size_of(shard), places_.lower_bound({shard, 0})->second.revision};
    scale_by_hand(shard, 0);
    return Answer::accepted();
  });
}

Answer FakeWorld::wake(const ObjectKey& cluster, int shard, const CallContext& /*call*/) {
  return perform(fmt::format("wake {}", shard), [&] {
    const auto woken = hibernated_.extract(shard);
    if (!woken) return Answer::accepted();
    for (auto& [id, place] : places_) {
      if (id.shard == shard && place.ending == Ending::kRemoval) place.ending = Ending::kRestart;
    }
    add_places(cluster, shard, woken.mapped().first, woken.mapped().second);
    return Answer::accepted();
  });
}

}  // namespace guccho::ops
