// The invariants of the HNSW graph, while writes interrupt the builder at every point.
#include <gtest/gtest.h>

#include <set>

#include "node/search/vectors/builder.h"

namespace guccho::search::vectors::graph_test {

size_t count_sources(Store& store, VertexId id, size_t level) {
  size_t count = 0;
  for (VertexId at = store.layer(id, level).first_source; at != kNoVertex; ++count) {
    Layer& layer = store.layer(at, level);
    if (!layer.leads_to(id)) return SIZE_MAX;
    at = layer.source_links()[layer.position_of(id)].next;
  }
  return count;
}

void check_level(Graph& graph, size_t level) {
  Store& store = graph.store();
  std::set<VertexId> members, reached;
  std::vector<size_t> sources(store.id_limit());
  for (VertexId id = 0; id < store.id_limit(); ++id) {
    if (!store.is_on_level(id, level)) continue;
    members.insert(id);
    for (const VertexId target : store.layer(id, level).targets()) {
      ASSERT_TRUE(target != id && store.is_on_level(target, level));
      ++sources[target];
    }
  }
  if (members.empty()) return;
  ASSERT_TRUE(members.contains(graph.entry()));
  for (VertexId id = graph.entry(); reached.insert(id).second; id = store.layer(id, level).ring.next) {
    ASSERT_EQ(count_sources(store, id, level), sources[id]);
  }
  ASSERT_EQ(reached, members);
}

void check_random_writes(Metric metric, uint32_t m) {
  std::pmr::memory_resource* memory = std::pmr::new_delete_resource();
  Store store({Algorithm::kHnsw, ElementType::kInt8, metric, 2, m, 8}, memory);
  Graph graph(store, memory);
  Builder builder(graph);
  Rng rng(m);
  std::vector<VertexId> live;
  for (int turn = 0; turn < 4000; ++turn) {
    if (live.empty() || rng.below(10) < (turn % 1000 < 500 ? 6U : 3U)) {
      const std::string raw{static_cast<char>(rng.below(12)), static_cast<char>(rng.below(12))};
      live.push_back(graph.add(store.space().prepare(raw), turn));
    } else {
      if (rng.below(2) == 0) std::swap(live.back(), live[rng.below(live.size())]);
      graph.release(live.back());
      live.pop_back();
    }
    size_t budget = rng.below(turn < 2000 ? 3000 : 800);
    builder.work(budget);
    if (turn % 40 != 0) continue;
    for (size_t level = 0; level < Graph::kMostLevels; ++level) ASSERT_NO_FATAL_FAILURE(check_level(graph, level));
  }
  for (const VertexId id : live) graph.release(id);
  size_t unlimited = SIZE_MAX;
  EXPECT_TRUE(builder.work(unlimited));
  EXPECT_EQ(store.vertices(), 0);
  EXPECT_EQ(graph.entry(), kNoVertex);
}

TEST(VectorGraph, EveryVertexIsReachableAndKnowsItsSources) {
  for (const Metric metric : {Metric::kL2, Metric::kInnerProduct, Metric::kCosine}) {
    for (const uint32_t m : {1, 2, 5}) check_random_writes(metric, m);
  }
}

}  // namespace guccho::search::vectors::graph_test
