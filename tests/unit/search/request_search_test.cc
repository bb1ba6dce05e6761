// FT.SEARCH from its arguments to its reply. The tests give the matches to the collectors themselves.
#include <fmt/core.h>
#include <gmock/gmock.h>

#include <algorithm>
#include <map>

#include "node/base/random.h"
#include "node/search/index/index.h"
#include "node/search/query/query.h"
#include "node/search/request/request.h"
#include "tests/unit/search/request_support.h"

namespace guccho::search::request_search_test {

using namespace request_support;

struct Stored {
  std::string key;
  std::map<std::string, std::string, std::less<>> values;
  double score = 0;
  double distance = 0;
};

class SearchCommand : public testing::Test, public KeyReader {
 protected:
  void open(std::string_view key) override {
    open_ = &*std::ranges::find(stored_, key, &Stored::key);
    ++opens_;
  }
  std::optional<LoadedValue> first(std::string_view identifier) override {
    const auto found = open_->values.find(identifier);
    if (found == open_->values.end()) return std::nullopt;
    return LoadedValue{.text = found->second};
  }
  std::optional<LoadedValue> all_matches(std::string_view identifier) override {
    return LoadedValue{.text = fmt::format("[{}]", first(identifier)->text)};
  }
  std::vector<std::pair<std::string, std::string>> whole() override {
    return {open_->values.begin(), open_->values.end()};
  }

  Result<RequestPtr> parse(const std::string& line) {
    definition_ = std::make_shared<Definition>(parse_definition(Line(schema_).args()).value());
    return parse_search(definition_, Line(line).args(), 2);
  }

  Document document_of(const Stored& stored) const {
    Document document{stored.key, Slot(0)};
    for (const Field& field : definition_->fields) {
      FieldValues& values = document.fields.emplace_back();
      const auto found = stored.values.find(field.identifier);
      if (found == stored.values.end()) continue;
      if (field.type == FieldType::kNumeric) values.numbers.push_back(std::stod(found->second));
      if (field.sortable) values.texts.emplace_back(found->second);
    }
    return document;
  }

  std::string collect(const Request& request, size_t worker) {
    Index index(definition_, std::pmr::new_delete_resource());
    const auto collector = request.collector(index, *this);
    for (size_t i = worker; i < stored_.size(); i += workers_) {
      EXPECT_TRUE(index.put(document_of(stored_[i])));
      const Stored passing = stored_[i];
      collector->add({*index.find(passing.key), passing.key, passing.score, {&passing.distance, 1}});
      if ((i + 1) % step_size_ == 0) collector->end_step().value();
    }
    EXPECT_TRUE(collector->end_step());
    return collector->take_partial();
  }

  std::string merge(const Request& request, std::vector<std::string> partials) const {
    const auto merger = request.merger(std::move(partials));
    Result<bool> ready = false;
    while (ready && !*ready) ready = merger->step(1);
    if (!ready) return ready.error().text;
    resp::Buffer out;
    resp::ReplyWriter reply(out, version_);
    EXPECT_FALSE(merger->write(reply, SIZE_MAX));
    return flat(out.view());
  }

  std::string search(const std::string& line) {
    const Result<RequestPtr> request = parse(line);
    if (!request) return request.error().text;
    std::vector<std::string> partials;
    for (size_t worker = 0; worker < workers_; ++worker) partials.push_back(collect(**request, worker));
    return merge(**request, std::move(partials));
  }

  void check(std::initializer_list<Case> cases) {
    for (const auto& [input, expected] : cases) EXPECT_EQ(search(input), expected) << input;
  }

  std::string schema_ =
      "i payload_field p schema n numeric t text t as s tag sortable g geo v vector flat 6 dim 1 type int8 "
      "distance_metric l2";
  std::vector<Stored> stored_{{"a", {{"n", "10"}, {"t", "x"}, {"p", "load"}}, 1, 0.5},
                              {"b", {{"n", "9"}, {"t", "Y"}}, 2, 0.75},
                              {"c", {{"other", "o"}}, 2, 0.25}};
  size_t workers_ = 1;
  size_t step_size_ = SIZE_MAX;
  resp::Version version_ = resp::Version::kResp2;
  size_t opens_ = 0;
  DefinitionPtr definition_;
  const Stored* open_ = nullptr;
};

TEST_F(SearchCommand, RepliesFollowTheOptions) {
  check({
      {"*", "*7 :3 b *4 n 9 t Y c *2 other o a *4 n 10 t x"},
      {"* limit 0 0", "*1 :3"},
      {"* return 0 withscores withpayloads limit 1 5", "*7 :3 c 2 $-1 a 1 load"},
      {"* return 5 s s other as x", "*7 :3 b *2 s Y c *2 x o a *2 s x"},
      {"* sortby n desc withcount withsortkeys nocontent", "*7 :3 a #10 b #9 c $-1"},
      {"* sortby s withsortkeys nocontent", "*7 :3 a $x b $y c $-1"},
      {"* sortby @t limit 0 1", "*3 :3 b *4 t Y n 9"},
      {"'*=>[KNN 1 @v $v]' params 2 v A", "*3 :1 c *4 __v_score 0.25 other o"},
      {"'*=>[KNN 2 @v $v AS d]' params 2 v A sortby d desc return 1 d limit 0 1", "*3 :2 a *2 d 0.5"},
  });
  version_ = resp::Version::kResp3;
  EXPECT_EQ(search("* withscores return 1 n limit 0 1"),
            "%5 attributes *0 total_results :3 format STRING results *1 %4 id b score ,2 extra_attributes %1 n 9 "
            "values *0 warning *0");
}

TEST_F(SearchCommand, JsonComesInArraysFromDialect3) {
  schema_ = "i on json schema $.n as n numeric";
  stored_ = {{"a", {{"$", "{}"}, {"$.n", "1"}, {"$.x", "2"}, {"x", "2"}}}};
  check({{"* return 3 n $.x x", "*3 :1 a *4 n 1 $.x 2"}, {"* sortby n dialect 3", "*3 :1 a *4 n [1] $ [{}]"}});
}

TEST_F(SearchCommand, OptionsReachTheQuery) {
  const RequestPtr request = parse(
                                 "the nostopwords infields 1 t verbatim slop 2 inorder language German scorer dismax "
                                 "inkeys 1 k timeout 7 filter n (1 2 geofilter g 1 2 3 km sortby n")
                                 .value();
  const Query& query = request->query();
  EXPECT_TRUE(query.verbatim && query.in_order && query.slop == 2U && query.scorer == Scorer::kDisMax);
  EXPECT_TRUE(query.language == "german" && query.in_keys->at(0) == "k" && request->timeout() == Millis(7));
  const std::vector<Clause>& clauses = std::get<Intersection>(query.root.node).children;
  EXPECT_TRUE(std::get<NumericRange>(clauses.at(0).node).min_exclusive);
  EXPECT_EQ(std::get<GeoCircle>(clauses.at(1).node).metres, 3000);
  EXPECT_EQ(std::get<Word>(clauses.at(2).node).fields, FieldMask().set(1));
  EXPECT_FALSE(request->uses_scores());
  EXPECT_TRUE(parse("x").value()->uses_scores());
}

TEST_F(SearchCommand, RefusesWrongArguments) {
  check({
      {"* what", "Unknown argument `what` at position 1"},
      {"* limit 1 0", "Bad arguments for LIMIT: The offset must be 0 when the count is 0"},
      {"* sortby other", "Property `other` not loaded nor in schema"},
      {"* filter t 1 2", "Bad arguments for FILTER: `t` is not a NUMERIC field"},
      {"* params 1 a", "Parameters must be specified in PARAM VALUE pairs"},
      {"* params 4 a 1 a 2", "Duplicate parameter `a`"},
      {"* dialect 5", "Bad arguments for DIALECT: `5` is not an integer from 1 to 4"},
      {"* explainscore", "EXPLAINSCORE is not supported"},
      {"* highlight fields 1 n", "Bad arguments for FIELDS: `n` is not a TEXT field"},
  });
}

TEST_F(SearchCommand, HighlightsAndSummarizes) {
  stored_ = {{"a", {{"t", "One cat, two dogs, red fox, big Cats dog end."}}}};
  check({
      {"'cat tw* -fox' highlight tags [ ]", "*3 :1 a *2 t One [cat], [two] dogs, red fox, big [Cats] dog end."},
      {"cat verbatim highlight summarize len 3 return 1 t", "*3 :1 a *2 t One <b>cat</b>, two... "},
      {"cat summarize len 3 separator /", "*3 :1 a *2 t One cat, two/big Cats dog/"},
      {"cat|dog summarize len 2 frags 1", "*3 :1 a *2 t Cats dog... "},
      {"* summarize len 1", "*3 :1 a *2 t One cat, two"},
  });
}

TEST_F(SearchCommand, RefusesToHighlightAHugeText) {
  stored_ = {{"a", {{"t", std::string(1 << 20, 'x')}}}};
  const RequestPtr request = parse("x highlight").value();
  const Index index(definition_, std::pmr::new_delete_resource());
  const auto collector = request->collector(index, *this);
  collector->add({0, "a"});
  EXPECT_FALSE(collector->end_step());
}

TEST_F(SearchCommand, ReadsOnlyTheKeysThatStayInTheHeap) {
  EXPECT_EQ(search("* limit 0 1 return 1 n"), "*3 :3 b *2 n 9");
  EXPECT_EQ(opens_, 1U);
}

TEST_F(SearchCommand, HasAKeyOnceThatWasGivenTwice) {
  stored_.push_back({"b", {}, 3});
  for (workers_ = 1; workers_ <= 4; ++workers_) EXPECT_EQ(search("* nocontent limit 0 3"), "*4 :3 b c a");
}

TEST_F(SearchCommand, RefusesDamagedPartials) {
  const RequestPtr request = parse("* limit 0 1").value();
  const std::string partial = collect(*request, 0);
  std::vector<std::string> damaged(5, partial);
  damaged[0].clear();
  damaged[1][0] = 2;                    // the format
  damaged[2][1] = 0;                    // the count of matches
  damaged[3].replace(4, 8, 8, '\xff');  // the score
  damaged[4][partial.size() - 2] = 9;   // the length of the last value
  for (size_t size = 3; size < partial.size(); ++size) damaged.push_back(partial.substr(0, size));
  for (const std::string& bytes : damaged) EXPECT_THAT(merge(*request, {bytes}), testing::StartsWith("ERR"));
}

std::string model_page(std::vector<Stored> all, size_t k, bool descending, size_t offset, size_t count) {
  std::ranges::sort(all, {}, [](const Stored& s) { return std::pair(s.distance, s.key); });
  all.resize(std::min(k, all.size()));
  std::ranges::sort(
      all, {}, [&](const Stored& s) { return std::pair(std::stoi(s.values.at("n")) * (descending ? -1 : 1), s.key); });
  std::string page = fmt::format(" :{}", all.size());
  for (size_t i = offset; i < std::min(offset + count, all.size()); ++i)
    page += fmt::format(" {} *2 n {}", all[i].key, all[i].values.at("n"));
  return page;
}

TEST_F(SearchCommand, PagesDoNotDependOnWorkersOrSteps) {
  Rng rng(1);
  for (int round = 0; round < 200; ++round) {
    stored_.clear();
    for (size_t i = rng.below(40); i > 0; --i) {
      const std::string digit = std::to_string(rng.below(6));
      stored_.push_back(
          {fmt::format("{}:{}", rng.below(99), i), {{"n", digit}, {"t", digit}}, 0, static_cast<double>(rng.below(5))});
    }
    workers_ = 1 + rng.below(4);
    step_size_ = 1 + rng.below(9);
    const size_t k = round % 2 == 0 ? rng.below(20) : SIZE_MAX;
    const bool descending = rng.below(2) == 0;
    const size_t offset = rng.below(6);
    const size_t count = 1 + rng.below(8);
    const std::string line = fmt::format("'{}' params 4 v A k {} return 1 n sortby {} {} limit {} {}",
                                         k == SIZE_MAX ? "*" : "*=>[KNN $k @v $v]", k, "nts"[rng.below(3)],
                                         descending ? "desc" : "asc", offset, count);
    ASSERT_THAT(search(line), testing::EndsWith(model_page(stored_, k, descending, offset, count))) << line;
  }
}

}  // namespace guccho::search::request_search_test
