// Compares random queries with a model that scans, while documents change between tiny steps.
#include <fmt/core.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <numbers>
#include <set>

#include "node/base/random.h"
#include "tests/unit/search/index_fixture.h"

namespace guccho::search::index_model_test {

using namespace index_fixture;

constexpr const char* kSchema =
    "head TEXT WEIGHT 0.3 body TEXT WEIGHT 1.1 tag TAG INDEXMISSING n NUMERIC g GEO "
    "v VECTOR HNSW 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2";
constexpr int kKeys = 600;
constexpr int kBudgetPerWrite = 80;
constexpr size_t kHeadWords = 2;

struct Item {
  Texts words;
  Texts tags;
  std::vector<int> numbers;
  int longitude = 0;
  int latitude = 0;
  int vector = 0;

  Values values() const {
    Values all{{"head", {""}}, {"body", {""}}, {"tag", tags}};
    for (size_t i = 0; i < words.size(); ++i) all[i < kHeadWords ? "head" : "body"][0] += words[i] + " ";
    for (const int number : numbers) all["n"].push_back(std::to_string(number));
    all["g"] = {fmt::format("{},{}", longitude, latitude)};
    all["v"] = {vector_of(static_cast<float>(vector))};
    return all;
  }

  bool has_near(const std::string& first, const std::string& second, size_t slop) const {
    for (size_t i = 0; i < words.size(); ++i) {
      for (size_t j = i + 1; j < words.size() && j <= i + 1 + slop; ++j) {
        if (words[i] == first && words[j] == second) return true;
      }
    }
    return false;
  }

  bool is_within(int km, const Item& other) const {
    constexpr double kRadians = std::numbers::pi / 180;
    const double a = latitude * kRadians;
    const double b = other.latitude * kRadians;
    const double east = (longitude - other.longitude) * kRadians;
    return std::sin(a) * std::sin(b) + std::cos(a) * std::cos(b) * std::cos(east) >= std::cos(km / 6372.797560856);
  }
};

bool has(std::span<const std::string> texts, const std::string& wanted) {
  return std::ranges::count(texts, wanted) > 0;
}

bool has_prefix(const Texts& texts, const std::string& prefix) {
  return std::ranges::any_of(texts, [&](const std::string& text) { return text.starts_with(prefix); });
}

struct Question {
  std::string text;
  std::function<bool(const Item&)> holds;
};

class SearchIndexModel : public testing::Test {
 protected:
  SearchIndexModel() {
    for (int i = 0; i < 2 * kKeys; ++i) change();
  }

  int below(int bound) { return static_cast<int>(random_.below(bound)); }
  // Rare words come and go, so the IDs of terms are used again.
  std::string word() { return fmt::format("x{}", below(below(3) == 0 ? 3000 : 5)); }

  Item item() {
    Item made{.longitude = below(361) - 180, .latitude = below(171) - 85, .vector = below(100)};
    for (int i = 2 + below(6); i > 0; --i) made.words.push_back(word());
    for (int i = below(3); i > 0; --i) made.tags.push_back(word());
    for (int i = below(3); i > 0; --i) made.numbers.push_back(below(100) - 50);
    return made;
  }

  std::string change() {
    std::string key = std::to_string(below(kKeys));
    if (below(5) == 0) {
      items_.erase(key);
      test_.index.remove(key);
    } else {
      test_.put(key, (items_[key] = item()).values());
    }
    return key;
  }

  Question about_terms() {
    const std::string a = word();
    const std::string b = word();
    const int slop = below(3);
    const bool ordered = a == b || below(2) == 0;
    switch (below(6)) {
      case 0:
        return {a, [=](const Item& it) { return has(it.words, a); }};
      case 1:
        return {"@head:" + a, [=](const Item& it) { return has(std::span(it.words).first(kHeadWords), a); }};
      case 2:
        return {a + "*", [=](const Item& it) { return has_prefix(it.words, a); }};
      case 3:
        return {"@tag:{" + a + "}", [=](const Item& it) { return has(it.tags, a); }};
      case 4:
        return {fmt::format("@tag:{{{}*|{}}}", a, b),
                [=](const Item& it) { return has_prefix(it.tags, a) || has(it.tags, b); }};
      default:
        return {fmt::format("({} {})=>{{$slop:{}; $inorder:{}}}", a, b, slop, ordered),
                [=](const Item& it) { return it.has_near(a, b, slop) || (!ordered && it.has_near(b, a, slop)); }};
    }
  }

  Question about_values() {
    const int low = below(100) - 60;
    const int size = 1 + below(110);
    const auto in_range = [=](int number) { return number > low && number <= low + size; };
    const Item centre = item();
    switch (below(6)) {
      case 0:
        return {"ismissing(@tag)", [](const Item& it) { return it.tags.empty(); }};
      case 1:
        return {fmt::format("@v:[VECTOR_RANGE {} $zero]", size * size),
                [=](const Item& it) { return it.vector <= size; }};
      case 2:
      case 3:
        return {fmt::format("@g:[{} {} {} km]", centre.longitude, centre.latitude, size * size),
                [=](const Item& it) { return it.is_within(size * size, centre); }};
      default:
        return {fmt::format("@n:[({} {}]", low, low + size),
                [=](const Item& it) { return std::ranges::any_of(it.numbers, in_range); }};
    }
  }

  Question question(int depth) {
    if (depth == 0) return below(2) == 0 ? about_terms() : about_values();
    const Question a = question(depth - 1);
    const Question b = question(below(depth));
    const auto joined = [&](const char* sign) { return fmt::format("({}) {}({})", a.text, sign, b.text); };
    switch (below(4)) {
      case 0:
        return {joined(""), [=](const Item& it) { return a.holds(it) && b.holds(it); }};
      case 1:
        return {joined("|"), [=](const Item& it) { return a.holds(it) || b.holds(it); }};
      case 2:
        return {joined("-"), [=](const Item& it) { return a.holds(it) && !b.holds(it); }};
      default:
        return {joined("~"), a.holds};
    }
  }

  struct Outcome {
    Found found;
    std::set<std::string> always_matching;
    std::set<std::string> changed;
  };

  Outcome run_under_writes(const Question& asked, const std::string& suffix) {
    const auto holds = [&](const std::string& key) { return items_.contains(key) && asked.holds(items_[key]); };
    Outcome outcome;
    for (const auto& [key, it] : items_) {
      if (asked.holds(it)) outcome.always_matching.insert(key);
    }
    const Query query = test_.parse("(" + asked.text + ")" + suffix);
    Matcher matcher(test_.index, query, nullptr);
    for (const int budget = 1 << (2 * below(7));;) {
      const Progress progress = matcher.step({}, budget, outcome.found).value();
      for (const std::string& key : outcome.found.keys) EXPECT_TRUE(holds(key)) << key << " for " << asked.text;
      outcome.found.keys.clear();
      if (progress == Progress::kDone) return outcome;
      for (int i = (budget + below(kBudgetPerWrite)) / kBudgetPerWrite; i > 0; --i) {
        const std::string& key = *outcome.changed.insert(change()).first;
        if (!holds(key)) outcome.always_matching.erase(key);
      }
    }
  }

  Rng random_{63};
  TestIndex test_{kSchema};
  std::map<std::string, Item> items_;
};

TEST_F(SearchIndexModel, FindsEachLastingMatchOnce) {
  for (int round = 0; round < 250; ++round) {
    const Question asked = question(below(4));
    const Outcome outcome = run_under_writes(asked, "");
    for (const std::string& key : outcome.always_matching) {
      ASSERT_TRUE(outcome.found.scores.contains(key)) << key << " for " << asked.text;
    }
  }
}

TEST_F(SearchIndexModel, SkipsNoNearerNeighbour) {
  for (int round = 0; round < 100; ++round) {
    const Question asked = question(below(2));
    const size_t k = 1 + below(30);
    const auto [found, always_matching, changed] = run_under_writes(asked, fmt::format("=>[KNN {} @v $zero]", k));
    ASSERT_LE(found.scores.size(), k);
    for (const std::string& key : always_matching) {
      if (found.scores.contains(key)) continue;
      ASSERT_EQ(found.scores.size(), k) << asked.text;
      if (changed.contains(key)) continue;
      ASSERT_GE(items_[key].vector * items_[key].vector, std::ranges::max(found.distances)) << asked.text;
    }
  }
}

TEST_F(SearchIndexModel, ScoresAndTiesDoNotDependOnTheDivisionOrTheOrder) {
  TestIndex other(kSchema);
  for (const auto& [key, it] : items_) other.put(key, it.values());
  const SlotSet low = SlotSet::where([](Slot slot) { return slot.value < 5000; });
  const SlotSet high = SlotSet::where([&](Slot slot) { return !low.contains(slot); });
  for (int round = 0; round < 60; ++round) {
    const std::string text = question(3).text;
    Query query = test_.parse(text);
    query.scorer = static_cast<Scorer>(round % 5);
    const Statistics whole = test_.count(query);
    Statistics merged = test_.count(query, {&low});
    ASSERT_TRUE(merged.add(other.count(query, {&high}).encode()));
    auto scores = test_.run(query, {&low}, &merged).scores;
    scores.merge(other.run(query, {&high}, &merged).scores);
    ASSERT_EQ(scores, test_.run(query, {}, &whole).scores) << text;

    const std::string knn = "(" + text + ")=>[KNN 7 @v $zero]";
    ASSERT_EQ(test_.keys(knn), other.keys(knn)) << knn;
  }
}

}  // namespace guccho::search::index_model_test
