// What an index finds, its scores, its costs and its memory.
#include <fmt/core.h>

#include "tests/unit/search/index_fixture.h"

namespace guccho::search::index_test {

using namespace index_fixture;

// Each key is one letter.
void expect_hits(TestIndex& test, std::initializer_list<std::pair<const char*, const char*>> cases) {
  for (const auto& [query, expected] : cases) {
    std::string keys;
    for (const std::string& key : test.keys(query)) keys += key;
    EXPECT_EQ(keys, expected) << query;
  }
}

TEST(SearchIndex, FindsWords) {
  TestIndex test("t TEXT INDEXEMPTY raw TEXT NOSTEM INDEXMISSING off TEXT NOINDEX SORTABLE");
  test.put("a", {{"t", {"Running to the ÄPFEL, quickly"}}, {"off", {"hidden"}}});
  test.put("b", {{"t", {"run run users\\.u1 x_y \xff\xfe"}}, {"raw", {"jumping"}}});
  test.put("c", {{"t", {"red fox", "blue ΟΔΟΣ"}}, {"raw", {"run"}}});
  test.put("d", {{"t", {""}}});
  expect_hits(test, {{"runs", "ab"},
                     {"run", "abc"},
                     {"\"running\"", "a"},
                     {"@raw:run", "c"},
                     {"jump", ""},
                     {"hidden", ""},
                     {"\"running äpfel\"", "a"},
                     {"\"run run\"", "b"},
                     {"\"fox red\"", ""},
                     {"\"fox blue\"", ""},
                     {"fox blue", "c"},
                     {"\"users\\.u1\"", "b"},
                     {"users", ""},
                     {"x_y", "b"},
                     {"\xff\xfe", "b"},
                     {"οδος", "c"},
                     {"RUN*", "abc"},
                     {"*ing", "ab"},
                     {"*ick*", "a"},
                     {"w'?pf*l'", "a"},
                     {"w'r*n*g'", "a"},
                     {"w'ru\\?'", ""},
                     {"%apfel%", "a"},
                     {"%bleu%", ""},
                     {"%%bleu%%", "c"},
                     {"%%%jump%%%", "bc"},
                     {"%quikly%", "a"},
                     {"%fiox%", "c"},
                     {"@t:\"\"", "d"},
                     {"ismissing(@raw)", "ad"},
                     {"run ~fox", "abc"},
                     {"-run", "d"}});
}

TEST(SearchIndex, FindsWordsBetweenTypographicCharacters) {
  TestIndex test("t TEXT raw TEXT NOSTEM");
  test.put("a", {{"t", {"\ufeffRed\u00a0wines “quoted” John’s well—known pizza🍕"}}});
  test.put("b", {{"t", {"Cafe\u0301 আমি বাংলা। 北京，天安门。"}}, {"raw", {"“exact”"}}});
  test.put("c", {{"t", {"café quoted john \xff—half"}}});
  expect_hits(test, {{"red wine", "a"},
                     {"quoted", "ac"},
                     {"“quoted”", "ac"},
                     {"John's", "a"},
                     {"John’s", "a"},
                     {"known pizza", "a"},
                     {"café", "bc"},
                     {"cafe\u0301", "bc"},
                     {"বাংলা 天安门", "b"},
                     {"half", "c"},
                     {"exact", "b"},
                     {"\"john\"", "ac"}});
}

TEST(SearchIndex, SplitsTheWordsOfAQueryAtTypographicCharacters) {
  TestIndex test("t TEXT raw TEXT NOSTEM");
  test.put("a", {{"t", {"red wines of Spain"}}});
  test.put("b", {{"t", {"red\u00a0wine"}}});
  test.put("c", {{"t", {"red"}}, {"raw", {"red wine"}}});
  test.put("d", {{"raw", {"red—wine"}}});
  expect_hits(test, {{"Red\u00a0wine", "abcd"},
                     {"red—wine", "abcd"},
                     {"wine\u00a0of\u00a0spain", "a"},
                     {"-wine\u00a0spain", "bcd"},
                     {"\"red\u00a0wine\"", "bcd"},
                     {"wine\u00a0re*", ""},
                     {"red\u00a0wi*", "abcd"}});
}

TEST(SearchIndex, FindsDecimalNumbersInText) {
  TestIndex test("t TEXT");
  test.put("a", {{"t", {"version 3.14 at 10.0.0.1"}}});
  test.put("b", {{"t", {"3\\.14"}}});
  test.put("c", {{"t", {"14 or 3"}}});
  expect_hits(test, {{"3.14", "ab"}, {"3\\.14", "b"}, {"version 3.14", "a"}, {"10.0.0.1", "a"}, {"3.1", ""}});
}

TEST(SearchIndex, FindsTagsNumbersAndPoints) {
  TestIndex test("t TAG INDEXEMPTY c TAG CASESENSITIVE n NUMERIC g GEO");
  test.put("a", {{"t", {" New York ,x"}}, {"c", {"Up"}}, {"n", {"-0"}}, {"g", {"179.999,10"}}});
  test.put("b", {{"t", {"x,"}}, {"c", {"up"}}, {"n", {"-inf", "5", "5"}}, {"g", {"-179.999 10", "0, 85"}}});
  test.put("c", {{"n", {"inf"}}, {"g", {"13.361389,38.115556"}}});
  expect_hits(test, {{"@t:{NEW\\ york}", "a"},
                     {"@t:{\"\"}", "b"},
                     {"@t:{*ork|y}", "a"},
                     {"@c:{Up}", "a"},
                     {"@c:{x|y}", ""},
                     {"@n:[0 0]", "a"},
                     {"@n:[-1 (0]", ""},
                     {"@n:[(0 +inf]", "bc"},
                     {"@n:[-inf -1]", "b"},
                     {"@n:[1 4]", ""},
                     {"@g:[180 10 1 km]", "ab"},
                     {"@g:[180 85 1200 km]", "b"},
                     {"@g:[0 0 30000 km]", "abc"},
                     {"@g:[15.087269 37.502669 166275 m]", "c"},
                     {"@g:[15.087269 37.502669 166274 m]", ""}});
}

TEST(SearchIndex, KeepsValuesForSorting) {
  TestIndex test("t TEXT SORTABLE u TAG SORTABLE UNF n NUMERIC SORTABLE NOINDEX");
  test.put("a", {{"t", {"Ab"}}, {"u", {"Cd"}}, {"n", {"1", "2"}}});
  test.put("a", {{"t", {"Ab"}}, {"u", {"Cd"}}, {"n", {"3", "2"}}});
  test.put("b", {{"t", {""}}});
  EXPECT_EQ(test.index.sort_text(0, 0), "ab");
  EXPECT_EQ(test.index.sort_text(0, 1), "Cd");
  EXPECT_EQ(test.index.number(0, 2), 3);
  EXPECT_EQ(test.index.sort_text(1, 0), "");
  EXPECT_FALSE(test.index.sort_text(1, 1) || test.index.number(1, 2));
  expect_hits(test, {{"ab", "a"}, {"@n:[0 9]", ""}});
}

TEST(SearchIndex, AnInvalidValueRemovesTheDocument) {
  TestIndex test("t TEXT g GEO v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2");
  for (const auto& bad : std::vector<Values::value_type>{{"g", {"1,91"}}, {"g", {"1"}}, {"v", {"abc"}}}) {
    test.put("a", {{"t", {"old"}}});
    EXPECT_FALSE(test.try_put("a", {bad, {"t", {"new"}}}));
    EXPECT_FALSE(test.index.key_of(0));
    EXPECT_EQ(test.index.size() + test.index.term_count() + test.index.record_count(), 0U);
  }
}

std::string numbered_words(int first, int count) {
  std::string text;
  for (int number = first; number < first + count; ++number) text += fmt::format("w{}x running, ", number);
  return text;
}

// At each pause, another document takes and gives up terms that the long one has no posting for yet.
TEST(SearchIndex, StepsGiveTheSameIndexAsOnePiece) {
  const std::string key = "long";
  TestIndex whole("t TEXT g TAG");
  TestIndex stepped("t TEXT g TAG");
  for (const int first : {0, 3000}) {
    const Values values{{"t", {numbered_words(first, 6000), "finale"}}, {"g", {numbered_words(first, 500)}}};
    whole.put(key, values);
    const Document document = stepped.document_of(key, values);
    Pace pace(stepped.memory);
    Status status;
    int pauses = 0;
    for ([[maybe_unused]] const Pause pause : stepped.index.put(document, pace, status)) {
      stepped.put("short", {{"t", {numbered_words(first + pauses++, 2)}}});
      stepped.index.remove("short");
    }
    EXPECT_TRUE(status);
    EXPECT_GT(pauses, 50);
    EXPECT_EQ(stepped.index.term_count(), whole.index.term_count());
    EXPECT_EQ(stepped.index.record_count(), whole.index.record_count());
    for (const char* query :
         {"w1x", "w3001x", "finale", "runs", "\"w5998x running w5999x\"", "\"w5999x running w5998x\""})
      EXPECT_EQ(stepped.keys(query), whole.keys(query)) << query;
  }
  EXPECT_EQ(stepped.keys("\"running w8999x\" finale"), Texts{key});
  Pace pace(stepped.memory);
  EXPECT_GT(std::ranges::distance(stepped.index.remove(key, pace)), 10);
  EXPECT_EQ(stepped.index.size() + stepped.index.term_count() + stepped.index.record_count(), 0U);
}

TEST(SearchIndex, WorkThatIsDroppedLeaksNothing) {
  const std::string key = "long";
  const Values values{{"t", {numbered_words(1000, 1000)}}};
  bool has_ended = false;
  for (int steps = 0; !has_ended; ++steps) {
    TestIndex test("t TEXT");
    test.put(key, {{"t", {numbered_words(0, 1000)}}});
    const Document document = test.document_of(key, values);
    Pace pace(test.memory);
    Status status;
    Stepwise work = test.index.put(document, pace, status);
    has_ended = std::ranges::next(work.begin(), steps, work.end()) == work.end();
  }
}

TEST(SearchIndex, ScoresByEachFormula) {
  TestIndex test("t TEXT heavy TEXT WEIGHT 2");
  test.put("a", {{"t", {"fox dog dog dog dog"}}, {"heavy", {"fox"}}});
  test.put("b", {{"t", {"cat dog"}}});
  Query query = test.parse("fox=>{$weight:2}");
  const Statistics statistics = test.count(query);
  for (const auto& [scorer, score] : {std::pair{Scorer::kBm25Std, 2 * 0.693147 * 3 * 2.2 / (3 + 1.2 * 1.375)},
                                      {Scorer::kBm25, 2},
                                      {Scorer::kTfIdf, 3},
                                      {Scorer::kTfIdfDocNorm, 2},
                                      {Scorer::kDisMax, 6},
                                      {Scorer::kDocScore, 1}}) {
    query.scorer = scorer;
    EXPECT_NEAR(test.run(query, {}, &statistics).scores.at("a"), score, 1e-5);
  }
  EXPECT_TRUE(needs_statistics(test.parse("~fox")));
  EXPECT_FALSE(needs_statistics(test.parse("-fox")));
  EXPECT_FALSE(Statistics().add(statistics.encode() + "\x05"));
}

TEST(SearchIndex, HidesDocumentsAndWaitsForTentativeOnes) {
  TestIndex test("t TAG v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2");
  for (const std::string key : {"a", "b", "c", "d"}) {
    ASSERT_TRUE(test.try_put(key, {{"t", {key, "x"}}, {"v", {vector_of(1)}}}, UnixMillis(Millis(key == "a" ? 4 : 5))));
  }
  const SlotSet slots = SlotSet::where([](Slot slot) { return slot != key_slot("b"); });
  const Visibility visibility{&slots, UnixMillis(Millis(5))};
  for (const char* text : {"*", "*=>[KNN 2 @v $zero]"}) {
    Query query = test.parse(text);
    Matcher matcher(test.index, query, nullptr);
    Found found;
    const std::array<DocumentId, 2> tentative{1, 3};
    EXPECT_EQ(matcher.step({&slots, visibility.now, tentative}, 9999, found).value(), Progress::kBlocked);
    EXPECT_EQ(found.keys, Texts{"c"});
    EXPECT_EQ(matcher.step(visibility, 9999, found).value(), Progress::kDone);
    EXPECT_EQ(found.keys, (Texts{"c", "d"}));
    query.in_keys = {"d", "a", "d", "none"};
    EXPECT_EQ(test.run(query, visibility).keys, Texts{"d"});
  }
  Texts tags;
  for (std::optional<std::string> after; !test.index.tag_values(0, visibility, after, 1, tags);) {
  }
  EXPECT_EQ(tags, (Texts{"c", "d", "x"}));
}

TEST(SearchIndex, FindsNeighboursInTheGraphAndByScanning) {
  TestIndex test("n NUMERIC v VECTOR HNSW 8 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2 EF_CONSTRUCTION 20");
  for (int i = 0; i < 3000; ++i) {
    const int n = i * 7 % 3000;
    test.put(std::to_string(n), {{"n", {std::to_string(n)}}, {"v", {vector_of(static_cast<float>(n))}}});
  }
  while (test.index.backlog() > 0) test.index.work(100'000);
  const Found graph = test.run(test.parse("@n:[2 +inf]=>[KNN 2 @v $zero]"));
  const Found scan = test.run(test.parse("@n:[2 +inf]=>[KNN 2 @v $zero HYBRID_POLICY ADHOC_BF]"));
  EXPECT_EQ(graph.distances, (std::vector<double>{4, 9}));
  EXPECT_EQ(graph.keys, scan.keys);
  EXPECT_LT(graph.steps * 3, scan.steps);
  EXPECT_EQ(test.keys("@n:[2998 +inf]=>[KNN 5 @v $zero]"), (Texts{"2998", "2999"}));
  EXPECT_EQ(test.run(test.parse("@n:[3 9] @v:[VECTOR_RANGE 9 $zero]=>{$YIELD_DISTANCE_AS:d}")).distances,
            std::vector<double>{9});
}

void fill(TestIndex& test, int count) {
  for (int i = 0; i < count; ++i) {
    const std::string n = std::to_string(i * 7919 % count);
    test.put(n, {{"t", {"all", "id" + n, i % (count / 10) == 0 ? "rare" : "usual"}}, {"n", {n}}});
  }
}

TEST(SearchIndex, TheNarrowestClauseDecidesTheCost) {
  TestIndex test("t TAG n NUMERIC");
  fill(test, 10'000);
  for (const char* text :
       {"@n:[0 +inf] @t:{rare}", "@t:{all} @n:[10 19]", "@t:{id*} @t:{rare}", "@n:[0 +inf] @t:{ra*}"}) {
    const Found found = test.run(test.parse(text));
    EXPECT_EQ(found.keys.size(), 10U) << text;
    EXPECT_LT(found.steps, 15U) << text;
  }
}

TEST(SearchIndex, FindsValuesThatMoveBehindARunningQuery) {
  for (const char* text : {"@n:[-1 +inf]", "@t:{id*}", "*=>[KNN 200 @v $zero]"}) {
    TestIndex test("t TAG n NUMERIC v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2");
    int value = 99'999;
    const auto lower_all = [&] {
      for (int key = 0; key < 200; ++key) {
        const std::string n = std::to_string(--value);
        test.put(std::to_string(key), {{"t", {"id" + n}}, {"n", {n}}, {"v", {vector_of(1e6F / std::stof(n))}}});
      }
    };
    const Query query = test.parse(text);
    Matcher matcher(test.index, query, nullptr);
    Found found;
    do {
      lower_all();
    } while (matcher.step({}, query.knn ? 5000 : 150, found).value() != Progress::kDone);
    EXPECT_EQ(found.keys.size(), 200U) << text;
  }
}

TEST(SearchIndex, GivesMemoryBack) {
  TestIndex test("t TAG n NUMERIC");
  fill(test, 5000);
  const size_t full = test.memory.bytes;
  EXPECT_LT(full, 5000U * 250);
  for (int i = 10; i < 5000; ++i) test.index.remove(std::to_string(i));
  EXPECT_EQ(test.keys("@t:{all} @n:[0 +inf]").size(), 10U);
  EXPECT_LT(test.memory.bytes, full / 6);
  fill(test, 5000);
  EXPECT_EQ(test.index.id_limit(), 5000U);

  size_t steps = 0;
  while (test.index.free_step(100)) ++steps;
  EXPECT_GT(steps, 500U);
  EXPECT_LT(test.memory.bytes, 200U);
}

TEST(SearchIndex, RefusesAQueryThatIsTooSlowForOneDocument) {
  TestIndex test("t TAG");
  test.put("a", {{"t", {std::string(200'000, 'x')}}});
  const Query query{.root = {Tags{0, {{Pattern::Kind::kWildcard, fmt::format("*{:x>1000}", 'y')}}}}};
  Found found;
  EXPECT_FALSE(Matcher(test.index, query, nullptr).step({}, 1000, found));
}

}  // namespace guccho::search::index_test
