// How the collectors and the merger of FT.AGGREGATE share the work.
#include <fmt/core.h>

#include <cmath>
#include <set>

#include "tests/unit/search/aggregate_fixture.h"

namespace guccho::search::aggregate_test::merging {
namespace {

constexpr const char* kAllReducers =
    "* GROUPBY 1 @g REDUCE COUNT 0 REDUCE SUM 1 x REDUCE AVG 1 x REDUCE STDDEV 1 x REDUCE MIN 1 x REDUCE MAX 1 x "
    "REDUCE QUANTILE 2 x 0.9 REDUCE COUNT_DISTINCT 1 n REDUCE TOLIST 1 n REDUCE FIRST_VALUE 3 x BY n "
    "REDUCE RANDOM_SAMPLE 2 x 3";

class AggregateMerge : public testing::Test {
 protected:
  // Sums of x are printed with all their digits, so each error of rounding shows.
  void fill(size_t count) {
    for (size_t i = 0; i < count; ++i) {
      const std::string key = fmt::format("k{}", i);
      const uint64_t group = rng_.below(5);
      const uint64_t n = rng_.below(50);
      const double x = std::ldexp(static_cast<double>(rng_.next()), -8 - static_cast<int>(rng_.below(20)));
      documents_.put(key, {{"g", std::to_string(group)}, {"n", std::to_string(n)}, {"x", real_text(x)}});
      sums_[group] += n;
      by_n_.emplace(n, key);
    }
  }

  size_t partial_bytes(std::string_view command) {
    return documents_.collect(**documents_.parse(command), 1)->front().size();
  }

  Rng rng_{7};
  Documents documents_{"i SCHEMA g TAG n NUMERIC x NUMERIC"};
  std::map<uint64_t, uint64_t> sums_;
  std::set<std::pair<uint64_t, std::string>> by_n_;
};

TEST_F(AggregateMerge, ResultsDoNotDependOnTheDivision) {
  fill(400);
  for (const char* command : {kAllReducers, "* LOAD *", "* LOAD 1 __key SORTBY 3 @g @n DESC LIMIT 20 30",
                              "* LIMIT 5 100 GROUPBY 1 @n REDUCE COUNT 0 AS c SORTBY 1 @c"}) {
    const std::string expected = documents_.run(command);
    ASSERT_TRUE(expected.starts_with('[')) << expected;
    for (const size_t workers : {1, 2, 7, 500}) EXPECT_EQ(documents_.run(command, workers, rng_.below(500)), expected);
  }
}

// With this many documents, a collector sends groups in pieces, and the result has several chunks.
TEST_F(AggregateMerge, LargeResultsAgreeWithAModel) {
  fill(12'000);
  std::string sorted = "[12000";
  for (const auto& [n, key] : by_n_) sorted += fmt::format(" [__key {} n {}]", key, n);
  EXPECT_TRUE(documents_.run("* LOAD 1 __key SORTBY 1 @n MAX 50000", 3) == sorted + "]");

  std::string grouped = "[5";
  for (const auto& [group, sum] : sums_) grouped += fmt::format(" [g {} t {}]", group, sum);
  EXPECT_EQ(documents_.run("* GROUPBY 1 @g REDUCE SUM 1 n AS t REDUCE TOLIST 1 x REDUCE TOLIST 1 __key "
                           "REDUCE COUNT_DISTINCT 1 x GROUPBY 2 @g @t"),
            grouped + "]");
}

TEST_F(AggregateMerge, CollectorsSendOnlyGroupsAndTopRows) {
  fill(2000);
  EXPECT_LT(partial_bytes("* LOAD * SORTBY 1 @x"), 1000U);
  EXPECT_LT(documents_.opened_keys(), 150U);
  EXPECT_LT(partial_bytes("* LOAD * FILTER @n>3 APPLY @x*2 AS y GROUPBY 1 @g REDUCE AVG 1 y"), 300U);
}

TEST_F(AggregateMerge, TheMergerWorksInSteps) {
  fill(1000);
  for (const char* command : {"*", "* GROUPBY 0 REDUCE QUANTILE 2 x 0.5", "* GROUPBY 0 REDUCE TOLIST 1 x"}) {
    const RequestPtr request = *documents_.parse(command);
    const auto merger = request->merger(*documents_.collect(*request, 1));
    size_t steps = 0;
    while (!merger->step(1000).value()) ++steps;
    EXPECT_GT(steps, 30U) << command;
  }
}

TEST_F(AggregateMerge, RefusesOrSurvivesDamagedPartialResults) {
  fill(4);
  for (const char* command : {kAllReducers, "* LOAD * SORTBY 1 @n APPLY strlen(@g)"}) {
    const RequestPtr request = *documents_.parse(command);
    const std::string good = documents_.collect(*request, 1)->front();
    EXPECT_FALSE(finish(*request->merger({"\x02" + good.substr(1)})));
    EXPECT_FALSE(finish(*request->merger({good + "x"})));
    for (size_t i = 0; i < good.size(); ++i) {
      EXPECT_FALSE(finish(*request->merger({good, good.substr(0, i)})));
      for (const char byte : {'\0', '\2', '\x7f', '\xff'}) {
        std::string damaged = good;
        damaged[i] = byte;
        const auto merger = request->merger({good, damaged});
        EXPECT_TRUE(!finish(*merger) || page_of(*merger).starts_with('*'));
      }
    }
  }
}

}  // namespace
}  // namespace guccho::search::aggregate_test::merging
