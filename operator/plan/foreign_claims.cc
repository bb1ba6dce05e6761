// The backend says which claims are foreign (World::foreign_claims).
#include "operator/plan/foreign_claims.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

namespace guccho::ops {
namespace {

// A condition's message has a limit.
constexpr size_t kMostNamedClaims = 20;

std::vector<InstanceId> places_made_by(const Picture& picture, const Step& step) {
  if (const auto* start = std::get_if<StartSuccessor>(&step)) return {start->place};
  std::vector<InstanceId> places;
  const auto* ensure = std::get_if<EnsureShard>(&step);
  for (int ordinal = 0; ensure != nullptr && ordinal < ensure->size; ++ordinal) {
    if (picture.observed.world.find({ensure->shard, ordinal}) == nullptr) places.push_back({ensure->shard, ordinal});
  }
  return places;
}

std::string names_of_claims(const Picture& picture, const std::set<InstanceId>& places) {
  const auto name = [&](InstanceId place) { return "data-" + picture.words.place(place); };
  return fmt::format("{}", fmt::join(places | std::views::take(kMostNamedClaims) | std::views::transform(name), " "));
}

}  // namespace

bool is_claim_in_the_way(const Picture& picture, InstanceId place, Draft& draft) {
  if (is_starting(picture.memory) || !picture.observed.world.foreign_claims.contains(place)) return false;
  draft.foreign_claims.insert(place);
  return true;
}

void keep_foreign_claims_unused(const Picture& picture, Draft& draft) {
  const World& world = picture.observed.world;
  if (world.foreign_claims.empty()) return;
  const auto is_in_the_way = [&](InstanceId place) { return is_claim_in_the_way(picture, place, draft); };
  std::erase_if(draft.steps, [&](const Step& step) {
    return std::ranges::count_if(places_made_by(picture, step), is_in_the_way) != 0;
  });
  // Somebody else has made these pods, as by scaling a StatefulSet.
  for (const Instance& instance : world.instances) {
    if (instance.keeps_files) is_in_the_way(instance.id);
  }
}

std::optional<Hold> claims_in_the_way(const Picture& picture, const Draft& draft) {
  if (draft.foreign_claims.empty()) return std::nullopt;
  const RedisCluster& cluster = picture.desired;
  return Hold{"EarlierCluster",
              fmt::format("these PVCs may have the keys of an earlier cluster, so the operator starts no node on them: "
                          "{1}. If nothing needs their keys: kubectl -n {0} delete pvc {1}. To keep the keys, first "
                          "clone each PVC under another name. If you have made them for this cluster: kubectl -n {0} "
                          "annotate --overwrite pvc {1} guccho.io/owner={2}",
                          cluster.key.namespace_name, names_of_claims(picture, draft.foreign_claims), cluster.uid)};
}

std::optional<News> start_from_retained_claims(const Picture& picture, const Draft& draft) {
  const std::set<InstanceId>& foreign = picture.observed.world.foreign_claims;
  if (foreign.empty()) return std::nullopt;
  std::set<InstanceId> retained;
  for (const Step& step : draft.steps) {
    for (const InstanceId place : places_made_by(picture, step)) {
      if (foreign.contains(place)) retained.insert(place);
    }
  }
  if (retained.empty()) return std::nullopt;
  return News{.reason = "RetainedVolumes",
              .message = "the cluster starts with the keys that an earlier one has left in these PVCs: " +
                         names_of_claims(picture, retained)};
}

}  // namespace guccho::ops
