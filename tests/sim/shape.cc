// The mixture of cluster shapes.
#include "tests/sim/shape.h"

#include <algorithm>
#include <iterator>

#include "tests/sim/default_plots.h"

namespace guccho::sim {
namespace {

struct Weighted {
  Shape shape;
  int weight;
};

// Out of 100. The small electorates (1+2, 2x(1+1), 1+1) have rules of their own and are worth many seeds, and so are
// two clusters that meet: list with list, and a list with one that never had one. One seed in a hundred is a cluster of
// 100 members.
constexpr Weighted kMixture[] = {
    {{3, 1}, 29},   {{1, 2}, 16},   {{2, 1}, 16},   {{1, 1}, 8},    {{3, 2}, 8},  {{5, 2}, 7},  {{7, 0}, 3},
    {{2, 1, 1}, 2}, {{2, 2, 1}, 4}, {{4, 1, 1}, 2}, {{4, 2, 1}, 2}, {{20, 1}, 2}, {{50, 1}, 1},
};

Shape from_mixture(uint64_t seed) {
  auto left = static_cast<int>(seed % 100);
  for (const auto& [shape, weight] : kMixture) {
    if (left < weight) return shape;
    left -= weight;
  }
  return kMixture[0].shape;
}

// Two to seven primaries with up to two replicas, of which up to three begin without slots.
Shape shape_for_moves(const Options& o, uint64_t seed) {
  if (o.plots) return {.primaries = 4, .replicas = 1, .empty = 1};
  constexpr int kReplicas[] = {1, 2, 1, 0, 1};
  constexpr int kMembers[] = {1, 2, 1, 2, 1};
  const int primaries = o.primaries.value_or(2 + static_cast<int>(seed % 6));
  const int empty = static_cast<int>(seed / 30 % static_cast<uint64_t>(std::min(primaries, 4)));
  return {.primaries = primaries, .replicas = o.replicas.value_or((o.acknowledge ? kMembers : kReplicas)[seed % 5]), .empty = empty};
}

// A thousand seeds in a row have one cluster of 120 nodes, three of 60, and some twenty of 24.
Shape shape_for_liveness(const Options& o, uint64_t seed) {
  constexpr Shape kSmall[] = {{3, 1}, {1, 2}, {3, 2}, {2, 1}, {5, 1}, {3, 1}, {4, 1}, {2, 2}, {3, 2}, {7, 1}, {5, 2}};
  Shape shape = seed % 47 == 0 ? Shape{12, 1} : kSmall[seed % std::size(kSmall)];
  if (seed % 250 == 0) shape = {seed % 1000 == 500 ? 60 : 30, 1};
  return {o.primaries.value_or(shape.primaries), o.replicas.value_or(shape.replicas)};
}

}  // namespace

Shape choose_shape(const Options& o, uint64_t seed) {
  if (o.copies) return {3 + static_cast<int>(seed / 28 % 2), 1 + static_cast<int>(seed / 14 % 2)};
  if (o.defaults && o.plots) return DefaultPlots::shape_of(seed);
  if (o.defaults) {
    constexpr Shape kShapes[] = {{1, 0}, {1, 1}, {1, 2}, {2, 0}, {2, 1}, {3, 0}, {3, 1}};
    const Shape shape = kShapes[seed % std::size(kShapes)];
    return {o.primaries.value_or(shape.primaries), o.replicas.value_or(shape.replicas)};
  }
  if (o.liveness) return shape_for_liveness(o, seed);
  if (o.moves) return shape_for_moves(o, seed);
  // 61 is coprime to 100: any hundred seeds in a row hold the whole mixture, spread evenly.
  Shape shape = from_mixture(seed * 61);
  if (o.primaries && o.replicas) return {*o.primaries, *o.replicas, o.apart};
  if (o.nodes) {
    if (o.primaries) return {*o.primaries, std::max(0, *o.nodes / *o.primaries - 1)};
    const int replicas = o.replicas.value_or(*o.nodes > 1 ? 1 : 0);
    return {std::max(1, *o.nodes / (1 + replicas)), replicas};
  }
  if (o.primaries) shape.primaries = *o.primaries;
  if (o.replicas) shape.replicas = *o.replicas;
  return shape;
}

}  // namespace guccho::sim
