// An index for tests, with documents and queries as text.
#pragma once

#include <gtest/gtest.h>

#include <map>

#include "node/search/index/index.h"
#include "node/search/index/matcher.h"
#include "node/search/index/statistics.h"
#include "node/search/query/parser.h"
#include "node/search/text/tokenizer.h"

namespace guccho::search::index_fixture {

using Texts = std::vector<std::string>;
using Values = std::map<std::string, Texts>;  // by field name

inline std::string vector_of(float element) {
  return {reinterpret_cast<const char*>(&element), sizeof element};
}

inline std::vector<std::string_view> words_of(std::string_view text) {
  std::vector<std::string_view> words;
  for (TagSplitter splitter(text, ' '); const std::optional<std::string_view> word = splitter.next();)
    words.push_back(*word);
  return words;
}

class CountedMemory : public std::pmr::memory_resource {
 public:
  ~CountedMemory() override { EXPECT_EQ(bytes, 0U); }

  size_t bytes = 0;

 private:
  void* do_allocate(size_t size, size_t alignment) override {
    bytes += size;
    return std::pmr::new_delete_resource()->allocate(size, alignment);
  }
  void do_deallocate(void* data, size_t size, size_t alignment) override {
    bytes -= size;
    std::pmr::new_delete_resource()->deallocate(data, size, alignment);
  }
  bool do_is_equal(const memory_resource& other) const noexcept override { return this == &other; }
};

struct Found : MatchSink {
  Texts keys;
  std::map<std::string, double> scores;
  std::vector<double> distances;
  size_t steps = 0;

  size_t add(const Match& match) override {
    keys.emplace_back(match.key);
    EXPECT_TRUE(scores.emplace(match.key, match.score).second) << match.key << " came twice";
    distances.insert(distances.end(), match.distances.begin(), match.distances.end());
    return 1;
  }
};

struct TestIndex {
  explicit TestIndex(const std::string& schema)
      : index(std::make_shared<Definition>(parse_definition(words_of("test SCHEMA " + schema)).value()), &memory) {}

  Document document_of(const std::string& key, const Values& values, UnixMillis expires_at = UnixMillis::max()) const {
    Document document{.key = key, .slot = key_slot(key), .expires_at = expires_at};
    document.fields.resize(index.definition().fields.size());
    for (const auto& [name, texts] : values) {
      const size_t field = index.definition().find(name).value();
      if (index.definition().fields[field].type == FieldType::kNumeric) {
        for (const std::string& text : texts) document.fields[field].numbers.push_back(std::stod(text));
      } else {
        document.fields[field].texts.assign(texts.begin(), texts.end());
      }
    }
    return document;
  }
  Status try_put(const std::string& key, const Values& values, UnixMillis expires_at = UnixMillis::max()) {
    return index.put(document_of(key, values, expires_at));
  }
  void put(const std::string& key, const Values& values) { EXPECT_TRUE(try_put(key, values)); }

  // $zero is a vector of one dimension.
  Query parse(const std::string& text) const {
    auto query = parse_query(index.definition(), text, {.parameters = {{"zero", vector_of(0)}}});
    EXPECT_TRUE(query) << text << ": " << query.error().text;
    return std::move(query).value();
  }

  Statistics count(const Query& query, const Visibility& visibility = {}) {
    StatisticsScan scan(index, query);
    while (scan.step(visibility, 50).value() != Progress::kDone) {
    }
    return scan.result();
  }

  Found run(const Query& query, const Visibility& visibility = {}, const Statistics* statistics = nullptr) {
    Found found;
    Matcher matcher(index, query, statistics);
    while (matcher.step(visibility, 100, found).value() == Progress::kMore) ++found.steps;
    return found;
  }
  Texts keys(const std::string& text, const Visibility& visibility = {}) { return run(parse(text), visibility).keys; }

  CountedMemory memory;
  Index index;
};

}  // namespace guccho::search::index_fixture
