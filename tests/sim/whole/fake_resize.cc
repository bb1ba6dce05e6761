// The fake world's pods grow in place, within a quota for their memory limits.
#include "operator/model/render.h"
#include "tests/sim/whole/fake_world.h"

namespace guccho::ops {

bool FakeWorld::fits_quota(const Place& place, uint64_t memory_limit) const {
  if (!pods || pods->memory_quota == 0) return true;
  uint64_t sum = memory_limit;
  for (const auto& [id, other] : places_) sum += &other == &place || other.instance.absent ? 0 : other.memory_limit;
  return sum <= pods->memory_quota;
}

Resizing FakeWorld::resizing_of(const Place& place, const RedisCluster& cluster) const {
  if (place.instance.absent || place.instance.revision == revision_of(cluster)) return {};
  RedisCluster resized = templates_.at(place.made_as);
  resized.spec.resources = cluster.spec.resources;
  if (revision_of(resized) != revision_of(cluster)) return {};
  const uint64_t wanted = memory_limit_of(cluster);
  if (place.memory_limit == 0 || wanted < place.memory_limit) return {.obstacle = "its memory limit falls"};
  if (!place.resize_refusal.empty() && !fits_quota(place, wanted)) return {.obstacle = place.resize_refusal};
  const bool is_applied = place.resize_began && wanted == place.memory_limit;
  return {is_applied ? Resizing::State::kApplied : Resizing::State::kPossible,
          is_applied ? place.resize_began : std::nullopt,
          {}};
}

Answer FakeWorld::resize(const RedisCluster& cluster, InstanceId id, const Incarnation& incarnation,
                         const CallContext&) {
  return perform("resize " + id.str(), [&] {
    SimNode* node = nodes_.find(id);
    if (node == nullptr || node->incarnation != incarnation) return Answer::conflict("another incarnation runs");
    Place& place = places_.at(id);
    if (!fits_quota(place, memory_limit_of(cluster))) {
      place.resize_refusal = "the quota refuses its resize";
      return Answer::conflict(place.resize_refusal);
    }
    ++changes_;
    place.memory_limit = memory_limit_of(cluster);
    place.resize_began = now();
    place.instance.revision = revision_of(cluster) + "-resizing";
    node->set_memory_limit(place.memory_limit);
    return Answer::accepted();
  });
}

Answer FakeWorld::confirm_resize(const ObjectKey&, InstanceId id, const Incarnation& incarnation,
                                 const std::string& revision, const CallContext&) {
  return perform("confirm resize " + id.str(), [&] {
    if (!has_place(id) || instance(id).incarnation != incarnation) return Answer::conflict("another incarnation runs");
    ++changes_;
    places_.at(id).instance.revision = revision;
    places_.at(id).resize_began.reset();
    return Answer::accepted();
  });
}

}  // namespace guccho::ops
