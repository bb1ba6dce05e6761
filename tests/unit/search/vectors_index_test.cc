// The vector index against a scan: recall, freshness, memory and the length of steps.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "node/base/random.h"
#include "node/search/vectors/vector_index.h"

namespace guccho::search::vectors_index_test {

using enum NearestSearch::Outcome;

struct CountedMemory : std::pmr::memory_resource {
  ~CountedMemory() override { EXPECT_EQ(used, 0); }
  void* do_allocate(size_t size, size_t) override {
    used += size;
    return operator new(size);
  }
  void do_deallocate(void* block, size_t size, size_t) override {
    used -= size;
    operator delete(block);
  }
  bool do_is_equal(const memory_resource& other) const noexcept override { return this == &other; }

  size_t used = 0;
};

struct Vectors {
  static constexpr DocumentId kDocuments = 1500;
  static constexpr NearestOptions kTen{.k = 10, .ef = 30};

  std::string random_vector() {
    std::string raw(options.dimensions, 0);
    for (char& element : raw) element = static_cast<char>(rng.next());
    return raw;
  }
  void set(DocumentId id, std::string_view raw) { index.set(id, {&raw, 1}); }
  void work(size_t budget = SIZE_MAX) { index.work(budget); }
  void fill(size_t budget = SIZE_MAX, DocumentId count = kDocuments) {
    for (DocumentId id = 0; id < count; ++id) {
      set(id, random_vector());
      work(budget);
    }
  }
  std::optional<double> distance(DocumentId id, const PreparedVector& query) const {
    size_t budget = 0;
    return index.distance(id, query, budget);
  }
  NearestSearch::Outcome step(NearestSearch& search, size_t budget = SIZE_MAX) const {
    return search.step(budget, filter);
  }

  // Checks the result, and returns the share of the true ten nearest documents in it.
  double grade(const NearestSearch& search, const PreparedVector& query) const {
    std::vector<double> all;
    for (DocumentId id = 0; id < kDocuments; ++id) {
      if (index.contains(id) && (!filter || filter(id))) all.push_back(*distance(id, query));
    }
    std::partial_sort(all.begin(), all.begin() + 10, all.end());
    EXPECT_TRUE(std::ranges::is_sorted(search.neighbors(), {}, &Neighbor::distance));
    std::set<DocumentId> seen;
    double hits = 0;
    for (const Neighbor& found : search.neighbors()) {
      EXPECT_TRUE(seen.insert(found.id).second && (!filter || filter(found.id)));
      EXPECT_EQ(distance(found.id, query), found.distance);
      if (found.distance <= all[9] && hits < 10) ++hits;
    }
    return hits / 10;
  }
  double recall() {
    double sum = 0;
    for (int i = 0; i < 50; ++i) {
      const PreparedVector query = index.prepare(random_vector());
      const auto search = index.search(query, kTen);
      if (step(*search) == kDone) sum += grade(*search, query);
    }
    return sum / 50;
  }

  VectorOptions options{Algorithm::kHnsw, ElementType::kInt8, Metric::kL2, 8, 8, 32};
  CountedMemory memory;
  VectorIndex index{options, &memory};
  DocumentFilter filter;
  Rng rng{1};
};

TEST(VectorIndex, MeasuresTheNearestVectorOfADocument) {
  Vectors v{{.type = ElementType::kInt8, .dimensions = 1}};
  const PreparedVector query = v.index.prepare("a");
  const std::string_view raw[] = {"e", "c", "d"};
  v.index.set(70'000, raw);
  EXPECT_EQ(v.distance(70'000, query), 4);
  EXPECT_EQ(v.distance(5, query), std::nullopt);
  EXPECT_EQ(v.index.backlog(), 0);
  EXPECT_EQ(v.step(*v.index.search(query, {.k = 1})), kScan);
  v.set(70'000, "e");
  EXPECT_EQ(v.distance(70'000, query), 16);
  v.index.remove(5);
  EXPECT_EQ(v.index.size(), 1);
  v.index.remove(70'000);
  EXPECT_EQ(v.index.size(), 0);
}

TEST(VectorIndex, LinksOnlyVectorsThatChanged) {
  Vectors v;
  const std::string_view raw[] = {"aaaaaaaa", "bbbbbbbb"};
  v.set(0, raw[0]);
  v.work();
  v.index.set(0, raw);
  EXPECT_EQ(v.index.backlog(), 1);
}

TEST(VectorIndex, FindsTheNearestByEachMetricAndWithAFilter) {
  for (const Metric metric : {Metric::kL2, Metric::kInnerProduct, Metric::kCosine}) {
    Vectors v{{Algorithm::kHnsw, ElementType::kInt8, metric, 8, 8, 32}};
    v.fill();
    EXPECT_GE(v.recall(), 0.98);
    v.filter = [](DocumentId id) { return id % 3 == 0; };
    EXPECT_GE(v.recall(), 0.98);
  }
}

TEST(VectorIndex, KeepsRecallAndMemoryThroughReplacementAndMassRemoval) {
  Vectors v;
  v.fill();
  const size_t fresh = v.memory.used;
  for (int round = 0; round < 5; ++round) v.fill();
  EXPECT_GE(v.recall(), 0.98);
  EXPECT_LT(v.memory.used, fresh * 105 / 100);
  for (DocumentId id = 0; id < 900; ++id) v.index.remove(id);
  EXPECT_GE(v.recall(), 0.98);
  v.work();
  EXPECT_GE(v.recall(), 0.98);
  EXPECT_LT(v.memory.used, fresh / 2);
}

TEST(VectorIndex, BoundsMemoryWhenWritesOutrunTheBuilder) {
  Vectors v;
  v.fill();
  const size_t fresh = v.memory.used;
  for (int round = 0; round < 10; ++round) {
    v.fill(20);
    EXPECT_LT(v.memory.used, fresh * 21 / 10);
  }
  v.work();
  EXPECT_GE(v.recall(), 0.98);
}

TEST(VectorIndex, FindsVectorsThatAreNotLinkedYet) {
  Vectors v;
  v.fill();
  v.fill(0, 400);
  EXPECT_GE(v.recall(), 0.98);
}

TEST(VectorIndex, ReturnsAllEqualVectorsAndIsNotTrappedByThem) {
  Vectors v;
  const std::string center(8, 0);
  for (DocumentId id = 0; id < Vectors::kDocuments; ++id) {
    v.set(id, id % 3 == 0 ? center : v.random_vector());
    v.work();
  }
  v.index.remove(0);
  v.work();
  EXPECT_GE(v.recall(), 0.98);
  const PreparedVector query = v.index.prepare(center);
  const auto search = v.index.search(query, Vectors::kTen);
  ASSERT_EQ(v.step(*search), kDone);
  EXPECT_EQ(search->neighbors().size(), 499);
}

TEST(VectorIndex, ReturnsADocumentWithSeveralVectorsOnce) {
  Vectors v;
  for (DocumentId id = 0; id < 600; ++id) {
    std::vector<std::string> raw(4, v.random_vector());
    for (size_t i = 0; i < raw.size(); ++i) raw[i][i] ^= 1;
    v.index.set(id, std::vector<std::string_view>(raw.begin(), raw.end()));
  }
  v.work();
  EXPECT_GE(v.recall(), 0.98);
}

TEST(VectorIndex, AsksForAScanWhenTheGraphCannotHelp) {
  Vectors v;
  v.fill();
  const PreparedVector query = v.index.prepare(v.random_vector());
  for (const NearestOptions& options :
       {NearestOptions{.k = SIZE_MAX}, {.k = 1, .ef = 1000}, {.k = 1, .matches = 100}}) {
    EXPECT_EQ(v.step(*v.index.search(query, options), 1), kScan);
  }
  const auto outrun = v.index.search(query, Vectors::kTen);
  for (int i = 0; i < 3000; ++i) v.set(0, v.random_vector());
  EXPECT_EQ(v.step(*outrun), kScan);
  v.filter = [](DocumentId id) { return id < 9; };
  EXPECT_EQ(v.step(*v.index.search(query, Vectors::kTen)), kScan);
}

TEST(VectorIndex, InterleavedSearchesSeeTheWritesBetweenTheirSteps) {
  Vectors v;
  v.fill();
  std::array<PreparedVector, 8> queries;
  std::array<std::unique_ptr<NearestSearch>, 8> searches;
  double sum = 0, done = 0;
  for (size_t turn = 0; turn < 3000; ++turn) {
    auto& search = searches[turn % 8];
    PreparedVector& query = queries[turn % 8];
    if (!search) search = v.index.search(query = v.index.prepare(v.random_vector()), Vectors::kTen);
    const auto outcome = v.step(*search, 400);
    if (outcome == kDone) {
      sum += v.grade(*search, query);
      ++done;
    }
    if (outcome != kMore) search.reset();
    v.set(v.rng.below(Vectors::kDocuments), v.random_vector());
    if (turn % 4 == 0) v.index.remove(v.rng.below(Vectors::kDocuments));
    v.work(v.rng.below(16'000));
  }
  EXPECT_GE(done, 80);
  EXPECT_GE(sum / done, 0.98);
}

TEST(VectorIndex, LinksAndFreesInSmallSteps) {
  Vectors v{{Algorithm::kHnsw, ElementType::kInt8, Metric::kL2, 64, 128, 1000}};
  v.fill(SIZE_MAX, 200);
  v.set(200, v.random_vector());
  const size_t used = v.memory.used;
  size_t steps = 0;
  for (; v.index.backlog() > 0; ++steps) v.work(1);
  EXPECT_GT(steps, 200);
  EXPECT_EQ(v.memory.used, used);
  steps = 0;
  for (size_t budget = 100; !v.index.free_step(budget); budget = 100) ++steps;
  EXPECT_GT(steps, 20);
  EXPECT_LT(v.memory.used, 4096);
}

}  // namespace guccho::search::vectors_index_test
