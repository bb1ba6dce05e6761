// The steps of FT.AGGREGATE, and its replies.
#include <gmock/gmock.h>

#include "tests/unit/search/aggregate_fixture.h"

namespace guccho::search::aggregate_test::pipeline {
namespace {

struct Example {
  const char* command;
  const char* reply;
};

class AggregatePipeline : public testing::Test {
 protected:
  AggregatePipeline() {
    documents_.put("a", {{"n", "10.0"}, {"g", "x"}, {"s", "Pear"}, {"tags", "p,q"}}, 3);
    documents_.put("b", {{"n", "3"}, {"g", "y"}, {"s", "apple"}, {"tags", "q"}}, 2);
    documents_.put("c", {{"n", "-8"}, {"g", "x"}, {"s", "PEAR"}, {"tags", ""}}, 2);
    documents_.put("d", {{"s", "pea"}, {"tags", "r,q"}}, 1);
  }

  void check(std::initializer_list<Example> examples) {
    for (const auto& [command, reply] : examples) {
      EXPECT_EQ(documents_.run(command), reply) << command;
      EXPECT_EQ(documents_.run(command, /*workers=*/3, /*budget=*/0), reply) << command;
    }
  }

  Documents documents_{
      "i SCHEMA n NUMERIC g TAG s TEXT SORTABLE v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2"};
};

TEST_F(AggregatePipeline, Loads) {
  check({{"*", "[4 [] [] [] []]"},
         {"* LOAD 4 @__key AS k n", "[4 [k a n 10] [k b n 3] [k c n -8] [k d]]"},
         {"* LOAD * APPLY upper(@tags) AS g LIMIT 0 1", "[4 [tags p,q g P,Q n 10.0 s Pear]]"},
         {"* ADDSCORES APPLY @__score*2 LIMIT 0 1", "[4 [__score 0.25 @__score*2 0.5]]"},
         {"* FILTER exists(@n)&&@n>0 APPLY @n+1 AS n", "[2 [n 11] [n 4]]"},
         {"* SORTBY 1 @s", "[4 [s apple] [s pea] [s pear] [s pear]]"},
         {"* LOAD 1 s SORTBY 1 @s", "[4 [s PEAR] [s Pear] [s apple] [s pea]]"},
         {"* SORTBY 2 @s DESC LOAD 1 s", "[4 [s Pear] [s PEAR] [s pea] [s apple]]"}});
}

TEST_F(AggregatePipeline, LoadsJsonPaths) {
  Documents json("i ON JSON SCHEMA $.n AS n NUMERIC");
  json.put("a", {{"$.n", "1"}, {"$.m", "10"}});
  json.put("b", {{"$.n", "2"}, {"$.m", "9"}});
  EXPECT_EQ(json.run("* LOAD 5 n $.n $.m AS m SORTBY 1 @m MAX 1"), "[2 [n 2 $.n 2 m 9]]");
  EXPECT_EQ(json.run("* LOAD 1 n FILTER @n>1 DIALECT 3"), "[1 [n [2]]]");
}

TEST_F(AggregatePipeline, SortsAndLimits) {
  check({{"* SORTBY 2 @n ASC", "[4 [n -8] [n 3] [n 10] []]"},
         {"* SORTBY 2 @n DESC", "[4 [n 10] [n 3] [n -8] []]"},
         {"* SORTBY 3 @g DESC @n MAX 2", "[4 [g y n 3] [g x n -8]]"},
         {"* SORTBY 1 @n LIMIT 1 2", "[4 [n 3] [n 10]]"},
         {"* LIMIT 1 2 SORTBY 1 @n", "[4 [n 3] [n 10]]"},
         {"* LIMIT 0 2 APPLY @n AS m SORTBY 1 @m", "[2 [n 3 m 3] [n 10 m 10]]"},
         {"* SORTBY 1 @n MAX 3 SORTBY 1 @g", "[3 [n -8 g x] [n 10 g x] [n 3 g y]]"},
         {"* SORTBY 1 @n MAX 2 FILTER @n>$least PARAMS 2 least 0", "[1 [n 3]]"},
         {"* LIMIT 0 0", "[4]"},
         {"* LIMIT 9223372036854775807 9223372036854775807", "[4]"}});
}

TEST_F(AggregatePipeline, Groups) {
  check({{"* GROUPBY 1 @g REDUCE COUNT 0 AS c", "[3 [g x c 2] [g y c 1] [g nil c 1]]"},
         {"* GROUPBY 2 @g @s", "[3 [g x s pear] [g y s apple] [g nil s pea]]"},
         {"* FILTER 0 GROUPBY 0 REDUCE COUNT 0", "[0]"},
         {"* LOAD 1 tags APPLY split(@tags) AS t GROUPBY 1 @t REDUCE COUNT 0 AS c",
          "[4 [t p c 1] [t q c 3] [t r c 1] [t nil c 1]]"},
         {"* GROUPBY 1 @g REDUCE COUNT 0 AS c GROUPBY 1 @c REDUCE TOLIST 1 g AS l", "[2 [c 1 l [y]] [c 2 l [x]]]"},
         {"* GROUPBY 1 @g REDUCE SUM 1 n AS t APPLY -@t AS u SORTBY 1 @u MAX 1", "[3 [g y t 3 u -3]]"},
         {"* SORTBY 1 @n MAX 2 GROUPBY 0 REDUCE FIRST_VALUE 1 __key AS k REDUCE SUM 1 n AS t", "[1 [k c t -5]]"},
         {"* GROUPBY 0 REDUCE QUANTILE 2 @n 0.5", "[1 [__generated_aliasquantilen,0.5 3]]"}});
}

TEST_F(AggregatePipeline, Reducers) {
  constexpr Example kReducers[] = {{"SUM 1 n", "5"},
                                   {"AVG 1 n", "1.66666666667"},
                                   {"AVG 1 g", "nan"},
                                   {"MIN 1 n", "-8"},
                                   {"MAX 1 n", "10"},
                                   {"STDDEV 1 n", "9.07377172588"},
                                   {"QUANTILE 2 n 0", "-8"},
                                   {"QUANTILE 3 n 1 100", "10"},
                                   {"COUNT_DISTINCT 1 g", "2"},
                                   {"COUNT_DISTINCTISH 1 s", "3"},
                                   {"TOLIST 1 n", "[-8 3 10]"},
                                   {"FIRST_VALUE 1 n", "10"},
                                   {"FIRST_VALUE 3 n BY s", "3"},
                                   {"FIRST_VALUE 4 n BY s DESC", "10"},
                                   {"RANDOM_SAMPLE 2 __score 2", "[0.25 0.25]"}};
  for (const auto& [reducer, result] : kReducers) {
    EXPECT_EQ(documents_.run(std::string("* ADDSCORES GROUPBY 0 REDUCE ") + reducer + " AS r", 2, 0),
              std::string("[1 [r ") + result + "]]")
        << reducer;
  }
  check({{"* FILTER exists(@n) APPLY @n+1e15 AS m GROUPBY 0 REDUCE STDDEV 1 m AS r", "[1 [r 9.07377172588]]"}});
}

TEST_F(AggregatePipeline, StepsSeeOnlyTheNearestDocumentsOfAllWorkers) {
  check({{"'*=>[KNN 2 @v $p AS d]' PARAMS 2 p AAAA LOAD 2 __key d", "[2 [d 1 __key d] [d 2 __key b]]"},
         {"'*=>[KNN 2 @v $p AS d]' PARAMS 2 p AAAA FILTER @d>1 GROUPBY 0 REDUCE SUM 1 n AS t", "[1 [t 3]]"},
         {"'*=>[KNN 3 @v $p]' PARAMS 2 p AAAA SORTBY 2 @n DESC LIMIT 0 1", "[3 [__v_score 2 n 3]]"}});
}

TEST_F(AggregatePipeline, WritesResp3) {
  const RequestPtr request = *documents_.parse("* SORTBY 1 @g MAX 1");
  const auto merger = request->merger(*documents_.collect(*request, 1));
  ASSERT_TRUE(finish(*merger));
  EXPECT_EQ(page_of(*merger, resp::Version::kResp3),
            "%5\r\n+attributes\r\n*0\r\n+total_results\r\n:4\r\n+format\r\n+STRING\r\n+results\r\n*1\r\n"
            "%2\r\n+extra_attributes\r\n%1\r\n$1\r\ng\r\n$1\r\nx\r\n+values\r\n*0\r\n+warning\r\n*0\r\n");
}

TEST_F(AggregatePipeline, ACursorReadsPages) {
  const RequestPtr request = *documents_.parse("* WITHCURSOR COUNT 2 MAXIDLE 1500.0 LOAD 3 __key AS k");
  EXPECT_EQ(request->cursor()->max_idle, Millis(1500));
  const auto merger = request->merger(*documents_.collect(*request, 2));
  ASSERT_TRUE(finish(*merger));
  resp::Buffer buffer;
  resp::ReplyWriter reply(buffer, resp::Version::kResp2);
  EXPECT_TRUE(merger->write(reply, request->cursor()->count));
  EXPECT_EQ(printed(buffer.view()), "[4 [k a] [k b]]");
  EXPECT_GT(merger->memory(), 0U);
  EXPECT_EQ(printed(page_of(*merger)), "[4 [k c] [k d]]");
  EXPECT_EQ(merger->memory(), 0U);
}

TEST_F(AggregatePipeline, Errors) {
  constexpr Example kErrors[] = {{"* NOPE", "Unknown argument `NOPE`"},
                                 {"* WITHSCHEMA", "WITHSCHEMA is not supported"},
                                 {"* LOAD 2 n", "Bad arguments for LOAD"},
                                 {"* LOAD 2 n AS", "Bad arguments for AS"},
                                 {"* LIMIT -1 1", "Bad arguments for LIMIT"},
                                 {"* WITHCURSOR COUNT 0", "Bad arguments for COUNT"},
                                 {"* SORTBY 1 @tags", "Property `tags` not loaded nor in schema"},
                                 {"* SORTBY 9 n n n n n n n n n", "more than 8 fields"},
                                 {"* GROUPBY 1 @g FILTER @n", "Property `n` not loaded nor in pipeline"},
                                 {"* GROUPBY 0 LOAD *", "LOAD cannot"},
                                 {"* GROUPBY 2 @g @g", "more than once"},
                                 {"* REDUCE COUNT 0", "must follow GROUPBY"},
                                 {"* GROUPBY 0 REDUCE COLLECT 0", "No such reducer `COLLECT`"},
                                 {"* GROUPBY 0 REDUCE SUM 0", "Bad arguments for SUM"},
                                 {"* GROUPBY 0 REDUCE COUNT 1 n", "Unknown argument `n` for COUNT"},
                                 {"* GROUPBY 0 REDUCE QUANTILE 2 n 2", "Bad arguments for QUANTILE"},
                                 {"* FILTER $p", "No such parameter `p`"},
                                 {"* FILTER @n", "consider using EXISTS"},
                                 {"* LIMIT 0 4 FILTER @n", "consider using EXISTS"}};
  for (const auto& [command, error] : kErrors) EXPECT_THAT(documents_.run(command), testing::HasSubstr(error));
}

TEST_F(AggregatePipeline, Limits) {
  std::string filters;
  std::string names;
  std::string list;
  for (int i = 0; i < 1000; ++i) {
    filters += " FILTER 1";
    names += " n g";
    list += "a,";
  }
  EXPECT_EQ(documents_.run("*" + filters), "The pipeline has more than 256 steps");
  EXPECT_EQ(documents_.run("* LOAD 2000" + names), "The pipeline loads more than 1024 values");
  EXPECT_EQ(documents_.run("* FILTER $p==$p PARAMS 2 p " + std::string(40'000, 'a')),
            "The expressions are longer than 65536 bytes");
  EXPECT_EQ(documents_.run("* APPLY split($p) AS a APPLY @a AS b APPLY @a AS c GROUPBY 3 @a @b @c PARAMS 2 p " + list),
            "The aggregation needs too much work for a single row");
}

}  // namespace
}  // namespace guccho::search::aggregate_test::pipeline
